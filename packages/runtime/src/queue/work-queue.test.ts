import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ManualClock } from '../testing/manual-clock.ts';
import type { PacingOptions } from './pacing.ts';
import { maxTriggers, type Trigger } from './trigger.ts';
import { type QueueItem, type QueueOutcome, WorkQueue } from './work-queue.ts';

const event: Trigger = { reason: 'updated' };
const retry: Trigger = { reason: 'requeue' };
const middle = { next: () => 0.5 }; // no jitter

function queueOf(backoffCapMs = 60_000): { clock: ManualClock; queue: WorkQueue } {
  const clock = new ManualClock();
  return { clock, queue: new WorkQueue({ clock, random: middle, backoffCapMs }) };
}

/** Takes everything that is due. */
function drain(queue: WorkQueue): QueueItem[] {
  const items: QueueItem[] = [];
  for (let item = queue.tryTake(); item !== undefined; item = queue.tryTake()) items.push(item);
  return items;
}

const keysOf = (items: readonly QueueItem[]): string[] => items.map((item) => item.key);

describe('after an outage', () => {
  it('every key in backoff is due within half a second, and its backoff is reset', () => {
    const { clock, queue } = queueOf();
    for (const key of ['a', 'b']) queue.add(key, { trigger: event });
    for (let failures = 0; failures < 9; failures++) {
      clock.advance(60_000);
      for (const key of keysOf(drain(queue))) queue.done(key, { type: 'failed' });
    }
    queue.add('later', { trigger: retry, afterMs: 10_000 });
    queue.retryFailed();
    clock.advance(500);
    const due = drain(queue);
    expect(keysOf(due)).toEqual(['a', 'b']);
    queue.done('a', { type: 'failed' });
    clock.advance(400);
    expect(keysOf(drain(queue))).toEqual(['a']);
  });
});

describe('another client that reverts what a reconcile restores', () => {
  const child: Trigger = { reason: 'owned', kind: 'Deployment', name: 'x' };
  const again: QueueOutcome = { type: 'again', afterMs: 3_600_000, trigger: retry };

  it('delays changes of that child exponentially, but no change of the reconciled object', () => {
    const { clock, queue } = queueOf(5_000);
    const waits: number[] = [];
    queue.add('a', { trigger: child });
    for (let round = 0; round < 8; round++) {
      const startedMs = clock.nowMs();
      while (queue.tryTake() === undefined) clock.advance(100);
      waits.push(clock.nowMs() - startedMs);
      queue.looped('a', { objects: ['Deployment x'] });
      queue.done('a', again);
      queue.add('a', { trigger: child });
    }
    expect(waits).toEqual([0, 200, 400, 800, 1_600, 3_200, 5_000, 5_000]);
    queue.add('a', { trigger: event });
    expect(keysOf(drain(queue))).toEqual(['a']);
  });

  it('delays the event of any other object by at most 2 s, whichever children are in a loop', async () => {
    const rounds = fc.array(fc.tuple(fc.subarray(['x', 'y', 'z'], { minLength: 1 }), fc.nat(12_000)), { minLength: 1 });
    await fc.assert(
      fc.property(rounds, fc.constantFrom(['primary', 'x'], ['x', 'primary']), (history, [during, later]) => {
        const { clock, queue } = queueOf();
        queue.add('a', { trigger: event });
        drain(queue);
        for (const [names, pauseMs] of history) {
          clock.advance(pauseMs);
          queue.add('a', { trigger: { ...child, name: during } });
          queue.looped('a', { objects: names.map((name) => `Deployment ${name}`) });
          queue.done('a', again);
          queue.add('a', { trigger: { ...child, name: later } });
          clock.advance(2_000);
          expect(keysOf(drain(queue))).toEqual(['a']);
        }
      }),
    );
  });

  it.for(['x', 'y'])('backs off for the child %s when each reconcile restores two children', (name) => {
    const { clock, queue } = queueOf();
    queue.add('a', { trigger: event });
    drain(queue);
    for (let round = 0; round < 6; round++) {
      clock.advance(4_000);
      queue.looped('a', { objects: ['Deployment x', 'Deployment y'] });
    }
    queue.done('a', again);
    queue.add('a', { trigger: { ...child, name } });
    clock.advance(6_399);
    expect(drain(queue)).toEqual([]);
    clock.advance(1);
    expect(keysOf(drain(queue))).toEqual(['a']);
  });

  it('does not count a reconcile that another object has started during the delay as a round', () => {
    const { clock, queue } = queueOf();
    queue.add('a', { trigger: event });
    const delays: unknown[] = [];
    for (let second = 0; second < 8; second++) {
      delays.push(queue.looped('a', { objects: ['Deployment x'] })?.delayMs);
      clock.advance(1_000);
    }
    expect(delays.filter(Boolean)).toEqual([400, 800, 1_600, 3_200]);
  });

  it('delays the requeues that a handler returns just as long', () => {
    const { clock, queue } = queueOf(5_000);
    const waits: number[] = [];
    queue.add('a', { trigger: event });
    for (let round = 0; round < 5; round++) {
      const startedMs = clock.nowMs();
      while (queue.tryTake() === undefined) clock.advance(100);
      waits.push(clock.nowMs() - startedMs);
      queue.looped('a', { objects: ['Deployment x'] });
      queue.done('a', { ...again, afterMs: 100 });
    }
    expect(waits).toEqual([0, 100, 400, 800, 1_600]);
  });

  it('a key that waits for a change of its own object ignores other changes', () => {
    const { clock, queue } = queueOf();
    queue.add('a', { trigger: event });
    drain(queue);
    queue.add('a', { trigger: child });
    queue.done('a', { ...again, ignoresOthers: true });
    queue.add('a', { trigger: child });
    clock.advance(3_500_000);
    expect(drain(queue)).toEqual([]);
    queue.add('a', { trigger: event });
    expect(keysOf(drain(queue))).toEqual(['a']);
  });

  it('one edit of each of several objects is not a loop', () => {
    const { clock, queue } = queueOf();
    for (const name of ['x', 'y', 'z', 'u', 'v']) {
      queue.add('a', { trigger: { ...child, name } });
      expect(keysOf(drain(queue))).toEqual(['a']);
      expect(queue.looped('a', { objects: [`Deployment ${name}`] })).toBeUndefined();
      queue.done('a', again);
      clock.advance(200);
    }
  });

  it('is forgotten after a while', () => {
    const { clock, queue } = queueOf();
    for (let round = 0; round < 5; round++) {
      queue.add('a', { trigger: child });
      expect(keysOf(drain(queue))).toEqual(['a']);
      expect(queue.looped('a', { objects: ['Deployment x'] })).toBeUndefined();
      queue.done('a', again);
      clock.advance(11_000);
    }
  });
});

