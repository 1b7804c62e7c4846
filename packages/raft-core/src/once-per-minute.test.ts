import { expect, it } from 'vitest';
import { OncePerMinute } from './once-per-minute.ts';
import { ManualClock } from './testing/manual-clock.ts';

function reportedOf(limiter: OncePerMinute, keys: readonly string[]): readonly string[] {
  const reported: string[] = [];
  for (const key of keys) limiter.run(key, () => reported.push(key));
  return reported;
}

it('reports each key at most once a minute', () => {
  const clock = new ManualClock();
  const limiter = new OncePerMinute(clock);
  expect(reportedOf(limiter, ['a', 'b', 'a'])).toEqual(['a', 'b']);
  clock.advance(59_999);
  expect(reportedOf(limiter, ['a'])).toEqual([]);
  clock.advance(1);
  expect(reportedOf(limiter, ['a'])).toEqual(['a']);
  expect(limiter.recentCount).toBe(1);
});

it('evicts the oldest of too many keys', () => {
  const limiter = new OncePerMinute(new ManualClock());
  const keys = Array.from({ length: 257 }, (_, key) => `${key}`);
  expect(reportedOf(limiter, [...keys, '256', '0'])).toEqual([...keys, '0']);
});
