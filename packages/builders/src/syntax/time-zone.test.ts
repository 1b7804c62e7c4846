import { describe, expect, it } from 'vitest';
import { isTimeZone } from './time-zone.ts';

describe('time zones', () => {
  it('accepts every canonical name', () => {
    expect(Intl.supportedValuesOf('timeZone').filter((name) => !isTimeZone(name))).toEqual([]);
  });

  it.each(['UTC', 'CET', 'EST5EDT', 'Etc/GMT+2', 'Asia/Kolkata', 'US/Eastern', 'Australia/ACT', 'GB-Eire', 'Japan'])(
    'accepts the alias %s',
    (name) => expect(isTimeZone(name)).toBe(true),
  );

  it.each([
    'europe/berlin',
    'Europe/berlin',
    'Asia/kolkata',
    'US/EASTERN',
    'Us/Eastern',
    'Utc',
    'Cet',
    'Pst',
    'PST',
    'IST',
    'ACT',
    'SystemV/EST5',
    '+01:00',
    'Local',
    'Mars/Olympus',
    '',
  ])('rejects "%s"', (name) => expect(isTimeZone(name)).toBe(false));
});
