import { describe, expect, it } from 'vitest';
import { nextTime } from './next-time.ts';

const next = (schedule: string, after: string, timeZone = 'UTC'): string | undefined => {
  const ms = nextTime(schedule, Date.parse(after), timeZone);
  return ms === undefined ? undefined : new Date(ms).toISOString().replace(':00.000Z', 'Z');
};

describe('the next time of a schedule', () => {
  it.each([
    ['* * * * *', '2024-01-01T00:00:59Z', '2024-01-01T00:01Z'],
    ['*/15 9-17 * * mon-fri', '2024-01-05T17:45:00Z', '2024-01-08T09:00Z'],
    ['0 0 29 feb *', '2024-03-01T00:00:00Z', '2028-02-29T00:00Z'],
    ['5/20 * * * *', '2024-01-01T00:25:00Z', '2024-01-01T00:45Z'],
    ['0 12 1 * 0', '2024-01-01T12:00:00Z', '2024-01-07T12:00Z'], // the first of the month, or any Sunday
    ['@monthly', '2024-01-01T00:00:00Z', '2024-02-01T00:00Z'],
    ['@every 1h30m', '2024-01-01T00:00:00Z', '2024-01-01T01:30Z'],
  ])('%s after %s is %s', (schedule, after, expected) => {
    expect(next(schedule, after)).toBe(expected);
  });

  it('is undefined for a day that does not exist', () => {
    expect(next('0 0 30 2 *', '2024-01-01T00:00:00Z')).toBeUndefined();
  });

  it('uses its time zone, also across daylight saving changes', () => {
    expect(next('0 9 * * *', '2024-03-30T12:00:00Z', 'Europe/Berlin')).toBe('2024-03-31T07:00Z');
    expect(next('0 9 * * *', '2024-03-29T12:00:00Z', 'Europe/Berlin')).toBe('2024-03-30T08:00Z');
    expect(next('30 2 * * *', '2024-03-30T12:00:00Z', 'Europe/Berlin')).toBe('2024-04-01T00:30Z'); // 31 March has no 2:30
  });
});
