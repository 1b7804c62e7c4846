import { redactError } from '@k8sop/runtime';
import { seededRandom } from '@k8sop/runtime/internal';
import { expect, it, vi } from 'vitest';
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
  ['as the password of a URL', 'Xk29+made/up+Qz71=', 'db://u:Xk29+made%2Fup+Qz71%3D@h', 'db://u:***@h'],
  ['in a form', 'pass word/01', 'a=pass+word%2f01&b', 'a=***&b'],
  ['with a percent sign that URL leaves', '100%41 sure', 'db://u:100%41%20sure@h', 'db://u:***@h'],
  ['in the JSON of Go and PHP', 'a<b>/é-0123', '"a\\u003cb\\u003e\\/\\u00e9-0123"', '"***"'],
  ['after a backslash', 'name@0123456', 'DOMAIN\\name%400123456', 'DOMAIN\\***'],
  ['that is tiny and encoded', 'a/b', 'a%2Fb', '***'],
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

const random = seededRandom(1);
const some = (text: string, escape: (character: string) => string, must: RegExp): string =>
  text.replaceAll(/./gsu, (character) => (must.test(character) || random.next() < 0.4 ? escape(character) : character));
const percent = (text: string): string =>
  some(text, (one) => Buffer.from(one).toString('hex').replaceAll(/../g, '%$&'), /%/);
const json = (text: string): string =>
  some(text, (one) => one.replaceAll(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`), /\\/);
const encode = (text: string): string => (random.next() < 0.5 ? percent : json)(text);

it('masks a value whichever of its characters are escaped, in up to three encodings', () => {
  const secret = 'p%41 \\n"é€😀/+\n=x';
  const mask = maskOf(secret);
  const encoded = Array.from({ length: 300 }, (_, n) =>
    Array.from({ length: 1 + (n % 3) }).reduce<string>(encode, secret),
  );
  expect(encoded.filter((text) => mask.text(`%20<${text}>%20`) !== '%20<***>%20')).toEqual([]);
});

it('does not compare a text with each value that begins like it', () => {
  const mask = maskOf(...Array.from({ length: 1_000 }, (_, n) => `postgres://app:${10_000 + n}@db`));
  const comparisons = [vi.spyOn(String.prototype, 'startsWith'), vi.spyOn(Set.prototype, 'has')];
  const masked = mask.text('postgres://app:10999@db postgres://app@db/shop?ssl');
  const count = comparisons.reduce((sum, { mock }) => sum + mock.calls.length, 0);
  vi.restoreAllMocks();
  expect(masked).toBe('*** postgres://app@db/shop?ssl');
  expect(count).toBeLessThan(100);
});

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

it('masks the rest of a URL whose password an error has lost', () => {
  const mask = new SecretMask();
  mask.addValue(btoa('postgres://app:hunter2@db/shop'));
  expect(mask.text('cannot reach postgres://app:***@db/shop')).toBe('cannot reach ***');
});

it.each([
  ['/login?password=', 'x7&Kq92mfLw', '&page=2'],
  ['Server=db;Password=', 'x7 Kq92mfLw', ''],
  ['Server=db;Password=', "x7'Kq92mfLw", ';Database=shop'],
  ['postgres://app:', 'x7@a.b/Kq92mfLw', '@db/shop'],
])('masks what the redaction of an error leaves of a value after %s', (before, value, after) => {
  const mask = new SecretMask();
  mask.addValue(btoa(value));
  expect(mask.text(redactError(new Error(before + value + after)).message)).toBe(`${before}***${after}`);
});
