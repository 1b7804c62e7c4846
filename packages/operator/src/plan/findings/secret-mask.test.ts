import { expect, it } from 'vitest';
import { SecretMask } from './secret-mask.ts';

function maskOf(...values: string[]): SecretMask {
  const mask = new SecretMask();
  for (const value of values) mask.addValue(Buffer.from(value).toString('base64'));
  return mask;
}

const password = 'p@ss "word"/0123456789';
const key = '-----BEGIN KEY-----\nMIIEvQIBADANBgkqhkiG9w0B\n-----END KEY-----\n';

it.each([
  ['plain', password, `a${password}b`, 'a***b'],
  ['in base64', password, `key: ${btoa(password)}`, 'key: ***'],
  ['in a URL', password, `db://u:${encodeURIComponent(password)}@h`, 'db://u:***@h'],
  ['in JSON', password, JSON.stringify({ password }), '{"password":"***"}'],
  ['without its final newline', 'hunter2-hunter2\n', 'is hunter2-hunter2.', 'is ***.'],
  ['line by line', key, '  MIIEvQIBADANBgkqhkiG9w0B', '  ***'],
  ['that is short, as a word', 'admin', 'admin:x administrator', '***:x administrator'],
  ['that is tiny, as a whole string', 'on', 'on', '***'],
  ['that is tiny, but not within a sentence', 'on', 'fails on start', 'fails on start'],
])('masks a value %s', (_, secret, text, masked) => {
  expect(maskOf(secret).text(text)).toBe(masked);
});

it.each(['', 'u', 'u:', 'user:'])(
  'masks a value inside the base64 of a longer string that starts with %j',
  (prefix) => {
    const masked = maskOf(password).text(btoa(`${prefix}${password}@host`));
    const readable = masked.split('***').map(atob).join('…');
    expect(readable).toMatch(new RegExp(`^${prefix}.{0,2}….{0,2}@host$`));
  },
);

it('masks values that overlap as one', () => {
  expect(maskOf('abcdefgh', 'efghijkl').text('<abcdefghijkl>')).toBe('<***>');
});

it('masks keys and numbers of JSON only for long values', () => {
  const json = { name: 'name', port: 5432, pin: 12_345_678, 'x-12345678': [null, true] };
  expect(maskOf('name', '5432', '12345678').json(json)).toEqual({
    name: '***',
    port: 5432,
    pin: '***',
    'x-***': [null, true],
  });
});
