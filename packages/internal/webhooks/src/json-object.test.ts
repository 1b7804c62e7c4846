import * as fc from 'fast-check';
import { stringify } from 'safe-stable-stringify';
import { expect, it } from 'vitest';
import { copyOf } from './json-object.ts';

it('copyOf gives the same JSON as a round trip through JSON, whatever a conversion returns', async () => {
  const key = fc.constantFrom('a', 'b', '__proto__', 'constructor', 'toJSON');
  const value = fc.anything({
    key,
    withBoxedValues: true,
    withDate: true,
    withMap: true,
    withNullPrototype: true,
    withSparseArray: true,
    withTypedArray: true,
  });
  await fc.assert(
    fc.property(fc.dictionary(key, value), (object) => {
      fc.pre(!/Big(Uint|Int)64Array/.test(fc.stringify(object))); // JSON has no such numbers
      expect(stringify(copyOf(object))).toBe(stringify(JSON.parse(JSON.stringify(object))));
    }),
  );
});

it('copyOf returns plain JSON that shares nothing with its argument', () => {
  const item = { at: new Date(0), missing: undefined, ratio: Number.NaN };
  const copy = copyOf({ items: [item, undefined] });
  item.ratio = 1;
  expect(copy).toStrictEqual({ items: [{ at: '1970-01-01T00:00:00.000Z', ratio: null }, null] });
});
