/** The manual's procedures that need real pods, with the commands of their pages. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { procedure } from '../../harness/procedure.ts';
import { prepareDatabase, prepareWithOwnSecret } from '../database.ts';
import type { Install } from '../install.ts';
import { createPeerCertificate, createPeerSecret, deployRaft, replaceDisk, votersRecorded } from '../raft.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

const operating = (excerpt: string): string => procedure('how-to/run-raft.md', excerpt);

/** The distinct values of a field of the claims. */
async function ofClaims(install: Install, field: string): Promise<string[]> {
  const values = await install.kubectl('get', 'pvc', `--output=jsonpath={.items[*].spec.${field}}`);
  return [...new Set(values.split(' '))];
}

async function containers(install: Install): Promise<unknown[]> {
  return (await install.pods()).map(({ status }) => status.containerStatuses?.[0]?.containerID);
}

function trustedCas(install: Install, ordinal: number): Promise<string> {
  return install.kubectl('exec', `${install.name}-${ordinal}`, '--', 'sh', '-c', 'cat "$K8SOP_RAFT_TLS_DIR/ca.crt"');
}

async function useNewClass(install: Install, suffix: string): Promise<void> {
  const name = `${install.name}-${suffix}`;
  await install.cluster.addStorageClass(name);
  install.settings['storageClass'] = name;
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'raft-change-volumes',
    needsOwnVolumes: true,
    async run(install) {
      await prepareDatabase(install, 'raft');
      await useNewClass(install, 'slow');
      await deployRaft(install);
      await using traffic = await Traffic.start(install);
      const before = await containers(install);

      install.settings['volumeSize'] = '2Gi';
      await assert.rejects(install.deploy(), /size: 1Gi → 2Gi[^]*Enlarge the volumes/);
      await install.paste(operating('kubectl patch pvc'));
      await traffic.reconciled();
      assert.match(await deployRaft(install), /^apply +1 changed/m);
      assert.deepEqual(await containers(install), before);
      assert.deepEqual(await ofClaims(install, 'resources.requests.storage'), ['2Gi']);

      await useNewClass(install, 'fast');
      const rejection = await install.deploy().then(assert.fail, (error: Error) => error.message);
      await install.paste(/kubectl delete .*/.exec(rejection)?.[0] ?? assert.fail(rejection));
      await deployRaft(install);
      for (const ordinal of [0, 1, 2]) await replaceDisk(install, ordinal);
      assert.deepEqual(await ofClaims(install, 'storageClassName'), [`${install.name}-fast`]);

      assert.match(await deployRaft(install), /^apply +0 changed/m);
      assert.match(await install.paste(operating('k8sop-raft status')), /leader/);
      await traffic.verify();
    },
  },
  {
    name: 'raft-discard-cluster',
    async run(install) {
      await prepareDatabase(install, 'raft');
      await deployRaft(install);
      const before = await votersRecorded(install, 3);
      await install.uninstall();
      await install.paste(operating('kubectl delete configmap'));
      await deployRaft(install);
      assert.notEqual((await votersRecorded(install, 3)).clusterId, before.clusterId);
    },
  },
  {
    name: 'raft-stolen-key',
    async run(install) {
      const folder = await prepareWithOwnSecret(install);
      await deployRaft(install);
      await createPeerSecret(install, folder);
      await deployRaft(install);
      await createPeerCertificate(install);
      await using traffic = await Traffic.start(install);
      await sleep(5 * 60_000, undefined, { signal: install.cluster.options.signal }); // a step of the procedure
      await install.paste(procedure('how-to/run-raft.md', 'rollout restart'));
      await install.rolledOut();
      await deployRaft(install);
      await traffic.verify();
    },
  },
  {
    name: 'raft-stolen-managed-key',
    async run(install) {
      await prepareDatabase(install, 'raft');
      await deployRaft(install);
      const stolen = await trustedCas(install, 0);
      await install.paste(procedure('how-to/run-raft.md', 'kubectl delete secret'));
      await sleep(15 * 60_000, undefined, { signal: install.cluster.options.signal }); // a step of the procedure
      await using traffic = await Traffic.start(install);
      await install.paste(procedure('how-to/run-raft.md', 'rollout restart'));
      await install.rolledOut();
      for (const ordinal of [0, 1, 2]) {
        const trusted = await trustedCas(install, ordinal);
        assert.ok(!trusted.includes(stolen.trim()), `pod ${ordinal} still trusts the stolen CA`);
      }
      await deployRaft(install);
      await traffic.verify();
    },
  },
];
