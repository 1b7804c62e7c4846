/** The command `k8sop-raft` as it is installed: built, and run as a process. The slower tiers build it beforehand. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'tsup';

const root = fileURLToPath(new URL('../..', import.meta.url));

export interface CommandResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export class RaftCommand implements AsyncDisposable {
  readonly #directory: string;
  /** The command line without arguments, for use in a shell. */
  readonly line: readonly [string, ...string[]];

  private constructor(directory: string, line: readonly string[]) {
    this.#directory = directory;
    this.line = [process.execPath, ...line];
  }

  /** A test that runs alone must not use a stale `dist`, so it builds the command into the package's `node_modules`. */
  static async build(): Promise<RaftCommand> {
    const directory = await mkdtemp(join(root, 'node_modules', '.raft-command-'));
    if (process.env['K8SOP_TEST_BUILT'] === 'yes') {
      return new RaftCommand(directory, [join(root, 'dist/bin/k8sop-raft.js')]);
    }
    await build({
      entry: { 'k8sop-raft': join(root, 'src/bin/k8sop-raft.ts') },
      outDir: directory,
      format: 'esm',
      target: 'node22.19',
      config: false,
      silent: true,
      removeNodeProtocol: false,
      external: [/^[^./]/], // dependencies stay external, as in the published build
    });
    return new RaftCommand(directory, ['--conditions=@k8sop/source', join(directory, 'k8sop-raft.js')]);
  }

  run(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<CommandResult> {
    const { PATH = '', NODE_COMPILE_CACHE = '' } = process.env;
    const [file, ...own] = this.line;
    return new Promise((resolve) => {
      execFile(
        file,
        [...own, ...args],
        { env: { PATH, NODE_COMPILE_CACHE, HOME: this.#directory, ...env } },
        (error, out, err) => resolve({ code: Number(error?.code ?? 0), out, err }),
      );
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.#directory, { recursive: true, force: true });
  }
}
