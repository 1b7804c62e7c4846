/** The processes of the counter in docs/how-to/embed-raft.md. */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';

export class ReplicatedCounter implements AsyncDisposable {
  readonly #folder: string;
  readonly #base: number;
  readonly #processes = new Map<number, ChildProcess>();

  private constructor(folder: string, base: number) {
    this.#folder = folder;
    this.#base = base;
  }

  /** `folder` has `counter.ts`. The ports are below those that the system assigns. */
  static async in(folder: string): Promise<ReplicatedCounter> {
    for (;;) {
      const base = randomInt(10_000, 30_000);
      const free = await Promise.all([1, 2, 3, 4, 11, 12, 13, 14].map((offset) => isFree(base + offset)));
      if (free.every(Boolean)) return new ReplicatedCounter(folder, base);
    }
  }

  start(...ids: readonly number[]): void {
    const options = { cwd: this.#folder, env: { BASE_PORT: `${this.#base}` } };
    for (const id of ids)
      this.#processes.set(
        id,
        spawn(process.execPath, ['counter.ts', `${id}`], { ...options, stdio: ['ignore', 'ignore', 'inherit'] }),
      );
  }

  async kill(...ids: readonly number[]): Promise<void> {
    const running = ids.flatMap((id) => this.#processes.get(id) ?? []).filter((one) => one.kill('SIGKILL'));
    await Promise.all(running.map((one) => once(one, 'exit')));
  }

  /** Follows redirects. Resolves with the body, or with the error. */
  async request(id: number, method: 'GET' | 'POST', path: string): Promise<string> {
    const response = fetch(`http://127.0.0.1:${this.#base + 10 + id}${path}`, { method });
    return (await response.then((found) => found.text(), String)).trim();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill(...this.#processes.keys());
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().on('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
