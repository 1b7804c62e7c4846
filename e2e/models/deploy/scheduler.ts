/** Runs commands as if they were processes, in simulated time: one request at a time, in a seeded order, while the clock stands still. */
import { setImmediate } from 'node:timers/promises';
import type { ManualClock } from '@k8sop/apiserver';
import type { Clock, HttpKubeClient, Random } from '@k8sop/runtime';
import type { Moment } from './history.ts';

export interface Process {
  readonly client: HttpKubeClient;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export interface Running {
  /** Resolves with the command's error, or with undefined for the exit code 0. */
  readonly ended: Promise<Error | undefined>;
  /** The writes so far, without dry runs and those to Leases. */
  readonly writes: readonly string[];
  at(moment: Moment, action: () => void): void;
  kill(): void;
  interrupt(): void;
}

/** Commands poll more often, which only costs CPU time here. */
const minDelayMs = 2_000;

export class Scheduler {
  readonly #time: ManualClock;
  readonly #client: HttpKubeClient;
  readonly #random: Random;
  readonly #requests: (() => Promise<void>)[] = [];
  readonly #timers = new Set<{ dueMs: number; callback: () => void }>();
  #runningCount = 0;

  constructor(time: ManualClock, client: HttpKubeClient, random: Random) {
    this.#time = time;
    this.#client = client;
    this.#random = random;
  }

  after(delayMs: number, callback: () => void): { cancel(): void } {
    const timer = { dueMs: this.#time.nowMs() + delayMs, callback };
    this.#timers.add(timer);
    return { cancel: () => void this.#timers.delete(timer) };
  }

  start(command: (process: Process) => Promise<void>): Running {
    const interrupt = new AbortController();
    const ended = Promise.withResolvers<Error | undefined>();
    const writes: string[] = [];
    const moments: [Moment, () => void][] = [];
    let isAlive = true;
    const end = (result: Error | undefined): void => {
      this.#runningCount -= Number(isAlive);
      isAlive = false;
      ended.resolve(result);
    };
    const count = (method: string, [kind, object, ...rest]: readonly Record<string, unknown>[]): void => {
      if (!/^(apply|create|delete|\w+Patch)$/.test(method) || rest.at(-1)?.['dryRun'] === true) return;
      if (/^Lease$|Review$/.test(String(kind?.['kind']))) return;
      writes.push(`${method} ${String(kind?.['kind'])} ${Object(object?.['metadata'] ?? object).name}`);
      for (const [{ seconds }, action] of moments.filter(([moment]) => moment.writes === writes.length)) {
        if (seconds === 0) action();
        else this.after(seconds * 1_000, () => isAlive && action());
      }
    };
    const client = new Proxy(this.#client, {
      get:
        (target, method: string) =>
        (...args: Record<string, unknown>[]) =>
          new Promise((resolve, reject) => {
            this.#requests.push(async () => {
              if (!isAlive) return;
              await (Reflect.get(target, method).apply(target, args) as Promise<unknown>).then(resolve, reject);
              count(method, args);
            });
          }),
    });
    const nowMs = (): number => this.#time.nowMs();
    const setTimer: Clock['setTimer'] = (ms, wake) => this.after(Math.max(ms, minDelayMs), () => isAlive && wake());
    this.#runningCount++;
    command({ client, clock: { nowMs, wallMs: nowMs, setTimer }, signal: interrupt.signal }).then(
      () => end(undefined),
      (error: Error) => end(error),
    );
    return {
      ended: ended.promise,
      writes,
      at: (moment, action) => void moments.push([moment, action]),
      kill: () => end(new Error('killed')),
      interrupt: () => interrupt.abort(),
    };
  }

  /** Resolves when all commands have ended. `onTime` runs whenever time has passed. */
  async run(onTime: () => Promise<void>): Promise<void> {
    for (await setImmediate(); this.#runningCount > 0; await setImmediate()) {
      const [request] = this.#requests.splice(Math.floor(this.#random.next() * this.#requests.length), 1);
      if (request !== undefined) {
        await request();
        continue;
      }
      const [timer] = [...this.#timers].sort((a, b) => a.dueMs - b.dueMs);
      if (timer === undefined) throw new Error('a command waits, but for no request and no timer');
      this.#timers.delete(timer);
      await this.#time.advance(Math.max(0, timer.dueMs - this.#time.nowMs()));
      await onTime();
      timer.callback();
    }
    this.#timers.clear();
    this.#requests.length = 0;
  }
}
