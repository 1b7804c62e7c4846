import { type Clock, sleep } from '@k8sop/runtime';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import { expect, it } from 'vitest';
import { withinLimit } from './within-limit.ts';

/** A timer that becomes due during a block runs only at its end. */
function blockedUntil(endMs: number, clock: ManualClock): Clock {
  return {
    nowMs: () => clock.nowMs(),
    wallMs: () => clock.wallMs(),
    setTimer: (delayMs, callback) => clock.setTimer(Math.max(delayMs, endMs - clock.nowMs()), callback),
  };
}

function respondAfter(delayMs: number, clock: Clock, limitClock: Clock = clock): Promise<string> {
  return withinLimit({ clock: limitClock, limitMs: 3_333 }, (signal) => sleep(clock, delayMs, { signal })).then(
    () => 'responded',
    (error: Error) => `${error.message}, at ${clock.nowMs()}`,
  );
}

it('aborts a request at its limit', async () => {
  const clock = new ManualClock();
  const results = Promise.all([respondAfter(3_332, clock), respondAfter(3_334, clock)]);
  await clock.advanceAsync(4_000);
  expect(await results).toEqual(['responded', 'the API server did not respond within 3333 ms, at 3333']);
  expect(clock.pendingCount).toBe(0);
});

it.each([3_300, 20_000])('does not blame the API server for a block of the event loop of %i ms', async (blockMs) => {
  const clock = new ManualClock();
  const result = respondAfter(blockMs + 100, clock, blockedUntil(blockMs, clock));
  await clock.advanceAsync(30_000);
  expect(await result).toBe('responded');
});

it('still aborts a request that hangs after a block', async () => {
  const clock = new ManualClock();
  const result = respondAfter(60_000, clock, blockedUntil(20_000, clock));
  await clock.advanceAsync(23_333);
  expect(await result).toContain('did not respond');
});

it('aborts a hung request soon after its limit although the event loop runs only once a second', async () => {
  const clock = new ManualClock();
  const busy: Clock = {
    ...blockedUntil(0, clock),
    setTimer: (delayMs, callback) => clock.setTimer(Math.ceil(delayMs / 1_000) * 1_000, callback),
  };
  const result = respondAfter(60_000, clock, busy);
  await clock.advanceAsync(60_000);
  expect(await result).toBe('the API server did not respond within 3333 ms, at 4000');
});
