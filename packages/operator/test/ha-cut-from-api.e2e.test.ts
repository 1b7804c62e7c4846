/** Replicas that reach each other while some of them do not reach the API server. Real processes, real sockets. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { HaCluster, type Write } from './ha-cluster.ts';
import { Links } from './links.ts';
import { paths } from './test-cluster.ts';

describe('a leader that the API server does not answer', () => {
  it('stays while no replica reaches it, then transfers leadership until a replica leads that does', async () => {
    await using cluster = await HaCluster.start({ storage: 'memory' });
    const text = cluster.kube.api.kubeconfig();
    const port = Number(/127\.0\.0\.1:(\d+)/.exec(text)?.[1]);
    await using links = await Links.open([port, port, port]);
    for (const ordinal of [0, 1, 2]) {
      const kubeconfig = join(cluster.directory, `kubeconfig-${ordinal}`);
      await writeFile(kubeconfig, text.replaceAll(`:${port}`, `:${links.port(ordinal, ordinal)}`));
      cluster.runWith(ordinal, { KUBECONFIG: kubeconfig, K8SOP_LOG_LEVEL: 'debug' });
    }
    await cluster.voters(3);
    await cluster.written(1);
    const first = await cluster.leader();
    const answered = (first + 2) % 3; // the last in turn
    const { token } = cluster.writes.at(-1) as Write;
    for (const ordinal of [0, 1, 2]) links.cut(ordinal);
    await cluster.replica(first).logged(({ msg }) => msg === 'raft: no voter reaches the API server; leader stays');
    expect(await cluster.leader()).toBe(first);
    links.heal(answered);
    await cluster.kube.patch(`${paths.webapps}/busy`, { spec: { image: 'nginx:2' } });
    await cluster.kube.until(paths.configmaps, () => cluster.writes.some((write) => write.token > token), 90_000);
    expect(await cluster.replica(answered).logged(({ msg }) => msg === 'controller leads')).toBeDefined();
    expect(cluster.overlaps).toEqual([]);
  }, 180_000);
});
