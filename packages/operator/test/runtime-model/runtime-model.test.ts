/** A short batch of the runtime's model test. `npm run sim -- runtime --seed N --runs 1` shrinks and prints a failing history. */
import { expect, it } from 'vitest';
import { generateHistory } from './history.ts';
import { runHistory } from './run-history.ts';

/** Each seed found a fault in an earlier release. */
const seeds = [1, 4, 12, 13, 14, 16, 17, 19, 20, 89, 145, 210, 287];

it.each(seeds)('keeps ownership, finalizers, children and conditions right in the history of seed %i', async (seed) => {
  expect(await runHistory(generateHistory(seed))).toEqual([]);
});
