/** A short batch of `npm run lab -- sim values`, on the embedded API server. */
import { expect, it } from 'vitest';
import { openValuesModel } from './values-model.ts';

// Invariant `accepted-builds`.
it('builds each changed object that the API server accepts, apart from the listed exceptions', async () => {
  await using model = await openValuesModel();
  const violations = [];
  for (let seed = 1; seed <= 600; seed++) violations.push({ seed, ...(await model.run(model.generate(seed))) });
  expect(violations.filter(({ invariant }) => invariant !== undefined)).toEqual([]);
  expect(model.summary().outcomes['rejected by both']).toBeGreaterThan(100);
  expect(model.summary().outcomes['built']).toBeGreaterThan(100);
}, 60_000);