describe('one entry and one reconcile per key', () => {
  it('merges equal keys and keeps the distinct causes', () => {
    const { queue } = queueOf();
    queue.add('a', { trigger: event });
    queue.add('a', { trigger: { reason: 'owned', kind: 'Deployment', name: 'x' } });
    queue.add('a', { trigger: event });
    expect(drain(queue)).toEqual([
      { key: 'a', attempt: 1, waitedMs: 0, triggers: [event, { reason: 'owned', kind: 'Deployment', name: 'x' }] },
    ]);
  });

  it('forgets a key that is due, delayed or failing, and lets its reconcile continue', () => {
    const { queue } = queueOf();
    queue.add('due', { trigger: event });
    queue.add('later', { trigger: event, afterMs: 10 });
    queue.forget('due');
    queue.forget('later');
    queue.forget('unknown');
    expect([queue.size, drain(queue)]).toEqual([0, []]);
    queue.add('running', { trigger: event });
    queue.tryTake();
    queue.add('running', { trigger: event });
    queue.forget('running');
    queue.done('running', { type: 'settled' });
    expect([queue.size, drain(queue)]).toEqual([0, []]);
  });

  it('keeps a bounded number of causes', () => {
    const { queue } = queueOf();
    for (let i = 0; i < 1000; i++) queue.add('a', { trigger: { reason: 'owned', name: `child-${i}` } });
    expect(queue.tryTake()?.triggers).toHaveLength(maxTriggers);
  });

  it('holds a key back during its reconcile, and reconciles it once more afterwards', () => {
    const { queue } = queueOf();
    queue.add('a', { trigger: event });
    queue.tryTake();
    queue.add('a', { trigger: event });
    queue.add('a', { trigger: event });
    expect(drain(queue)).toEqual([]);
    queue.done('a', { type: 'settled' });
    expect(keysOf(drain(queue))).toEqual(['a']);
  });

  it('forgets a settled key', () => {
    const { queue } = queueOf();
    queue.add('a', { trigger: event });
    queue.tryTake();
    queue.done('a', { type: 'settled' });
    expect(queue.size).toBe(0);
  });

  it('ignores a second done of the same reconcile', () => {
    const { queue } = queueOf();
    queue.add('a', { trigger: event });
    queue.tryTake();
    queue.done('a', { type: 'settled' });
    queue.done('a', { type: 'again', afterMs: 0, trigger: retry });
    expect(queue.stats().running).toBe(0);
    expect(drain(queue)).toEqual([]);
  });
});

