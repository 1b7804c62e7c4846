/** The shortest programs have one writer and lose nothing, and installations of the previous release reach those defaults in place. */
import assert from 'node:assert/strict';
import type { V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import { parseAllDocuments } from 'yaml';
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

/** The generated manifests, but with the log in memory. */
async function applyWithoutVolumes(install: Install): Promise<void> {
  const objects = parseAllDocuments(await install.manifests()).map((document) => document.toJS() as V1StatefulSet);
  const { spec = assert.fail('no spec') } = objects.find(({ kind }) => kind === 'StatefulSet') ?? {};
  const [container = assert.fail('no container')] = spec.template.spec?.containers ?? [];
  delete spec.volumeClaimTemplates;
  delete container.volumeMounts;
  container.env = container.env?.filter(({ name }) => name !== 'K8SOP_RAFT_DATA_DIR') ?? [];
  await install.cluster.apply(objects);
}

/** A pod's volumes are immutable, so the new StatefulSet cannot update the pods that it adopts. */
async function addVolumes(install: Install): Promise<void> {
  await install.kubectl('delete', 'statefulset', install.name, '--cascade=orphan');
  await install.apply();
  for (const ordinal of [0, 1, 2]) {
    await install.kubectl('delete', 'pod', `${install.name}-${ordinal}`);
    await install.settled(3);
    await votersRecorded(install, 3);
  }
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
    // The steps of the changelog.
    name: 'defaults-from-plaintext',
    needsPreviousRelease: true,
    async run(install) {
      const { current, previous = assert.fail('there is no previous release') } = install.cluster.options;
      Object.assign(install.env, { ELECTION: 'raft', CERTIFICATES: 'none' });
      install.build = previous;
      await install.cluster.addVolumes(install.name, 3);
      await applyWithoutVolumes(install);
      const { clusterId, generation } = await votersRecorded(install, 3);
      await install.settled(3);
      await using traffic = await Traffic.start(install, ['v1']);

      await addVolumes(install);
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
