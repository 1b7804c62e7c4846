import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sameJson } from './same-json.ts';

interface Pair {
  readonly a: unknown;
  readonly b: unknown;
  readonly same: boolean;
}

describe('sameJson', () => {
  it.each<Pair>([
    { a: { x: 1, y: [1, { z: null }] }, b: { y: [1, { z: null }], x: 1 }, same: true },
    { a: { x: undefined }, b: {}, same: true },
    { a: {}, b: { x: undefined }, same: true },
    { a: { x: null }, b: {}, same: false },
    { a: [1, 2], b: [2, 1], same: false },
    { a: [], b: {}, same: false },
    { a: { constructor: 'x' }, b: {}, same: false },
    { a: {}, b: { toString: 'x' }, same: false },
    { a: '1', b: 1, same: false },
  ])('$a and $b: $same', ({ a, b, same }) => {
    expect(sameJson(a, b)).toBe(same);
  });

  it('agrees with the standard library, and treats copies as equal', async () => {
    const json = fc.jsonValue({ maxDepth: 3 });
    await fc.assert(
      fc.property(json, json, (a, b) => {
        const left = JSON.parse(JSON.stringify(a)) as never;
        const right = JSON.parse(JSON.stringify(b)) as never;
        expect(sameJson(left, right)).toBe(isDeepStrictEqual(left, right));
        expect(sameJson(left, JSON.parse(JSON.stringify(left)) as never)).toBe(true);
      }),
    );
  });
});