describe('order', () => {
  it('is first come, first served within a priority', () => {
    const { queue } = queueOf();
    for (const key of ['c', 'a', 'b']) queue.add(key, { trigger: event });
    expect(keysOf(drain(queue))).toEqual(['c', 'a', 'b']);
  });

  it('prefers events to the initial list', () => {
    const { queue } = queueOf();
    queue.add('listed', { trigger: { reason: 'initial' }, priority: -100 });
    queue.add('event', { trigger: event });
    expect(keysOf(drain(queue))).toEqual(['event', 'listed']);
  });

  it('raises the priority of a listed key when an event arrives for it', () => {
    const { queue } = queueOf();
    queue.add('listed', { trigger: { reason: 'initial' }, priority: -100 });
    queue.add('other', { trigger: event });
    queue.add('listed', { trigger: event });
    queue.add('late', { trigger: event });
    expect(keysOf(drain(queue))).toEqual(['other', 'listed', 'late']);
  });

  it.each<[string, QueueOutcome]>([
    ['timed requeues', { type: 'again', afterMs: 1_000, trigger: retry }],
    ['retries', { type: 'failed' }],
  ])('takes a change before 1,000 overdue %s', (_what, outcome) => {
    const { clock, queue } = queueOf();
    for (let i = 0; i < 1_000; i++) queue.add(`polls-${i}`, { trigger: event });
    for (const key of keysOf(drain(queue))) queue.done(key, outcome);
    clock.advance(60_000);
    queue.add('new', { trigger: { reason: 'created' } });
    queue.add('polls-999', { trigger: event });
    expect(keysOf(drain(queue)).slice(0, 3)).toEqual(['polls-999', 'new', 'polls-0']);
  });

  it('gives background work every fifth turn under a flood of changes', () => {
    const { clock, queue } = queueOf();
    queue.add('listed', { trigger: { reason: 'initial' }, priority: -100 });
    queue.add('timed', { trigger: retry, afterMs: 10 });
    clock.advance(10);
    for (let i = 0; i < 100; i++) queue.add(`flood-${i}`, { trigger: event });
    const keys = keysOf(drain(queue));
    expect([keys.indexOf('timed'), keys.indexOf('listed')]).toEqual([4, 9]);
  });

  it('takes a listed key before timed work that became due more than 5 s later', () => {
    const { clock, queue } = queueOf();
    queue.add('listed', { trigger: { reason: 'initial' }, priority: -100 });
    queue.add('timed', { trigger: retry, afterMs: 5_001 });
    clock.advance(5_001);
    expect(keysOf(drain(queue))).toEqual(['listed', 'timed']);
  });
});

describe('a requeue at a wall time', () => {
  const hourMs = 3_600_000;

  /** `scheduled` is due in an hour by the wall clock, `timed` in an hour by the monotonic one. */
  function scheduledQueue(): { clock: ManualClock; queue: WorkQueue; shiftWall: (ms: number) => void } {
    let shiftMs = 0;
    const clock = new (class extends ManualClock {
      override wallMs(): number {
        return super.wallMs() + shiftMs;
      }
    })();
    const queue = new WorkQueue({ clock, random: middle });
    for (const key of ['timed', 'scheduled']) queue.add(key, { trigger: event });
    drain(queue);
    const inAnHour = { type: 'again', afterMs: hourMs, trigger: retry } as const;
    queue.done('timed', inAnHour);
    queue.done('scheduled', { ...inAnHour, atMs: clock.wallMs() + hourMs });
    return { clock, queue, shiftWall: (ms) => (shiftMs += ms) };
  }

  it('wakes a worker within a second after a suspend, during which timers stood still', async () => {
    const { clock, queue, shiftWall } = scheduledQueue();
    const taken = queue.take({ signal: new AbortController().signal });
    shiftWall(2 * hourMs);
    clock.advance(1_000);
    expect([(await taken)?.key, drain(queue)]).toEqual(['scheduled', []]);
  });

  it('waits longer when the wall clock is set back', () => {
    const { clock, queue, shiftWall } = scheduledQueue();
    shiftWall(-60_000);
    clock.advance(hourMs + 59_999);
    expect(keysOf(drain(queue))).toEqual(['timed']);
    clock.advance(1);
    expect(keysOf(drain(queue))).toEqual(['scheduled']);
  });

  it('does not hold back a change when the wall clock is set back', () => {
    const { queue, shiftWall } = scheduledQueue();
    queue.add('scheduled', { trigger: event });
    shiftWall(-hourMs);
    expect(keysOf(drain(queue))).toEqual(['scheduled']);
  });
});

