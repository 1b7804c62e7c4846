/**
 * The queue between watches and workers: which key is reconciled next, and when.
 *
 * Guarantees:
 * - One entry per key, and no concurrent reconciles of one key, not even after a timeout: a key stays checked out until `done`.
 * - A key that is added during its reconcile is reconciled again afterwards.
 * - Changes go before background work without starving it (`due-keys.ts`). Changes that arrive on standby go first, newest first.
 * - Among background work a higher priority goes first, but a key of priority −100 waits at most 5 s behind later arrivals of
 *   priority 0, because its score is fixed when it enters.
 * - The backoff after failures grows per key. An event reconciles a failing key 200 ms after its last failure at the earliest, and does not
 *   wait for the backoff. If that reconcile fails too, the pending retry keeps its time, so events never lengthen the backoff (`backoff.ts`).
 * - A requeue at a time of day follows the wall clock, within a second of a suspend or a clock correction.
 *
 * Caveat: memory grows with the number of distinct keys that are queued, running or failing, which the number of
 * objects bounds.
 */

import type { Clock, Timer } from '../clock.ts';
import { onAbort } from '../on-abort.ts';
import type { Random } from '../random.ts';
import { afterFailure, type BackoffState, eventReadyAtMs } from './backoff.ts';
import { DueKeys } from './due-keys.ts';
import { MinHeap } from './min-heap.ts';
import { Pacing, type PacingOptions } from './pacing.ts';
import {
  afterRound,
  delayedUntilMs,
  loopDelayUntilMs,
  isOfOthers,
  isOver,
  type EventDelay,
  delayUntil,
  type LongestLoop,
  type LoopRound,
} from './event-delay.ts';
import { mergeTriggers, type Trigger } from './trigger.ts';

/** One point of priority is worth this much waiting: −100 starts at most 5 s behind later arrivals. */
export const msPerPriority = 50;

/** The priority of initial lists and resyncs, which events overtake. */
export const backgroundPriority = -100;

/** Keys that are retried together are spread over this time. */
const retrySpreadMs = 500;

export interface AddOptions {
  readonly trigger: Trigger;
  /** Higher goes first. Changes have 0; anything lower, or delayed, is background work. @default 0 */
  readonly priority?: number;
  /** Earliest start from now, in milliseconds. @default 0 */
  readonly afterMs?: number;
  /**
   * For keys that arrive while this replica takes none. `changed`: ahead of all others, the newest first. `handled`:
   * the leader has handled the change since, so the key is background work. @default neither
   */
  readonly standby?: 'changed' | 'handled' | undefined;
}

/** A key checked out by a worker, which must hand it back with `done`. */
export interface QueueItem {
  readonly key: string;
  readonly triggers: readonly Trigger[];
  /** 1 for the first reconcile and after each success, then one more per counted failure. */
  readonly attempt: number;
  /** Milliseconds between becoming due and being taken. */
  readonly waitedMs: number;
}

export interface RequeueOptions {
  /** The wall time that `afterMs` stands for; the requeue then follows the wall clock. */
  readonly atMs?: number | undefined;
  readonly priority?: number;
  /** Keeps the failure count (a requeue asked for by an error). @default false */
  readonly keepFailures?: boolean;
  /** Changes of children and watched objects do not requeue the key earlier. @default false */
  readonly ignoresOthers?: boolean;
}

/** What a reconcile asks of the queue. */
export type QueueOutcome =
  | { readonly type: 'settled' } // nothing more to do until the next event
  | { readonly type: 'failed'; readonly trigger?: Trigger } // retry after the backoff
  | ({ readonly type: 'again'; readonly afterMs: number; readonly trigger: Trigger } & RequeueOptions);

/** Counters a metrics registry reads; called synchronously, must not throw. */
export interface QueueObserver {
  added(): void;
  started(waitedMs: number): void;
  finished(workedMs: number): void;
  retried(): void;
}

/** The state of the queue at one moment. */
export interface QueueStats {
  /** Due keys by priority. */
  readonly readyByPriority: ReadonlyMap<number, number>;
  readonly ready: number;
  /** Keys whose time has not come. */
  readonly delayed: number;
  readonly running: number;
  /** Sum over running keys of the time since they were taken, in milliseconds. */
  readonly unfinishedMs: number;
  readonly longestRunningMs: number;
}

