/**
 * Runs seeded histories of admission rules, their releases and requests, and compares each request with a reference.
 *
 *     npm run sim -- admission [--runs 200] [--seed 1] [--real] [--released DIR]
 *
 * `--real` also runs each history on a real control plane, and compares the two API servers. `--released` names an installed checkout of
 * k8sop 0.3.0 or 0.4.0, whose code then runs in the pods of upgrades and rollbacks.
 */
import { openAdmissionModel } from './admission-model.ts';
import { releasedBuild } from './builds.ts';
import { ControlPlane } from '../../harness/control-plane.ts';
import { isKubernetesBefore } from '../../harness/kubernetes-version.ts';
import { runSeeds } from '../run-seeds.ts';

await runSeeds('admission', { real: false, released: '', jobs: 2 }, async ({ real, released }, signal) => {
  const plane = real ? await ControlPlane.start(signal, { controllers: false }) : undefined;
  const model = await openAdmissionModel({
    real: plane?.access,
    resizes: !isKubernetesBefore('1.33'),
    released: released === '' ? undefined : await releasedBuild(released),
  });
  return {
    ...model,
    async [Symbol.asyncDispose]() {
      await plane?.[Symbol.asyncDispose]();
      await model[Symbol.asyncDispose]();
    },
  };
});
