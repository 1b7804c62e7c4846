/** Three replicas, each a process, that issue their own peer certificates. */
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { HaCluster } from './ha-cluster.ts';

const secret = '/api/v1/namespaces/default/secrets/ha-tls';

it('replicas bootstrap with mTLS, and readmit a new pod after their Secret was deleted', {
  timeout: 180_000,
}, async () => {
  await using cluster = await HaCluster.start({ storage: 'level', env: { K8SOP_RAFT_TLS_SECRET: 'ha-tls' } });
  const startPod = async (ordinal: number, volume: string): Promise<void> => {
    await mkdir(join(cluster.directory, volume));
    cluster.runWith(ordinal, { K8SOP_RAFT_TLS_DIR: join(cluster.directory, volume) });
  };
  await Promise.all([0, 1, 2].map((ordinal) => startPod(ordinal, `tls-${ordinal}`)));
  await cluster.voters(3, 1, 90_000);
  expect(await readdir(join(cluster.directory, 'tls-0'))).toEqual(['ca.crt', 'tls.crt', 'tls.key']);

  await cluster.kube.delete(secret);
  await expect.poll(() => cluster.kube.get(secret), { timeout: 30_000 }).toBeDefined();
  expect((await cluster.replica(2).stop()).code).toBe(0);
  await startPod(2, 'tls-new');
  await cluster.replica(2).logged(({ leader }) => Number(leader) >= 0, 60_000);
  expect(cluster.overlaps).toEqual([]);
});
