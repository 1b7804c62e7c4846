import { describe, expect, it } from 'vitest';
import { hasFormat } from './string-formats.ts';

describe.each([
  { format: 'email', valid: ['a@b.c', 'Sales <a@b.c>', '"a b"@c.de'], invalid: ['a..b@c.de', '.a@b.c', 'a,b@c.de'] },
  { format: 'ipv4', valid: ['01.2.3.4', '::ffff:1.2.3.4'], invalid: ['1.2.3', '::1'] },
  { format: 'ipv6', valid: ['::1'], invalid: ['fe80::1%eth0', '1.2.3.4'] },
  {
    format: 'mac',
    valid: ['00:11:22:33:44:55', '0011.2233.4455'],
    invalid: ['00:11-22:33:44:55', '00:11:22:33:44:55:66'],
  },
  { format: 'duration', valid: ['.5s', '1 h 30 m', '3 days'], invalid: ['1 month', '5'] },
  { format: 'date-time', valid: ['2030-01-31t12:00:00z'], invalid: ['2030-02-30T12:00:00Z', '2030-01-31T24:00:00Z'] },
])('the format $format', ({ format, valid, invalid }) => {
  it.each(valid)('accepts %s', (text) => expect(hasFormat(text, format)).toBe(true));
  it.each(invalid)('rejects %s', (text) => expect(hasFormat(text, format)).toBe(false));
});
