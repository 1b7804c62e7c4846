/**
 * One replica of the operator, as a pod would run it: a process of its own with a name, a data directory and the addresses of
 * its peers. It leads its own process group, so a Ctrl-C in the terminal reaches only us. If we are killed, its IPC channel closes,
 * and it terminates itself.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { request } from 'undici';
import { hostMs } from './host-clock.ts';

export interface LogLine {
  readonly ordinal: number;
  /** When the line was read, in `hostMs`. */
  readonly atMs: number;
  /** Milliseconds since the epoch, from the line: when it happened, if that is not when it was logged. */
  readonly wallMs: number;
  readonly msg: string;
  readonly level: string;
  readonly [field: string]: unknown;
}

export interface ReplicaOptions {
  readonly ordinal: number;
  /** Arguments of node, the program last. */
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Put before node's path, as in `ip netns exec NAME`. */
  readonly prefix?: readonly string[];
  /** Where its probes are served. @default 127.0.0.1 */
  readonly probeHost?: string;
  readonly onLine?: (line: LogLine) => void;
  /** How long a wait for a log line may take. @default 90 s */
  readonly logLimitMs?: number | undefined;
}

const tailLength = 40;
const maxLines = 1_000;
const defaultLogLimitMs = 90_000;
const endWithParent = `--import=data:text/javascript,${encodeURIComponent(
  "process.once('disconnect', () => process.kill(process.pid, 'SIGTERM')); process.channel?.unref();",
)}`;

export class Replica implements AsyncDisposable {
  readonly ordinal: number;
  readonly #options: ReplicaOptions;
  #child: ChildProcess | undefined;
  #exited: Promise<unknown> = Promise.resolve();
  #tail: string[] = [];
  #seen: LogLine[] = [];
  readonly #waiting = new Set<(line: LogLine) => void>();
  #probePort = 0;
  #readiness = '';
  #stderr = '';
  #starts = 0;
  #closed = false;

  constructor(options: ReplicaOptions) {
    this.#options = options;
    this.ordinal = options.ordinal;
  }

