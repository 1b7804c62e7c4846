import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { HeldBytes, isLarge, snapshotOf } from './large-values.ts';

const large = { text: 'x'.repeat(600_000) };

it('holds four values and 2 MB of large values, and every small value after them', () => {
  const held = new HeldBytes();
  const values = [...Array.from({ length: 9 }, () => large), { text: 'x' }];
  expect(values.map((value) => held.tryAdd(value))).toEqual([...Array(7).fill(true), false, false, true]);
});

it('ends the walk of a circular value', () => {
  const circular: Record<string, unknown> = {};
  circular['parents'] = [circular, circular];
  expect(isLarge(circular)).toBe(true);
  expect(() => snapshotOf(circular)).toThrow(/circular/);
});

it('copies a large value as a JSON round trip does', async () => {
  const pad = 'x'.repeat(20_000);
  await fc.assert(
    fc.property(fc.anything({ withDate: true, withBoxedValues: true }), (part) => {
      const value = { pad, part, builder: { toJSON: () => part } };
      expect(snapshotOf(value)).toEqual(JSON.parse(JSON.stringify(value)));
    }),
  );
});