export interface WorkQueueOptions {
  readonly clock: Clock;
  /** Spreads retries. */
  readonly random: Random;
  /** Longest delay after failures in milliseconds. @default 60000 */
  readonly backoffCapMs?: number;
  /** @default keys are reconciled as soon as they are due */
  readonly pacing?: PacingOptions | undefined;
  readonly observer?: QueueObserver;
}

interface Request {
  /** Whether a change is among its causes; otherwise it is background work. */
  isChange: boolean;
  priority: number;
  score: number;
  readyAtMs: number;
  triggers: readonly Trigger[];
  /** The wall time that `readyAtMs` follows. */
  atMs?: number;
}

interface Entry {
  readonly key: string;
  request: Request | undefined;
  runningSinceMs: number | undefined;
  backoff: BackoffState | undefined;
  eventDelay: EventDelay | undefined;
}

interface Waiter {
  readonly resolve: (item: QueueItem | undefined) => void;
}

const defaultBackoffCapMs = 60_000;
/** The longest wait one timer is trusted with (Node's limit is 2³¹ − 1 ms); longer ones are re-armed. */
const maxTimerMs = 2_000_000_000;
/** Timers stand still during a suspend and ignore clock corrections, so the wall clock is read this often. */
const wallClockIntervalMs = 1_000;
/** The two clocks are not read at the same instant. */
const wallClockToleranceMs = 20;

export class WorkQueue {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #backoffCapMs: number;
  readonly #pacing: Pacing | undefined;
  readonly #observer: QueueObserver | undefined;
  readonly #entries: Map<string, Entry> = new Map();
  readonly #ready: DueKeys<Entry> = new DueKeys();
  readonly #delayed: MinHeap<Entry> = new MinHeap();
  readonly #waiters: Set<Waiter> = new Set();
  #timer: Timer | undefined;
  #timerAtMs = Number.POSITIVE_INFINITY;
  /** Wall time minus monotonic time; undefined until a key is requeued at a wall time. */
  #wallOffsetMs: number | undefined;
  #running = 0;
  #closed = false;

