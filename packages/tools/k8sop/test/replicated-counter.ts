/** The processes of the counter in docs/how-to/embed-raft.md. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { vi } from 'vitest';
import { firstOfFreePorts } from '../../../raft-grpc/test/free-ports.ts';

type Route = `${'GET' | 'POST'} /${string}`;

/** A node's HTTP port is this far above its Raft port. */
const httpOffset = 10;
const lastId = 4;
const number = /^\d+$/;

export class ReplicatedCounter implements AsyncDisposable {
  readonly #folder: string;
  readonly #base: number;
  readonly #processes = new Map<number, ChildProcess>();
  /** What the nodes have written to stderr, and how they have exited. */
  readonly #events: string[] = [];

  private constructor(folder: string, base: number) {
    this.#folder = folder;
    this.#base = base;
  }

  /** `folder` has `counter.ts`. */
  static async in(folder: string): Promise<ReplicatedCounter> {
    return new ReplicatedCounter(folder, await firstOfFreePorts(httpOffset + lastId + 1));
  }

  start(...ids: readonly number[]): void {
    const options = { cwd: this.#folder, env: { BASE_PORT: `${this.#base}` } };
    for (const id of ids) {
      const node = spawn(process.execPath, ['counter.ts', `${id}`], options);
      node.stderr.on('data', (chunk: Buffer) => this.#events.push(`node ${id}: ${chunk.toString()}`));
      node.on('exit', (code, signal) => this.#events.push(`node ${id} exited with ${signal ?? code}`));
      this.#processes.set(id, node);
    }
  }

  async kill(...ids: readonly number[]): Promise<void> {
    const running = ids.flatMap((id) => this.#processes.get(id) ?? []).filter((one) => one.kill('SIGKILL'));
    await Promise.all(running.map((one) => once(one, 'exit')));
  }

  /** A linearizable read through this node. */
  count(id: number): Promise<string> {
    return this.until(id, 'GET /count', number);
  }

  /** Increments once, and resolves with the new count. After an error, such as an election's, a read shows whether it has counted. */
  async increment(id: number): Promise<string> {
    const before = await this.count(id);
    const body = await this.#request(id, 'POST /increment');
    if (number.test(body)) return body;
    const after = await this.count(id);
    return after === before ? await this.increment(id) : after;
  }

  /** Retries a request until its body matches, and resolves with that body. The error has one line, because CI's summary keeps no more. */
  until(id: number, route: Route, expected: RegExp): Promise<string> {
    return vi.waitFor(async () => {
      const body = await this.#request(id, route);
      if (expected.test(body)) return body;
      throw new Error(`${route} at node ${id} does not match ${expected}: ${JSON.stringify([body, ...this.#events])}`);
    }, 60_000);
  }

  /** Follows redirects. Resolves with the body, or with the error and its cause. */
  async #request(id: number, route: Route): Promise<string> {
    const [method = '', path = ''] = route.split(' ');
    try {
      const response = await fetch(`http://127.0.0.1:${this.#base + httpOffset + id}${path}`, { method });
      return (await response.text()).trim();
    } catch (error) {
      return `${String(error)}: ${String((error as Error).cause)}`;
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill(...this.#processes.keys());
  }
}
