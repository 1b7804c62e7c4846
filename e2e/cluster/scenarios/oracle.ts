/** The other scenarios rely on the oracle, so it must be seen to fail. */
import assert from 'node:assert/strict';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

export const scenarios: readonly Scenario[] = [
  {
    name: 'oracle-sees-two-writers',
    async run(install) {
      await install.apply({ K8SOP_LEASE: '' }); // without leader election
      await install.kubectl('scale', 'deployment', install.name, '--replicas=2');
      await install.settled(2);
      await using traffic = await Traffic.start(install, ['v1']);
      await assert.rejects(traffic.verify(), /two writers/);
    },
  },
];