  constructor(options: WorkQueueOptions) {
    this.#clock = options.clock;
    this.#random = options.random;
    this.#backoffCapMs = options.backoffCapMs ?? defaultBackoffCapMs;
    this.#pacing = options.pacing === undefined ? undefined : new Pacing(options.pacing);
    this.#observer = options.observer;
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** Keys known to the queue: due, delayed or running. */
  get size(): number {
    return this.#entries.size;
  }

  /**
   * Requeues `key`. A key that is queued already keeps the better of both places and the earlier start; a key
   * that is being reconciled is reconciled again afterwards. Returns false after `close()`.
   */
  add(key: string, { trigger, priority = 0, afterMs = 0, standby }: AddOptions): boolean {
    if (this.#closed) return false;
    const nowMs = this.#clock.nowMs();
    const entry = this.#entry(key);
    const readyAtMs =
      afterMs > 0
        ? nowMs + afterMs
        : Math.max(eventReadyAtMs(entry.backoff, nowMs), delayedUntilMs(entry.eventDelay, trigger));
    this.#observer?.added();
    this.#pacing?.added(key, trigger, nowMs);
    const score = standby === 'changed' ? -nowMs : readyAtMs - msPerPriority * priority;
    const isChange = priority >= 0 && afterMs === 0 && standby !== 'handled';
    if (standby === 'handled' && entry.request !== undefined) entry.request = { ...entry.request, score, isChange };
    this.#request(entry, { isChange, priority, score, readyAtMs, trigger });
    return true;
  }

  /** Drops what is queued for a key, and its failures. A reconcile in progress continues. */
  forget(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#ready.remove(entry);
    this.#delayed.remove(entry);
    this.#pacing?.forget(key);
    entry.request = undefined;
    entry.backoff = undefined;
    if (entry.runningSinceMs === undefined) this.#entries.delete(key);
  }

  /**
   * Before `done`: the reconcile has had to write objects again. When that happens to the same one again soon, its further changes wait, each time
   * twice as long, up to the longest backoff (`event-delay.ts`). Returns the longest such delay, undefined for the first time.
   */
  looped(key: string, round: LoopRound): LongestLoop | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    const limits = { nowMs: this.#clock.nowMs(), capMs: Math.min(this.#backoffCapMs, round.capMs ?? Infinity) };
    const { eventDelay, longest } = afterRound(entry.eventDelay, round, limits);
    entry.eventDelay = eventDelay;
    const { request } = entry;
    if (request !== undefined) {
      const earliestMs = Math.min(...request.triggers.map((trigger) => delayedUntilMs(eventDelay, trigger)));
      request.readyAtMs = Math.max(request.readyAtMs, earliestMs);
    }
    return longest;
  }

  /** Makes every key that waits after a failure due within half a second, with a fresh backoff: the outage is over. */
  retryFailed(): void {
    const nowMs = this.#clock.nowMs();
    for (const entry of this.#entries.values()) {
      const { backoff, request, runningSinceMs } = entry;
      if (backoff === undefined || request === undefined || runningSinceMs !== undefined) continue;
      const readyAtMs = nowMs + this.#random.next() * retrySpreadMs;
      if (request.readyAtMs <= readyAtMs) continue;
      entry.backoff = { ...backoff, failures: 1, deadlineMs: readyAtMs };
      entry.request = { ...request, readyAtMs, score: readyAtMs - msPerPriority * request.priority };
      this.#place(entry);
    }
  }

  /**
   * The next due key, checked out until `done(key)`; undefined once the queue is closed.
   * @throws `signal.reason` when the signal aborts first.
   */
  take({ signal }: { readonly signal: AbortSignal }): Promise<QueueItem | undefined> {
    if (signal.aborted) return Promise.reject(signal.reason as Error);
    if (this.#closed) return Promise.resolve(undefined);
    const item = this.tryTake();
    if (item !== undefined) return Promise.resolve(item);
    return new Promise((resolve, reject) => {
      const waiter: Waiter = {
        resolve: (taken) => {
          stopListening();
          resolve(taken);
        },
      };
      const stopListening = onAbort(signal, () => {
        this.#waiters.delete(waiter);
        reject(signal.reason as Error);
      });
      this.#waiters.add(waiter);
    });
  }

  /** The next due key, or undefined when none is due. */
  tryTake(): QueueItem | undefined {
    if (this.#closed) return undefined;
    this.#promoteDue();
    const entry = this.#ready.pop();
    if (entry === undefined) return undefined;
    const request = entry.request as Request;
    const nowMs = this.#clock.nowMs();
    const waitedMs = nowMs - this.#dueAtMs(entry);
    this.#pacing?.started(entry.key, nowMs);
    entry.request = undefined;
    entry.runningSinceMs = nowMs;
    this.#running += 1;
    this.#observer?.started(waitedMs);
    return { key: entry.key, triggers: request.triggers, attempt: (entry.backoff?.failures ?? 0) + 1, waitedMs };
  }

  /**
   * Hands back a key taken before. A second call for the same reconcile is ignored.
   * @returns milliseconds until the key is due again; undefined when only an event requeues it.
   */
  done(key: string, outcome: QueueOutcome): number | undefined {
    const entry = this.#entries.get(key);
    if (entry?.runningSinceMs === undefined) return undefined;
    const nowMs = this.#clock.nowMs();
    this.#observer?.finished(nowMs - entry.runningSinceMs);
    entry.runningSinceMs = undefined;
    this.#running -= 1;
    this.#settle(entry, outcome, nowMs);
    if (entry.request !== undefined && !this.#closed) this.#place(entry);
    else if (entry.request === undefined && entry.backoff === undefined) this.#entries.delete(key);
    const dueInMs = entry.request === undefined ? undefined : Math.max(0, this.#dueAtMs(entry) - nowMs);
    this.#wake();
    return dueInMs;
  }

  /** Rejects further adds, drops what is queued and resolves waiters with undefined. Running keys finish normally. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#disarm();
    this.#ready.clear();
    this.#delayed.clear();
    for (const waiter of this.#waiters) waiter.resolve(undefined);
    this.#waiters.clear();
  }

  /** How many keys are due, and for how many milliseconds the earliest has been. */
  waiting(): { readonly count: number; readonly longestMs: number } {
    const nowMs = this.#clock.nowMs();
    const waitsMs = [...this.#entries.values()]
      .filter((entry) => this.#ready.has(entry) || this.#delayed.has(entry))
      .map((entry) => nowMs - this.#dueAtMs(entry))
      .filter((waitedMs) => waitedMs >= 0);
    return { count: waitsMs.length, longestMs: waitsMs.reduce((a, b) => Math.max(a, b), 0) };
  }

  stats(): QueueStats {
    this.#promoteDue();
    const nowMs = this.#clock.nowMs();
    const readyByPriority = new Map<number, number>();
    let unfinishedMs = 0;
    let longestRunningMs = 0;
    for (const entry of this.#entries.values()) {
      if (entry.runningSinceMs !== undefined) {
        unfinishedMs += nowMs - entry.runningSinceMs;
        longestRunningMs = Math.max(longestRunningMs, nowMs - entry.runningSinceMs);
      } else if (entry.request !== undefined && this.#ready.has(entry)) {
        readyByPriority.set(entry.request.priority, (readyByPriority.get(entry.request.priority) ?? 0) + 1);
      }
    }
    return {
      readyByPriority,
      ready: this.#ready.size,
      delayed: this.#delayed.size,
      running: this.#running,
      unfinishedMs,
      longestRunningMs,
    };
  }

  #entry(key: string): Entry {
    let entry = this.#entries.get(key);
    if (entry === undefined) {
      entry = { key, request: undefined, runningSinceMs: undefined, backoff: undefined, eventDelay: undefined };
      this.#entries.set(key, entry);
    }
    return entry;
  }

  #request(entry: Entry, wanted: Omit<Request, 'triggers'> & { readonly trigger: Trigger }): void {
    const present = entry.request;
    // A timed requeue that is overtaken is not a cause of the reconcile that overtakes it.
    const overtaken = present !== undefined && wanted.readyAtMs < present.readyAtMs;
    entry.request = {
      isChange: wanted.isChange || present?.isChange === true,
      priority: Math.max(present?.priority ?? wanted.priority, wanted.priority),
      score: Math.min(present?.score ?? wanted.score, wanted.score),
      readyAtMs: Math.min(present?.readyAtMs ?? wanted.readyAtMs, wanted.readyAtMs),
      triggers: mergeTriggers(overtaken ? [] : (present?.triggers ?? []), [wanted.trigger]),
    };
    if (entry.runningSinceMs !== undefined) return;
    this.#place(entry);
    this.#wake();
  }

  #settle(entry: Entry, outcome: QueueOutcome, nowMs: number): void {
    switch (outcome.type) {
      case 'settled':
        entry.backoff = undefined;
        entry.eventDelay = undefined;
        return;
      case 'again':
        if (outcome.keepFailures !== true) entry.backoff = undefined;
        if (outcome.ignoresOthers === true) {
          entry.eventDelay = delayUntil(nowMs + outcome.afterMs);
          if (entry.request?.triggers.every(isOfOthers) === true) entry.request = undefined;
        } else if (isOver(entry.eventDelay, nowMs)) entry.eventDelay = undefined;
        this.#requeue(entry, outcome, nowMs);
        return;
      case 'failed':
        entry.backoff = afterFailure(entry.backoff, nowMs, { capMs: this.#backoffCapMs, random: this.#random });
        this.#observer?.retried();
        // An event that arrived during the reconcile must not restart it immediately.
        if (entry.request !== undefined) {
          entry.request.readyAtMs = Math.max(entry.request.readyAtMs, eventReadyAtMs(entry.backoff, nowMs));
        }
        this.#requestWhileIdle(entry, entry.backoff.deadlineMs, outcome.trigger ?? { reason: 'retry' }, 0);
        return;
    }
  }

  #requeue(entry: Entry, outcome: Extract<QueueOutcome, { type: 'again' }>, nowMs: number): void {
    const { afterMs, atMs, trigger, priority = 0 } = outcome;
    if (atMs !== undefined) this.#followWallClock();
    const wantedMs = atMs === undefined ? nowMs + afterMs : Math.max(nowMs, nowMs + atMs - this.#clock.wallMs());
    const pending = entry.request;
    this.#requestWhileIdle(entry, Math.max(wantedMs, loopDelayUntilMs(entry.eventDelay)), trigger, priority);
    if (atMs !== undefined && pending === undefined) (entry.request as Request).atMs = atMs;
  }

  /** Moves the requeues at a wall time when the wall clock has jumped. */
  #followWallClock(): void {
    const offsetMs = this.#clock.wallMs() - this.#clock.nowMs();
    if (this.#wallOffsetMs === undefined) {
      this.#wallOffsetMs = offsetMs;
      this.#disarm();
      this.#arm();
    }
    if (Math.abs(offsetMs - this.#wallOffsetMs) <= wallClockToleranceMs) return;
    this.#wallOffsetMs = offsetMs;
    for (const entry of this.#entries.values()) {
      const { request } = entry;
      if (request?.atMs === undefined) continue;
      request.readyAtMs = Math.max(request.atMs - offsetMs, loopDelayUntilMs(entry.eventDelay));
      request.score = request.readyAtMs;
      this.#place(entry);
    }
  }

  /** Like `#request`, but leaves placing to the caller. */
  #requestWhileIdle(entry: Entry, readyAtMs: number, trigger: Trigger, priority: number): void {
    const present = entry.request;
    // A pending event absorbs the timed requeue.
    if (present !== undefined && present.readyAtMs <= readyAtMs) return;
    const score = readyAtMs - msPerPriority * priority;
    const triggers = mergeTriggers(present?.triggers ?? [], [trigger]);
    entry.request = { isChange: present?.isChange === true, priority, score, readyAtMs, triggers };
  }

  #place(entry: Entry): void {
    if (this.#closed) return;
    const dueAtMs = this.#dueAtMs(entry);
    if (dueAtMs <= this.#clock.nowMs()) {
      this.#delayed.remove(entry);
      this.#ready.push(entry, entry.request as Request);
    } else {
      this.#ready.remove(entry);
      this.#delayed.push(entry, dueAtMs);
      this.#arm();
    }
  }

  /** When the requested reconcile may start. */
  #dueAtMs({ key, request }: Entry): number {
    return Math.max((request as Request).readyAtMs, this.#pacing?.allowedAtMs(key) ?? 0);
  }

  #promoteDue(): void {
    if (this.#wallOffsetMs !== undefined) this.#followWallClock();
    const nowMs = this.#clock.nowMs();
    for (let entry = this.#delayed.peek(); entry !== undefined; entry = this.#delayed.peek()) {
      if (this.#dueAtMs(entry) > nowMs) break;
      this.#delayed.remove(entry);
      this.#ready.push(entry, entry.request as Request);
    }
  }

  #wake(): void {
    for (const waiter of this.#waiters) {
      const item = this.tryTake();
      if (item === undefined) break;
      this.#waiters.delete(waiter);
      waiter.resolve(item);
    }
  }

  #arm(): void {
    const next = this.#delayed.peek();
    if (next === undefined || this.#closed) return;
    const atMs = this.#dueAtMs(next);
    if (atMs >= this.#timerAtMs) return;
    this.#disarm();
    const limitMs = this.#wallOffsetMs === undefined ? maxTimerMs : wallClockIntervalMs;
    const waitMs = Math.min(Math.max(0, Math.ceil(atMs - this.#clock.nowMs())), limitMs);
    this.#timerAtMs = Math.min(atMs, this.#clock.nowMs() + limitMs);
    this.#timer = this.#clock.setTimer(waitMs, () => {
      this.#timer = undefined;
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      this.#promoteDue();
      this.#wake();
      this.#arm();
    });
  }

  #disarm(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#timerAtMs = Number.POSITIVE_INFINITY;
  }
}
