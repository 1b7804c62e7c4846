/** The first pod of a StatefulSet that creates its pods in order: the second one comes only once the first is ready. */
import { expect, it, vi } from 'vitest';
import { HaCluster } from './ha-cluster.ts';

it('is ready without a leader while the others wait to be created', async () => {
  await using cluster = await HaCluster.start({ storage: 'level' });
  await cluster.scale(3);
  await cluster.podsExist(1);
  cluster.run(0);
  const url = `http://127.0.0.1:${await cluster.replica(0).probePort()}/readyz?verbose`;
  await vi.waitFor(async () => expect((await fetch(url)).status).toBe(200), { timeout: 30_000, interval: 100 });
  expect(cluster.replica(0).lines.map(({ msg }) => msg)).not.toContain('raft: bootstrapping the cluster');
}, 60_000);
