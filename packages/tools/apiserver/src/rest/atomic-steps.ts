/**
 * Requests and controllers work in synchronous steps, so a step's reads and commits are atomic. A step that needs an
 * external call, such as a webhook, is aborted there. Once the call returns, the step is rerun from the start on the
 * current state, with the result cached.
 *
 * Guarantees: a step makes the same call once. Its clock is frozen, and its random values repeat until something is
 * committed, so a rerun sends the same objects.
 * Assumptions: a step that serves a client makes all its calls before it commits anything.
 */
import type { Clock } from '../store/clock.ts';
import type { RandomSource } from '../store/random-source.ts';
import { StatusError } from './reply/status-error.ts';

/** Aborts a step whose call is still pending. Don't catch it; the step is rerun regardless. */
export class CallPending extends Error {}

type CallResult = { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly error: unknown };

interface Calls {
  readonly results: Map<string, CallResult>;
  /** The calls in progress. */
  readonly pending: Map<string, Promise<void>>;
}

interface Step {
  readonly startedMs: number;
  /** Created for the first call: most steps make none. */
  calls: Calls | undefined;
  draws: { readonly limit: number; readonly value: string | number }[];
  drawn: number;
  tries: number;
}

/** As in Kubernetes, longer than the slowest webhook may take. */
const timeoutMs = 34_000;
const maxTries = 1_000;

export class AtomicSteps {
  /** The time at which the current step began, or now. */
  readonly clock: Clock;
  readonly random: RandomSource;
  readonly #clock: Clock;
  #current: Step | undefined;

  constructor(clock: Clock, random: RandomSource) {
    this.#clock = clock;
    this.clock = {
      nowMs: () => this.#current?.startedMs ?? clock.nowMs(),
      setTimer: (callback, ms) => clock.setTimer(callback, ms),
    };
    this.random = {
      uuid: () => this.#draw(0, () => random.uuid()),
      below: (limit) => this.#draw(limit, () => random.below(limit)),
    };
  }

  /** Runs `work` as one step. The result is a promise only if the step had to wait. */
  run<Result>(work: () => Result): Result | Promise<Result> {
    const startedMs = this.#clock.nowMs();
    const step: Step = { startedMs, calls: undefined, draws: [], drawn: 0, tries: 1 };
    const done = this.#try(step, work);
    return done === undefined ? this.#rerun(step, step.calls?.pending ?? new Map(), work) : done.result;
  }

  /**
   * Returns the result of an external call. `key` must identify all of the call's inputs.
   * @throws The error that `start` rejects with; StatusError 504 when the step has taken too long.
   */
  call<Value>(key: string, start: () => Promise<Value>): Value {
    const step = this.#current;
    if (step === undefined) throw new TypeError('only a step can wait for a response');
    const { results, pending } = (step.calls ??= { results: new Map(), pending: new Map() });
    const cached = results.get(key);
    if (cached?.ok === true) return cached.value as Value;
    if (cached !== undefined) throw cached.error;
    if (pending.has(key)) throw new CallPending(key);
    if (step.tries === maxTries || this.#clock.nowMs() - step.startedMs > timeoutMs) throw tooSlow();
    pending.set(
      key,
      start().then(
        (value) => void results.set(key, { ok: true, value }),
        (error: unknown) => void results.set(key, { ok: false, error }),
      ),
    );
    throw new CallPending(key);
  }

  /**
   * Starts the calls that `work` makes for each of the items concurrently. Its results and other errors are discarded.
   */
  prefetch<Item>(items: Iterable<Item>, work: (item: Item) => unknown): void {
    let pendingCall: CallPending | undefined;
    for (const item of items) {
      try {
        work(item);
      } catch (error) {
        if (error instanceof CallPending) pendingCall = error;
      }
    }
    if (pendingCall !== undefined) throw pendingCall;
  }

  /** Records a commit, so that the next object gets a new uid. */
  committed(): void {
    const step = this.#current;
    if (step === undefined || step.drawn === 0) return;
    step.draws = step.draws.slice(step.drawn);
    step.drawn = 0;
  }

  async #rerun<Result>(step: Step, pending: Calls['pending'], work: () => Result): Promise<Result> {
    for (;;) {
      await Promise.all(pending.values());
      pending.clear();
      step.drawn = 0;
      step.tries++;
      const done = this.#try(step, work);
      if (done !== undefined) return done.result;
    }
  }

  /** `undefined` when calls are pending, whatever `work` returned or threw. */
  #try<Result>(step: Step, work: () => Result): { readonly result: Result } | undefined {
    const outer = this.#current;
    this.#current = step;
    try {
      const result = work();
      return isWaiting(step) ? undefined : { result };
    } catch (error) {
      if (isWaiting(step)) return undefined;
      throw error;
    } finally {
      this.#current = outer;
    }
  }

  #draw<Value extends string | number>(limit: number, draw: () => Value): Value {
    const step = this.#current;
    if (step === undefined) return draw();
    const known = step.draws[step.drawn];
    if (known?.limit !== limit) {
      step.draws.length = step.drawn; // this run has taken another path
      step.draws.push({ limit, value: draw() });
    }
    return step.draws[step.drawn++]?.value as Value;
  }
}

function isWaiting({ calls }: Step): boolean {
  return calls !== undefined && calls.pending.size > 0;
}

function tooSlow(): StatusError {
  const message = 'Timeout: request did not complete within requested timeout - context deadline exceeded';
  return new StatusError(504, 'Timeout', message, {});
}
