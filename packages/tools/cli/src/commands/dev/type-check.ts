/** Runs the project's own `tsc` beside the operator, because Node runs TypeScript without checking it. Nothing waits for the result. */
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { configAbove } from '../config-above.ts';

const maxLines = 10;

export class TypeCheck implements Disposable {
  readonly #file: string;
  readonly #print: (message: string) => void;
  #running: ChildProcess | undefined;
  #hasErrors = false;

  /** `file` is the operator's module. */
  constructor(file: string, print: (message: string) => void) {
    this.#file = resolve(file);
    this.#print = print;
  }

  /** Replaces the check in progress. Does nothing unless the project has a `tsconfig.json` and the package `typescript`. */
  start(): void {
    this.#stop();
    const config = configAbove(dirname(this.#file));
    const compiler = config && compilerFor(config);
    if (config === undefined || compiler === undefined) return;
    // In its own process group, because the script may start a native compiler.
    const child = spawn(process.execPath, [compiler, '--project', config, '--noEmit', '--pretty', 'false'], {
      detached: true,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    this.#running = child;
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => (output += chunk));
    child.on('error', (error) => this.#print(`cannot check types: ${error.message}`));
    child.on('close', () => {
      if (this.#running !== child) return;
      this.#running = undefined;
      this.#report(output.split('\n').filter((line) => line.trim() !== ''));
    });
  }

  [Symbol.dispose](): void {
    this.#stop();
  }

  #report(lines: readonly string[]): void {
    const more = lines.length > maxLines ? ['… run tsc for the rest'] : [];
    if (lines.length > 0) this.#print(['type errors:', ...lines.slice(0, maxLines), ...more].join('\n  '));
    else if (this.#hasErrors) this.#print('the type errors are fixed');
    this.#hasErrors = lines.length > 0;
  }

  #stop(): void {
    const child = this.#running;
    this.#running = undefined;
    if (child?.pid === undefined) return;
    try {
      process.kill(-child.pid, 'SIGKILL');
    } catch {
      child.kill('SIGKILL'); // it has just exited, or the system has no process groups
    }
  }
}

function compilerFor(config: string): string | undefined {
  try {
    const manifest = createRequire(config).resolve('typescript/package.json');
    const { bin } = JSON.parse(readFileSync(manifest, 'utf8')) as { readonly bin?: { readonly tsc?: string } };
    return bin?.tsc === undefined ? undefined : join(dirname(manifest), bin.tsc);
  } catch {
    return undefined;
  }
}
