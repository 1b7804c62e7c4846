/** A short batch of `npm run lab -- sim admission --real`. Its control plane has no controllers, whose writes would call the rules too. */
import { expect, it } from 'vitest';
import { openAdmissionModel } from './admission-model.ts';
import { ControlPlane } from '../../harness/control-plane.ts';
import { isKubernetesBefore } from '../../harness/kubernetes-version.ts';

it.skipIf(isKubernetesBefore('1.30'))(
  'keeps the guarantees of admission rules on kube-apiserver, with the results of the embedded API server',
  async () => {
    await using plane = await ControlPlane.start(AbortSignal.timeout(170_000), { controllers: false });
    await using model = await openAdmissionModel({ real: plane.access, resizes: !isKubernetesBefore('1.33') });
    for (let seed = 1; seed <= 5; seed += 1) {
      const repeat = `npm run lab -- sim admission --real --runs 1 --seed ${seed}`;
      expect({ repeat, ...(await model.run(model.generate(seed))) }).toEqual({ repeat });
    }
  },
  300_000,
);