describe('time', () => {
  it('starts a delayed key when it is due, not before', async () => {
    const { clock, queue } = queueOf();
    queue.add('a', { trigger: retry, afterMs: 300_000 });
    const taken = queue.take({ signal: new AbortController().signal });
    clock.advance(299_999);
    expect(queue.stats()).toMatchObject({ delayed: 1, running: 0 });
    clock.advance(1);
    expect((await taken)?.key).toBe('a');
  });

  it('lets an event overtake a pending requeue, which it absorbs', () => {
    const { clock, queue } = queueOf();
    queue.add('a', { trigger: retry, afterMs: 300_000 });
    clock.advance(10);
    queue.add('a', { trigger: event });
    expect(drain(queue).map(({ key, triggers }) => ({ key, triggers }))).toEqual([{ key: 'a', triggers: [event] }]);
    queue.done('a', { type: 'settled' });
    clock.advance(600_000);
    expect(drain(queue)).toEqual([]);
  });

  it('hands due keys to waiting workers in order', async () => {
    const { queue } = queueOf();
    const { signal } = new AbortController();
    const both = Promise.all([queue.take({ signal }), queue.take({ signal })]);
    queue.add('a', { trigger: event });
    queue.add('b', { trigger: event });
    expect(keysOf((await both) as QueueItem[])).toEqual(['a', 'b']);
  });
});

describe('backoff', () => {
  function fail(queue: WorkQueue, key: string): void {
    queue.done(key, { type: 'failed' });
  }

  it('doubles from 200 ms up to the cap', () => {
    const { clock, queue } = queueOf(1000);
    queue.add('a', { trigger: event });
    const delays: number[] = [];
    for (let n = 0; n < 5; n++) {
      const startedAtMs = clock.nowMs();
      let item = queue.tryTake();
      while (item === undefined) {
        clock.advance(1);
        item = queue.tryTake();
      }
      delays.push(clock.nowMs() - startedAtMs);
      expect(item.attempt).toBe(n + 1);
      fail(queue, 'a');
    }
    expect(delays).toEqual([0, 200, 400, 800, 1000]);
  });

  it('is not escalated by events: one step per deadline', () => {
    const { clock, queue } = queueOf();
    queue.add('a', { trigger: event });
    for (let n = 0; n < 4; n++) {
      clock.advance(10_000);
      queue.tryTake();
      fail(queue, 'a');
    }
    // Four failures: the fifth reconcile is due in 1600 ms. A storm of events triggers one every 200 ms, which always
    // fails.
    const deadlineMs = clock.nowMs() + 1600;
    let runs = 0;
    for (; clock.nowMs() < deadlineMs; clock.advance(20)) {
      queue.add('a', { trigger: event });
      for (const item of drain(queue)) {
        expect(item.attempt).toBe(5);
        runs += 1;
        fail(queue, item.key);
      }
    }
    expect(runs).toBeGreaterThanOrEqual(6);
    expect(runs).toBeLessThanOrEqual(8);
    expect(drain(queue).map((item) => item.attempt)).toEqual([5]);
  });

  it('resets after a success', () => {
    const { clock, queue } = queueOf();
    queue.add('a', { trigger: event });
    queue.tryTake();
    fail(queue, 'a');
    clock.advance(200);
    expect(queue.tryTake()?.attempt).toBe(2);
    queue.done('a', { type: 'settled' });
    queue.add('a', { trigger: event });
    expect(queue.tryTake()?.attempt).toBe(1);
  });

  it('keeps the failure count when an error asks for its own delay', () => {
    const { clock, queue } = queueOf();
    queue.add('a', { trigger: event });
    queue.tryTake();
    fail(queue, 'a');
    clock.advance(200);
    queue.tryTake();
    queue.done('a', { type: 'again', afterMs: 1000, trigger: retry, keepFailures: true });
    clock.advance(1000);
    expect(queue.tryTake()?.attempt).toBe(2);
  });

  it('keeps the backoff when an event arrives during the failed reconcile', () => {
    const { clock, queue } = queueOf();
    queue.add('a', { trigger: event });
    queue.tryTake();
    queue.add('a', { trigger: event });
    fail(queue, 'a');
    expect(drain(queue)).toEqual([]);
    clock.advance(200);
    expect(keysOf(drain(queue))).toEqual(['a']);
  });

  it('spreads retries by ±20 %', () => {
    const clock = new ManualClock();
    const waits = [0, 0.999_999].map((value) => {
      const queue = new WorkQueue({ clock, random: { next: () => value } });
      queue.add('a', { trigger: event });
      queue.tryTake();
      queue.done('a', { type: 'failed' });
      const failedAtMs = clock.nowMs();
      while (queue.tryTake() === undefined) clock.advance(1);
      return clock.nowMs() - failedAtMs;
    });
    expect(waits).toEqual([160, 240]);
  });
});

