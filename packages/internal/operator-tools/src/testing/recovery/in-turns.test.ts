import { expect, it } from 'vitest';
import { inTurns } from './in-turns.ts';

const items = ['a1', 'a2', 'a3', 'a4', 'b1', 'b2', 'c1'];
const groupOf = (item: string): string => item.charAt(0);

it.each([1, 2, 3])('has each group once before it has any twice, with the seed %i', (seed) => {
  const order = inTurns(items, groupOf, seed);
  expect(order.slice(0, 3).map(groupOf).toSorted()).toEqual(['a', 'b', 'c']);
  expect(order.toSorted()).toEqual(items);
});

it('has an order that depends only on the seed', () => {
  expect(inTurns(items, groupOf, 1)).toEqual(inTurns(items, groupOf, 1));
  expect(inTurns(items, groupOf, 1)).not.toEqual(inTurns(items, groupOf, 2));
});
