import { describe, expect, it } from 'vitest';
import { ApiSilence } from './api-silence.ts';

/**
 * The seconds at which leadership is transferred, with a request every 5 s that gets a response only at the given
 * seconds.
 */
function transfers(
  respondedAt: readonly number[],
  untilS: number,
  canOthersWork = (_second: number): boolean => true,
): readonly number[] {
  const silence = new ApiSilence(0);
  const found: number[] = [];
  for (let second = 5; second <= untilS; second += 5) {
    if (respondedAt.includes(second)) silence.end(second * 1_000);
    else if (silence.shouldTransfer(second * 1_000, { canOthersWork: canOthersWork(second) })) found.push(second);
  }
  return found;
}

describe('a leader that gets no response from the API server', () => {
  it.each([
    {
      why: 'transfers leadership after ten seconds, then half as often each time',
      respondedAt: [],
      transferredAt: [10, 30, 70, 150],
    },
    {
      why: 'keeps it through a short outage',
      respondedAt: [10, 20, 30, 40, 50, 60, 70, 80, 90, 100, 110, 120, 130, 140, 150],
      transferredAt: [],
    },
    { why: 'resets its backoff after a response', respondedAt: [40], transferredAt: [10, 30, 50, 70, 110] },
  ])('$why', ({ respondedAt, transferredAt }) => {
    expect(transfers(respondedAt, 150)).toEqual(transferredAt);
  });

  it.each([
    { why: 'keeps leadership while no replica reaches it', workingAt: [], transferredAt: [] },
    {
      why: 'keeps it when the others notice the outage later, or its end sooner',
      workingAt: [5, 100],
      transferredAt: [],
    },
    { why: 'transfers it once another replica has recovered', workingAt: [100, 105], transferredAt: [105] },
  ])('$why', ({ workingAt, transferredAt }) => {
    expect(transfers([], 150, (second) => new Set<number>(workingAt).has(second))).toEqual(transferredAt);
  });
});
