/**
 * How often reconciles of one key may start, as the author limits it: at most so many within a time, and only when its changes have
 * calmed down.
 */
import type { Trigger, TriggerReason } from './trigger.ts';

export interface PacingOptions {
  /** At most `runs` reconciles of a key start within `perMs`, retries included. @default no limit */
  readonly rateLimit?: { readonly runs: number; readonly perMs: number };
  /**
   * A change waits until none has followed for `quietMs`, but no longer than `maxWaitMs`, so that one reconcile handles a burst.
   * @default changes are reconciled immediately
   */
  readonly debounce?: { readonly quietMs: number; readonly maxWaitMs: number };
}

/** Changes since the last run of a key. */
interface Burst {
  readonly firstMs: number;
  readonly lastMs: number;
}

const CHANGES: ReadonlySet<TriggerReason> = new Set(['created', 'updated', 'deleted', 'owned', 'watched']);

export class Pacing {
  readonly #options: PacingOptions;
  readonly #bursts: Map<string, Burst> = new Map();
  /** The latest starts of each key; the key that started longest ago comes first. */
  readonly #starts: Map<string, readonly number[]> = new Map();

  constructor(options: PacingOptions) {
    this.#options = options;
  }

  /** Something asks for a run of `key`. */
  added(key: string, { reason }: Trigger, nowMs: number): void {
    if (this.#options.debounce === undefined || !CHANGES.has(reason)) return;
    this.#bursts.set(key, { firstMs: this.#bursts.get(key)?.firstMs ?? nowMs, lastMs: nowMs });
  }

  /** A run of `key` begins. */
  started(key: string, nowMs: number): void {
    this.#bursts.delete(key);
    const { rateLimit } = this.#options;
    if (rateLimit === undefined) return;
    const starts = [...(this.#starts.get(key) ?? []), nowMs].slice(-rateLimit.runs);
    this.#starts.delete(key);
    this.#starts.set(key, starts);
    for (const [oldest, times] of this.#starts) {
      if ((times.at(-1) ?? 0) + rateLimit.perMs > nowMs) break;
      this.#starts.delete(oldest);
    }
  }

  /** Nothing asks for a run of `key` any more. */
  forget(key: string): void {
    this.#bursts.delete(key);
  }

  /** When `key` may run next. */
  allowedAtMs(key: string): number {
    const { rateLimit, debounce } = this.#options;
    const burst = this.#bursts.get(key);
    const calmMs =
      debounce === undefined || burst === undefined
        ? 0
        : Math.min(burst.lastMs + debounce.quietMs, burst.firstMs + debounce.maxWaitMs);
    const starts = this.#starts.get(key) ?? [];
    const freeMs = rateLimit === undefined || starts.length < rateLimit.runs ? 0 : (starts[0] ?? 0) + rateLimit.perMs;
    return Math.max(calmMs, freeMs);
  }
}
