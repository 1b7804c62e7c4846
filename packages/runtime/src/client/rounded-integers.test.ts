import { describe, expect, it } from 'vitest';
import { parseJson } from './response-body.ts';
import { assertNotRounded } from './rounded-integers.ts';

describe('a write after the client has read an integer above 2^53', () => {
  const { id } = parseJson<{ id: number }>('{"id":7234567890123456789,"exact":1700000000123000000}');

  it.each([
    [{ spec: { accounts: [1, id] } }, 'spec.accounts[1]'],
    [{ data: { ACCOUNT: `id=${id}` } }, 'data.ACCOUNT'],
  ])('is rejected if it has the rounded digits: %j', (body, field) => {
    expect(() => assertNotRounded(JSON.stringify(body))).toThrow(`${field} would be written rounded`);
  });

  it('fails without the digits, which may belong to another object', () => {
    expect(() => assertNotRounded(JSON.stringify({ id }))).toThrow(/^(?!.*\d{3})/);
  });

  it.each([[1_700_000_000_123_000_000], [2 ** 60], ['7234567890123456789']])('passes with %s', (value) => {
    expect(() => assertNotRounded(JSON.stringify({ value }))).not.toThrow();
  });
});

describe('a write after the client has read JSON inside a string', () => {
  parseJson(
    '{"note":"{\\"balance\\":1000000000000000001,\\"all\\":[2000000000000000001]}\\\\","id":3000000000000000001}',
  );

  it.each(['1000000000000000000', '2000000000000000000'])(
    'passes with %s, because a string is not rounded',
    (value) => {
      expect(() => assertNotRounded(JSON.stringify({ value }))).not.toThrow();
    },
  );

  it('is rejected for an integer that follows the string', () => {
    expect(() => assertNotRounded('{"value":3000000000000000000}')).toThrow('value would be written rounded');
  });
});