  get running(): boolean {
    return this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** How often it was started. */
  get starts(): number {
    return this.#starts;
  }

  get pid(): number {
    return this.#child?.pid ?? 0;
  }

  /** The newest log lines but those of successful reconciles, and its last readiness response, for the report of a failure. */
  get tail(): string {
    return [...this.#tail, this.#readiness].join('\n');
  }

  /** Lines of this start, oldest first; at most a thousand. The reports of reconciles are dropped first. */
  get lines(): readonly LogLine[] {
    return this.#seen;
  }

  /** The end of what this start wrote there. */
  get stderr(): string {
    return this.#stderr;
  }

  /** `extra` is added to the environment of this start alone. */
  start(extra: Readonly<Record<string, string>> = {}): void {
    if (this.running) throw new Error(`replica ${this.ordinal} runs already`);
    if (this.#closed) throw new Error(`replica ${this.ordinal} was stopped permanently`);
    const { command, env, prefix = [] } = this.#options;
    const [program = process.execPath, ...args] = [...prefix, process.execPath, endWithParent, ...command];
    this.#starts += 1;
    this.#probePort = 0;
    this.#readiness = '';
    this.#seen = [];
    this.#stderr = '';
    const { PATH, HOME, NODE_COMPILE_CACHE } = process.env;
    const child = spawn(program, args, {
      env: { PATH, HOME, NODE_COMPILE_CACHE, ...env, ...extra },
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      detached: true,
    });
    this.#child = child;
    const streams = [child.stdout, child.stderr] as Readable[];
    this.#exited = Promise.all([once(child, 'exit'), ...streams.map((stream) => once(stream, 'close'))]);
    for (const input of streams) createInterface({ input }).on('line', (line) => this.#read(line));
    child.stderr?.on('data', (chunk) => (this.#stderr = `${this.#stderr}${chunk}`.slice(-20_000)));
  }

  /** @returns when the signal had been sent, in `hostMs`. */
  signal(name: NodeJS.Signals): number {
    this.#child?.kill(name);
    return hostMs();
  }

  /** Sends the signal and waits for the exit. */
  async stop(name: NodeJS.Signals = 'SIGTERM'): Promise<{ readonly code: number | null; readonly afterMs: number }> {
    const sentMs = this.signal(name);
    return { code: await this.ended(), afterMs: hostMs() - sentMs };
  }

  /** Closes our end of its stdout, as a log collector does when it exits. */
  closeOutput(): void {
    this.#child?.stdout?.destroy();
  }

  /** Resolves with the exit code; null after a signal. */
  async ended(): Promise<number | null> {
    await this.#exited;
    return this.#child?.exitCode ?? null;
  }

  /** Resolves with the first line of this start, seen already or to come, for which the condition holds. */
  async logged(when: (line: LogLine) => boolean): Promise<LogLine> {
    const found = this.#seen.find(when);
    if (found !== undefined) return found;
    const { promise, resolve, reject } = Promise.withResolvers<LogLine>();
    const fail = (): void =>
      reject(new Error(`replica ${this.ordinal} did not log the line. Its last lines:\n${this.tail}`));
    const limit = setTimeout(fail, this.#options.logLimitMs ?? defaultLogLimitMs);
    const look = (line: LogLine): void => {
      if (when(line)) resolve(line);
    };
    this.#waiting.add(look);
    try {
      const ended = this.#exited.then(() => {
        throw new Error(`replica ${this.ordinal} exited early. Its last lines:\n${this.tail}`);
      });
      return await Promise.race([promise, ended]);
    } finally {
      clearTimeout(limit);
      this.#waiting.delete(look);
    }
  }

  /** Resolves when it is the leader, so that its caches have synced. */
  async leads(): Promise<void> {
    await this.logged(({ msg }) => msg === 'controller leads');
  }

  async probeUrl(): Promise<string> {
    await this.logged(() => this.#probePort !== 0);
    return `http://${this.#options.probeHost ?? '127.0.0.1'}:${this.#probePort}`;
  }

  /** Resolves once the readiness probe succeeds: a leader is known and this replica has caught up. */
  async ready(signal: AbortSignal): Promise<void> {
    for (;;) {
      if (signal.aborted)
        throw new Error(`replica ${this.ordinal} is not ready. Its last lines:\n${this.tail}`, {
          cause: signal.reason,
        });
      if (!this.running) throw new Error(`replica ${this.ordinal} exited early. Its last lines:\n${this.tail}`);
      if (await this.probe()) return;
      await new Promise((again) => setTimeout(again, 25));
    }
  }

  /** Whether the readiness probe succeeds now. */
  async probe(): Promise<boolean> {
    if (this.#probePort === 0) return false;
    try {
      const { statusCode, body } = await request(`${await this.probeUrl()}/readyz?verbose`, { headersTimeout: 2_000 });
      this.#readiness = await body.text();
      return statusCode === 200;
    } catch {
      return false;
    }
  }

  /** Kills it; a later start throws. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true;
    await this.stop('SIGKILL');
  }

  #read(text: string): void {
    const fields = fieldsOf(text);
    const { msg, level, time, at } = fields;
    if (msg !== 'reconciled' && this.#tail.push(text) > tailLength) this.#tail.shift();
    if (typeof msg !== 'string') return;
    const atMs = hostMs();
    const wallMs = typeof time === 'number' && at === undefined ? time : Date.parse(String(at ?? time));
    const line: LogLine = { ...fields, ordinal: this.ordinal, atMs, wallMs, msg, level: String(level) };
    if (typeof fields['probePort'] === 'number') this.#probePort = fields['probePort'];
    if (this.#seen.push(line) > maxLines) this.#seen.splice(Math.max(0, this.#seen.findIndex(isRoutineReport)), 1);
    this.#options.onLine?.(line);
    for (const look of this.#waiting) look(line);
  }
}

/** Under load, a leader logs hundreds of these per second. They must not displace the line that names its role. */
function isRoutineReport(line: LogLine): boolean {
  return line.level === 'info' && 'triggers' in line;
}

function fieldsOf(text: string): Record<string, unknown> {
  try {
    return JSON.parse(text) as Record<string, unknown>;
  } catch {
    return {}; // not one of the operator's JSON lines; it stays in the tail
  }
}
