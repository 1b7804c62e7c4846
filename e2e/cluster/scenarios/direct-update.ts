/** A Raft cluster with mTLS, data and snapshots goes from the oldest supported release straight to this one, and back. */
import assert from 'node:assert/strict';
import type { Install } from '../install.ts';
import { installRelease, rollOut } from '../raft-rollout.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

let lastSize = 0;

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
    name: 'raft-oldest-release',
    needsOldestRelease: true,
    async run(install) {
      const { current, oldest = assert.fail('there is no image of the oldest release') } = install.cluster.options;
      const before = await installRelease(install, oldest);
      await using traffic = await Traffic.start(install);

      await assertBulkKeys(install, 'bulk-of-oldest');
      const oldestSnapshot = await snapshotsAfter(install, 0);
      await rollOut(install, current, traffic, before);
      await assertBulkKeys(install, 'bulk-of-oldest');
      await assertBulkKeys(install, 'bulk-of-current');
      await snapshotsAfter(install, oldestSnapshot);
      await rollOut(install, oldest, traffic, before);
      await assertBulkKeys(install, 'bulk-of-oldest');
      await assertBulkKeys(install, 'bulk-of-current');
      await traffic.verify();
    },
  },
];
