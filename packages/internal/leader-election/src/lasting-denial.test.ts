import { StatusError } from '@k8sop/runtime';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import { expect, it } from 'vitest';
import { retryWhileForbidden } from './lasting-denial.ts';

/** The outcome of a request that fails with `code` for `forMs`. */
async function outcomeOf(code: number, forMs: number): Promise<unknown> {
  const clock = new ManualClock();
  const untilMs = clock.nowMs() + forMs;
  const request = async (): Promise<string> => {
    if (clock.nowMs() < untilMs) throw new StatusError('no', { code, reason: '' });
    return 'ok';
  };
  const { signal } = new AbortController();
  const outcome = retryWhileForbidden({ clock, signal }, request).catch((error: StatusError) => error.code);
  await clock.advanceAsync(10_000);
  return await outcome;
}

it.each([
  { code: 403, forMs: 10_000, outcome: 'ok' },
  { code: 403, forMs: 10_001, outcome: 403 },
  { code: 500, forMs: 1, outcome: 500 },
])('a request that gets $code for $forMs ms ends with $outcome', async ({ code, forMs, outcome }) => {
  expect(await outcomeOf(code, forMs)).toBe(outcome);
});
