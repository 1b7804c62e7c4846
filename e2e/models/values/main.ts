/**
 * Changes single values of valid objects, and checks that a builder rejects only what the API server rejects.
 *
 *     npm run lab -- sim values [--runs 20000] [--seed 1] [--real]
 *
 * `--real` asks a real control plane, and compares the embedded API server with it.
 */
import { ControlPlane } from '../../harness/control-plane.ts';
import { runSeeds } from '../run-seeds.ts';
import { openValuesModel } from './values-model.ts';

await runSeeds('values', { real: false, runs: 20_000, jobs: 2, shrink: 20 }, async ({ real }, signal) => {
  const plane = real ? await ControlPlane.start(signal, { controllers: false, allFeatures: true }) : undefined;
  const model = await openValuesModel(plane?.access);
  return {
    ...model,
    async [Symbol.asyncDispose]() {
      await model[Symbol.asyncDispose]();
      await plane?.[Symbol.asyncDispose]();
    },
  };
});
