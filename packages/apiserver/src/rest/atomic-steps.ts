/**
 * Requests and controllers work in synchronous steps, so what a step reads and what it commits belong together. A step that
 * needs an answer from outside, such as a webhook's, ends there. It is done again from its beginning, on the state of that
 * moment, once the answer has come.
 *
 * Guarantees: a step asks the same question once. Its time stands still, and what it draws at random stays the same until
 * something is committed, so that doing it again asks about the same objects.
 * Assumptions: a step that answers a client asks everything before it commits anything.
 */
import type { Clock } from '../store/clock.ts';
import type { RandomSource } from '../store/random-source.ts';
import { StatusError } from './reply/status-error.ts';

/** Ends a step whose question has no answer yet. Let it pass; what is done instead is done again. */
export class Unanswered extends Error {}

type Answer = { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly error: unknown };

interface Questions {
  readonly answers: Map<string, Answer>;
  /** Those that wait for their answers. */
  readonly asked: Map<string, Promise<void>>;
}

interface Step {
  readonly startedMs: number;
  /** Made for the first question: most steps have none. */
  questions: Questions | undefined;
  draws: { readonly limit: number; readonly value: string | number }[];
  drawn: number;
  tries: number;
}

/** As in Kubernetes, longer than the slowest webhook may take. */
const longestMs = 34_000;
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

  /** Does `work` as one step. The result is a promise only if the step had to wait. */
  run<Result>(work: () => Result): Result | Promise<Result> {
    const startedMs = this.#clock.nowMs();
    const step: Step = { startedMs, questions: undefined, draws: [], drawn: 0, tries: 1 };
    const done = this.#try(step, work);
    return done === undefined ? this.#again(step, step.questions?.asked ?? new Map(), work) : done.result;
  }

  /**
   * The answer to a question, by a text that says all that it depends on.
   * @throws What `find` rejects with; StatusError 504 when the step has taken too long.
   */
  ask<Value>(question: string, find: () => Promise<Value>): Value {
    const step = this.#current;
    if (step === undefined) throw new TypeError('only a step can wait for a response');
    const { answers, asked } = (step.questions ??= { answers: new Map(), asked: new Map() });
    const answer = answers.get(question);
    if (answer?.ok === true) return answer.value as Value;
    if (answer !== undefined) throw answer.error;
    if (asked.has(question)) throw new Unanswered(question);
    if (step.tries === maxTries || this.#clock.nowMs() - step.startedMs > longestMs) throw tooSlow();
    asked.set(
      question,
      find().then(
        (value) => void answers.set(question, { ok: true, value }),
        (error: unknown) => void answers.set(question, { ok: false, error }),
      ),
    );
    throw new Unanswered(question);
  }

  /** Asks at once what `work` will ask about each of the items. Its results and other errors don't count yet. */
  askAhead<Item>(items: Iterable<Item>, work: (item: Item) => unknown): void {
    let unanswered: Unanswered | undefined;
    for (const item of items) {
      try {
        work(item);
      } catch (error) {
        if (error instanceof Unanswered) unanswered = error;
      }
    }
    if (unanswered !== undefined) throw unanswered;
  }

  /** Something has been stored: the next object gets a uid of its own. */
  committed(): void {
    const step = this.#current;
    if (step === undefined || step.drawn === 0) return;
    step.draws = step.draws.slice(step.drawn);
    step.drawn = 0;
  }

  async #again<Result>(step: Step, asked: Questions['asked'], work: () => Result): Promise<Result> {
    for (;;) {
      await Promise.all(asked.values());
      asked.clear();
      step.drawn = 0;
      step.tries++;
      const done = this.#try(step, work);
      if (done !== undefined) return done.result;
    }
  }

  /** `undefined` when questions are left, whatever `work` made of that. */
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
      step.draws.length = step.drawn; // this time the step has taken another way
      step.draws.push({ limit, value: draw() });
    }
    return step.draws[step.drawn++]?.value as Value;
  }
}

function isWaiting({ questions }: Step): boolean {
  return questions !== undefined && questions.asked.size > 0;
}

function tooSlow(): StatusError {
  const message = 'Timeout: request did not complete within requested timeout - context deadline exceeded';
  return new StatusError(504, 'Timeout', message, {});
}
