/** Invariant `accepted-builds`: a short batch of `npm run lab -- sim values`, on the embedded API server. */
import { expect, it } from 'vitest';
import { drawChange, everyCall } from './changes.ts';
import { openValuesModel } from './values-model.ts';

it.each([
  ['each typed call with each value', everyCall()],
  ['the changes of the first 600 seeds', Array.from({ length: 600 }, (_, index) => drawChange(index + 1))],
])('builds what the API server accepts, apart from the exceptions, for %s', { timeout: 60_000 }, async (_, changes) => {
  await using model = await openValuesModel();
  const violations = [];
  for (const change of changes) violations.push(await model.run(change));
  expect(violations.filter(Boolean)).toEqual([]);
  expect(model.summary().outcomes['rejected by both']).toBeGreaterThan(100);
  expect(model.summary().outcomes['built']).toBeGreaterThan(100);
});
