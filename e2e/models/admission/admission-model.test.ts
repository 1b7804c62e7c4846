/** A short batch of `npm run lab -- sim admission`. `e2e/models/admission/admission-model.e2e.test.ts` has a real API server. */
import { expect, it } from 'vitest';
import { openAdmissionModel } from './admission-model.ts';

// Invariant `enforced-rule`.
it('keeps the guarantees of admission rules in seeded histories that draw every option', async () => {
  await using model = await openAdmissionModel();
  for (let seed = 1; seed <= 30; seed += 1) {
    const repeat = `npm run lab -- sim admission --runs 1 --seed ${seed}`;
    expect({ repeat, ...(await model.run(model.generate(seed))) }).toEqual({ repeat });
  }
  expect(model.summary().events['request']).toBeGreaterThan(300);
  expect(model.summary().problem).toBeUndefined();
}, 120_000);
