import { describe, expect, it } from 'vitest';
import { parseJson } from './response-body.ts';
import { assertNotRounded } from './rounded-integers.ts';

describe('a write after the client has read an integer above 2^53', () => {
  const { id } = parseJson<{ id: number }>('{"id":7234567890123456789,"exact":1700000000123000000}');

  it.each([
    [{ spec: { accounts: [1, id] } }, 'spec.accounts[1]'],
    [{ data: { ACCOUNT: `id=${id}` } }, 'data.ACCOUNT'],
  ])('is rejected if it has the rounded digits: %j', (body, field) => {
    expect(() => assertNotRounded(JSON.stringify(body))).toThrow(
      `${field} would be written rounded: the cluster has 7234567890123456789`,
    );
  });

  it.each([[1_700_000_000_123_000_000], [2 ** 60], ['7234567890123456789']])('passes with %s', (value) => {
    expect(() => assertNotRounded(JSON.stringify({ value }))).not.toThrow();
  });
});
