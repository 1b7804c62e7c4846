/** `k8sop dev` in the background, as a user runs it in a second terminal. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { vi } from 'vitest';

export class DevSession implements AsyncDisposable {
  /** Everything that it has printed. */
  output = '';
  readonly #folder: string;
  readonly #child: ReturnType<typeof spawn>;
  readonly #exited: Promise<unknown>;
  #readTo = 0;

  /** `command`: the arguments of Node up to the command `k8sop`. */
  constructor(
    folder: string,
    command: readonly string[] = ['node_modules/@k8sop/cli/dist/bin/k8sop.js'],
    ...options: string[]
  ) {
    this.#folder = folder;
    const args = [...command, 'dev', 'src/operator.ts', ...options];
    this.#child = spawn(process.execPath, args, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] });
    this.#exited = once(this.#child, 'close');
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on('data', (chunk) => void (this.output += String(chunk)));
    }
  }

  /** Waits until it has printed `pattern` since the last save. */
  async prints(pattern: RegExp): Promise<void> {
    await vi.waitFor(() => assert.match(this.output.slice(this.#readTo), pattern), { timeout: 60_000 });
  }

  /** Replaces each `from` in a file of the project. */
  async save(file: string, from: string, to: string): Promise<void> {
    const text = await readFile(join(this.#folder, file), 'utf8');
    assert.ok(text.includes(from), `${file} lacks ${from}`);
    this.#readTo = this.output.length;
    await writeFile(join(this.#folder, file), text.replaceAll(from, to));
  }

  /** Ctrl-C. Resolves with the exit code and signal. */
  interrupt(): Promise<unknown> {
    this.#child.kill('SIGINT');
    return this.#exited;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.interrupt();
  }
}
