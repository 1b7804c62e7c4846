/** A Raft cluster with mTLS, data and snapshots goes from the previous release to this one, and back. */
import assert from 'node:assert/strict';
import type { Build } from '../cluster.ts';
import { prepareWithOwnSecret } from '../database.ts';
import type { Install } from '../install.ts';
import { type Membership, membership, votersRecorded } from '../raft.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

let lastSize = 0;

/** Installs three replicas of that build. Returns their membership, which no rollout may change. */
async function installRelease(install: Install, build: Build): Promise<Membership> {
  install.build = build;
  await prepareWithOwnSecret(install);
  delete install.env['CERTIFICATES']; // each release's default must keep using that Secret
  await install.apply();
  const recorded = await votersRecorded(install, 3);
  await install.settled(3);
  return recorded;
}

/** Replaces the pods with those of that build. Asserts that they reconcile, and that the membership is still `before`. */
async function rollOut(install: Install, build: Build, traffic: Traffic, before: Membership): Promise<void> {
  install.build = build;
  await install.apply();
  await install.rolledOut();
  await traffic.reconciled();
  assert.deepEqual(await membership(install), before);
}

/** Has the leader reconcile that Database, which writes its keys the first time. Asserts that all of them are there. */
async function assertBulkKeys(install: Install, database: string): Promise<void> {
  const { cluster, name, objectNamespace } = install;
  const size = ++lastSize;
  const path = `/apis/${name}.example.com/v2/namespaces/${objectNamespace}/databases/${database}`;
  await install.until(`${database} is applied`, () =>
    cluster.json('PATCH', `${path}?fieldManager=client&force=true`, {
      apiVersion: `${name}.example.com/v2`,
      kind: 'Database',
      metadata: { name: database },
      spec: { storage: { size } },
    }),
  );
  await install.until(`${database} is reconciled`, async () => {
    const { status } = await cluster.json<{ status?: { size?: number } }>('GET', path);
    return status?.size === size;
  });
  const configMap = `/api/v1/namespaces/${objectNamespace}/configmaps/${database}`;
  const { data } = await cluster.json<{ data: Record<string, string> }>('GET', configMap);
  assert.equal(data['missing'], '0', `missing keys of ${database}`);
}

/** Waits until each replica has a snapshot after that index. Returns the highest index of those snapshots. */
function snapshotsAfter(install: Install, index: number): Promise<number> {
  const { cluster, name } = install;
  const snapshotIndexOf = async (ordinal: number): Promise<number> => {
    const path = `/api/v1/namespaces/${name}/pods/${name}-${ordinal}:8081/proxy/raft`;
    return (await cluster.json<{ snapshotIndex: number }>('GET', path)).snapshotIndex;
  };
  return install.until(`each replica has a snapshot after index ${index}`, async () => {
    const indexes = await Promise.all([0, 1, 2].map(snapshotIndexOf));
    return Math.min(...indexes) > index && Math.max(...indexes);
  });
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'raft-previous-release',
    needsPreviousRelease: true,
    async run(install) {
      const { current, previous = assert.fail('there is no previous release') } = install.cluster.options;
      const before = await installRelease(install, previous);
      await using traffic = await Traffic.start(install);

      await assertBulkKeys(install, 'bulk-of-previous');
      const previousSnapshot = await snapshotsAfter(install, 0);
      await rollOut(install, current, traffic, before);
      await assertBulkKeys(install, 'bulk-of-previous');
      await assertBulkKeys(install, 'bulk-of-current');
      await snapshotsAfter(install, previousSnapshot);
      await rollOut(install, previous, traffic, before);
      await assertBulkKeys(install, 'bulk-of-previous');
      await assertBulkKeys(install, 'bulk-of-current');
      await traffic.verify();
    },
  },
];
