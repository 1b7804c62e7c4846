/**
 * The kubectl and Helm of this machine, for tests. They run with HOME and discovery cache in a directory of their own,
 * so that the user's configuration is not used.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { requireProgram } from './find-program.ts';

type Tool = 'kubectl' | 'helm';

export interface Run {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export class Kubectl implements AsyncDisposable {
  readonly #binary: string;
  readonly #home: string;
  readonly #running = new Set<ChildProcess>();

  readonly #variables: NodeJS.ProcessEnv;

  private constructor(binary: string, home: string, variables: NodeJS.ProcessEnv) {
    this.#binary = binary;
    this.#home = home;
    this.#variables = variables;
  }

  /** `variables` are added to its environment, such as `HTTPS_PROXY`. */
  static async open(kubeconfig: string, variables: NodeJS.ProcessEnv = {}, tool: Tool = 'kubectl'): Promise<Kubectl> {
    const binary = requireProgram(tool);
    const home = await mkdtemp(join(tmpdir(), 'k8sop-kubectl-'));
    await writeFile(join(home, 'config'), kubeconfig);
    return new Kubectl(binary, home, variables);
  }

  /** Runs until it exits; `input` is the standard input, for `-f -`. */
  async run(args: readonly string[], input = ''): Promise<Run> {
    return await new Promise((done) => {
      const child = execFile(this.#binary, args, this.#options(), (error, stdout, stderr) => {
        this.#running.delete(child);
        done({ code: error === null ? 0 : Number(error.code ?? 1), stdout, stderr });
      });
      this.#running.add(child);
      child.stdin?.end(input);
    });
  }

  /** Starts a command that runs until it is stopped, and yields its lines. */
  async *lines(args: readonly string[]): AsyncGenerator<string> {
    const child = spawn(this.#binary, args, { ...this.#options(), stdio: ['ignore', 'pipe', 'ignore'] });
    this.#running.add(child);
    try {
      let text = '';
      for await (const chunk of child.stdout) {
        text += String(chunk);
        for (let end = text.indexOf('\n'); end !== -1; end = text.indexOf('\n')) {
          yield text.slice(0, end);
          text = text.slice(end + 1);
        }
      }
    } finally {
      child.kill();
      this.#running.delete(child);
    }
  }

  #options(): { env: NodeJS.ProcessEnv; cwd: string } {
    const config = join(this.#home, 'config');
    const env = {
      HOME: this.#home,
      KUBECONFIG: config,
      KUBECACHEDIR: join(this.#home, 'cache'),
      PATH: '/usr/bin:/bin',
      ...this.#variables,
    };
    return { env, cwd: this.#home };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#running) child.kill();
    await rm(this.#home, { recursive: true, force: true });
  }
}
