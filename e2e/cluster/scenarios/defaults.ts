/** The shortest programs have one writer and lose nothing, and installations of the previous release reach those defaults in place. */
import assert from 'node:assert/strict';
import { procedure } from '../../harness/procedure.ts';
import type { Build } from '../cluster.ts';
import { firstRollout } from '../database.ts';
import type { Install } from '../install.ts';
import { membership, votersRecorded } from '../raft.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

/** Whether the peer port of the first replica has loaded a certificate. */
async function hasPeerCertificate(install: Install): Promise<boolean> {
  const { name } = install;
  const metrics = await install.kubectl('get', '--raw', `/api/v1/namespaces/${name}/pods/${name}-0:8081/proxy/metrics`);
  return /^k8sop_raft_certificate_expiry_timestamp_seconds\{/m.test(metrics);
}

/** Deletes all pods together, and waits for their successors. */
async function deletePods(install: Install, count: number): Promise<void> {
  await install.paste(procedure('how-to/run-raft.md', 'kubectl delete pod --selector app='));
  await install.settled(count);
}

async function rollOut(install: Install, build: Build, count: number): Promise<void> {
  install.build = build;
  await install.apply();
  await install.rolledOut();
  await install.settled(count);
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'defaults-from-rust',
    async run(install) {
      await install.cluster.addVolumes(install.name, 3);
      await install.apply({ OPERATOR: 'from-rust', ELECTION: 'raft' });
      await firstRollout(install);
      await using traffic = await Traffic.start(install, ['v1']);
      assert.ok(await hasPeerCertificate(install), 'the peers use mTLS');
      await install.crash(await traffic.reconciled());
      await install.settled(3);
      await traffic.reconciled();
      await deletePods(install, 3);
      await traffic.verify();
    },
  },
  {
    name: 'defaults-without-election',
    needsPreviousRelease: true,
    async run(install) {
      const { current, previous = assert.fail('there is no previous release') } = install.cluster.options;
      await rollOut(install, previous, 1);
      await using traffic = await Traffic.start(install, ['v1']);
      await rollOut(install, current, 1);

      // Without that label the pod is replaced while it runs, as is a deleted pod whose kubelet is slow.
      const deleted = await traffic.reconciled();
      await install.kubectl('label', 'pod', deleted, 'pod-template-hash-');
      await install.settled(2);
      assert.equal(await traffic.reconciled(), deleted);
      await install.kubectl('delete', 'pod', deleted);
      await install.settled(1);
      await install.kubectl('delete', 'pod', await traffic.reconciled());
      await install.settled(1);
      await traffic.reconciled();

      await rollOut(install, previous, 1);
      await traffic.verify();
    },
  },
  {
    name: 'defaults-from-plaintext',
    needsPreviousRelease: true,
    async run(install) {
      const { current, previous = assert.fail('there is no previous release') } = install.cluster.options;
      Object.assign(install.env, { ELECTION: 'raft', CERTIFICATES: 'none' });
      install.build = previous;
      await install.cluster.addVolumes(install.name, 3);
      await install.apply();
      const { clusterId, generation } = await votersRecorded(install, 3);
      await install.settled(3);
      await using traffic = await Traffic.start(install, ['v1']);

      await rollOut(install, current, 3);
      await traffic.reconciled();
      assert.ok(!(await hasPeerCertificate(install)), 'the peers use plaintext');

      await install.apply({ CERTIFICATES: '' });
      await deletePods(install, 3);
      await traffic.verify();
      assert.ok(await hasPeerCertificate(install), 'the peers use mTLS');
      assert.partialDeepStrictEqual(await membership(install), { clusterId, generation });
    },
  },
];