describe('close', () => {
  it('rejects adds, drops queued keys and resolves waiters with undefined', async () => {
    const { queue } = queueOf();
    const waiting = queue.take({ signal: new AbortController().signal });
    queue.close();
    expect(await waiting).toBeUndefined();
    expect(queue.add('a', { trigger: event })).toBe(false);
    expect(await queue.take({ signal: new AbortController().signal })).toBeUndefined();
  });

  it('rejects a waiter with the reason of its signal', async () => {
    const { queue } = queueOf();
    const abort = new AbortController();
    const waiting = queue.take({ signal: abort.signal });
    abort.abort(new Error('leadership lost'));
    await expect(waiting).rejects.toThrow('leadership lost');
    queue.add('a', { trigger: event });
    expect(keysOf(drain(queue))).toEqual(['a']);
  });
});

type Step =
  | { readonly type: 'add'; readonly key: number; readonly afterMs: number }
  | { readonly type: 'take' }
  | { readonly type: 'done'; readonly pick: number; readonly outcome: QueueOutcome }
  | { readonly type: 'advance'; readonly ms: number };

/** Drives a queue and tracks which keys it still has to deliver. */
class Model {
  readonly running: Set<string> = new Set();
  /** Added since their last start. */
  readonly owed: Set<string> = new Set();
  readonly violations: string[] = [];
  readonly clock: ManualClock;
  readonly queue: WorkQueue;

  constructor() {
    ({ clock: this.clock, queue: this.queue } = queueOf());
  }

  apply(step: Step): void {
    switch (step.type) {
      case 'add':
        this.queue.add(`k${step.key}`, { trigger: event, afterMs: step.afterMs });
        this.owed.add(`k${step.key}`);
        return;
      case 'take':
        this.#take();
        return;
      case 'done':
        this.#done(step);
        return;
      case 'advance':
        this.clock.advance(step.ms);
        return;
    }
  }

  #take(): void {
    const item = this.queue.tryTake();
    if (item === undefined) return;
    if (this.running.has(item.key)) this.violations.push(`${item.key} runs twice`);
    this.running.add(item.key);
    this.owed.delete(item.key);
  }

  #done(step: Step & { type: 'done' }): void {
    const key = [...this.running][step.pick % Math.max(1, this.running.size)];
    if (key === undefined) return;
    this.running.delete(key);
    this.queue.done(key, step.outcome);
  }
}

describe('under random interleavings', () => {
  const outcomes: QueueOutcome[] = [
    { type: 'settled' },
    { type: 'failed' },
    { type: 'again', afterMs: 70, trigger: retry },
  ];
  const step: fc.Arbitrary<Step> = fc.oneof(
    fc.record({ type: fc.constant('add' as const), key: fc.nat(5), afterMs: fc.constantFrom(0, 0, 50, 5000) }),
    fc.record({ type: fc.constant('take' as const) }),
    fc.record({ type: fc.constant('done' as const), pick: fc.nat(5), outcome: fc.constantFrom(...outcomes) }),
    fc.record({ type: fc.constant('advance' as const), ms: fc.constantFrom(1, 100, 300, 10_000) }),
  );

  // Invariant `one-reconcile-per-key`.
  it('never reconciles one key concurrently, never loses an added key', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 80 }), (steps) => {
        const model = new Model();
        for (const one of steps) model.apply(one);
        for (const key of model.running) model.queue.done(key, { type: 'settled' });
        model.clock.advance(200_000);
        const left = keysOf(drain(model.queue));
        expect(model.violations).toEqual([]);
        expect(new Set(left).size).toBe(left.length);
        expect([...model.owed].filter((key) => !left.includes(key))).toEqual([]);
      }),
      { numRuns: 2000 },
    );
  });
});

