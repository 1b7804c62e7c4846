/** An empty folder outside the checkout, in which a test does what a user does. */
import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

export const checkout: string = resolve(import.meta.dirname, '../../../..');
export const packageManager: string = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).packageManager;

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a program until it exits, with any exit code. */
export function run(cwd: string, program: string, ...args: readonly string[]): Promise<Outcome> {
  return new Promise((done) => {
    const path = `${dirname(process.execPath)}:${process.env['PATH']}`; // commands find the Node that runs this
    const env: NodeJS.ProcessEnv = { ...process.env, PATH: path, NODE_OPTIONS: '', NODE_PATH: '' };
    delete env['pnpm_config_verify_deps_before_run']; // it is about the dependencies of this checkout
    delete env['npm_config_user_agent']; // npm would inherit the user agent of the pnpm that runs the tests
    const options = { cwd, env, maxBuffer: 2 ** 26 };
    execFile(program, args, options, (error, stdout, stderr) =>
      done({ code: error === null ? 0 : Number(error.code ?? 1), stdout, stderr }),
    );
  });
}

/** @throws Error with the program's output if it fails */
export async function mustRun(cwd: string, program: string, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(cwd, program, ...args);
  if (code !== 0) throw new Error(`${program} ${args.join(' ')} ended with ${code}:\n${stdout}\n${stderr}`);
  return stdout;
}

export const pnpm = (cwd: string, ...args: readonly string[]): Promise<string> =>
  mustRun(cwd, 'npx', '-y', packageManager, ...args);

export class EmptyProject implements AsyncDisposable {
  readonly folder: string;

  private constructor(folder: string) {
    this.folder = folder;
  }

  static async create(): Promise<EmptyProject> {
    const project = new EmptyProject(await mkdtemp(join(tmpdir(), 'k8sop-installed-')));
    await project.write('package.json', '{ "private": true, "type": "module" }\n');
    return project;
  }

  write(file: string, text: string): Promise<void> {
    return writeFile(join(this.folder, file), text);
  }

  /** Copies the files of a folder into the project. */
  copy(from: string): Promise<void> {
    return cp(from, this.folder, { recursive: true });
  }

  /** Packs the checkout's `k8sop` into the project. Returns the files' names. */
  async pack(): Promise<readonly string[]> {
    await mustRun(checkout, 'npm', 'run', 'pack', '--', '--out', this.folder);
    return globSync('*.tgz', { cwd: this.folder }).sort();
  }

  run(program: string, ...args: readonly string[]): Promise<Outcome> {
    return run(this.folder, program, ...args);
  }

  /** Runs `text` as a module. */
  async module(text: string, ...nodeOptions: readonly string[]): Promise<Outcome> {
    await this.write('module.mjs', text);
    return this.run(process.execPath, ...nodeOptions, 'module.mjs');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.folder, { recursive: true, force: true });
  }
}