describe('changes that arrive on standby', () => {
  it('start newest first, ahead of what was queued before and of what comes later', () => {
    const { clock, queue } = queueOf();
    queue.add('listed', { trigger: event, priority: -100 });
    for (const key of ['a', 'b', 'c', 'a']) {
      clock.advance(10);
      queue.add(key, { trigger: event, standby: 'changed' });
    }
    clock.advance(10);
    queue.add('later', { trigger: event });
    expect(keysOf(drain(queue))).toEqual(['a', 'c', 'b', 'later', 'listed']);
  });

  it('are background work once the leader has handled them', () => {
    const { clock, queue } = queueOf();
    queue.add('a', { trigger: event, standby: 'changed' });
    clock.advance(10);
    for (const key of ['b', 'c']) {
      queue.add(key, { trigger: event, standby: 'changed' });
      queue.add(key, { trigger: { reason: 'owned' }, standby: 'handled' });
    }
    clock.advance(999);
    queue.add('soon', { trigger: event });
    queue.add('c', { trigger: event });
    clock.advance(2);
    queue.add('late', { trigger: event });
    expect(keysOf(drain(queue))).toEqual(['a', 'c', 'soon', 'late', 'b']);
  });
});

describe('pacing', () => {
  const pacedQueue = (pacing: PacingOptions): { clock: ManualClock; queue: WorkQueue } => {
    const clock = new ManualClock();
    return { clock, queue: new WorkQueue({ clock, random: middle, pacing }) };
  };

  /** When the reconciles of `a` begin over `seconds`; every 100 ms, `change` returns whether something changes. */
  function startsOf({ clock, queue }: ReturnType<typeof pacedQueue>, seconds: number, change: (ms: number) => boolean) {
    const starts: number[] = [];
    for (const beganMs = clock.nowMs(); clock.nowMs() < beganMs + seconds * 1_000; clock.advance(100)) {
      const ms = clock.nowMs() - beganMs;
      for (const trigger of [event].filter(() => change(ms))) queue.add('a', { trigger });
      for (const { key } of drain(queue)) {
        starts.push(ms);
        queue.done(key, { type: 'settled' });
      }
    }
    return starts;
  }

  it('a rate limit bounds the reconciles of a key per interval, whatever triggers them', () => {
    const paced = pacedQueue({ rateLimit: { runs: 2, perMs: 3_000 } });
    expect(startsOf(paced, 7, () => true)).toEqual([0, 100, 3_000, 3_100, 6_000, 6_100]);
    paced.queue.add('b', { trigger: event });
    expect(keysOf(drain(paced.queue))).toEqual(['b']);
  });

  it('a rate limit counts retries', () => {
    const { clock, queue } = pacedQueue({ rateLimit: { runs: 1, perMs: 3_000 } });
    queue.add('a', { trigger: event });
    drain(queue);
    queue.done('a', { type: 'failed' });
    clock.advance(2_999);
    expect(drain(queue)).toEqual([]);
    clock.advance(1);
    expect(drain(queue)).toMatchObject([{ attempt: 2, waitedMs: 0 }]);
  });

  it('a debounced key is reconciled once its changes have paused, or after the maximum wait, with all their causes', () => {
    const debounce = { quietMs: 500, maxWaitMs: 2_000 };
    expect(startsOf(pacedQueue({ debounce }), 5, (ms) => ms < 400)).toEqual([800]);
    expect(startsOf(pacedQueue({ debounce }), 5, () => true)).toEqual([2_000, 4_100]);
    const { clock, queue } = pacedQueue({ debounce });
    const causes: Trigger[] = ['x', 'y'].map((name) => ({ reason: 'owned', name }));
    for (const trigger of causes) queue.add('a', { trigger });
    queue.add('listed', { trigger: { reason: 'initial' } });
    expect(keysOf(drain(queue))).toEqual(['listed']);
    clock.advance(500);
    expect(drain(queue)).toMatchObject([{ key: 'a', triggers: causes }]);
  });
});
