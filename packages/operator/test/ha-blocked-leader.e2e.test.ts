/** A leader whose main thread stands still, while its consensus thread goes on. Real processes, real sockets. */
import { describe, expect, it } from 'vitest';
import { HaCluster } from './ha-cluster.ts';
import { Links } from './links.ts';
import type { LogLine, OperatorProcess } from './operator-process.ts';
import { paths } from './test-cluster.ts';

describe('a leader whose main thread is blocked during the failover', () => {
  it('writes nothing when it wakes: the check at the moment of the write reads the lease, not an event', async () => {
    await using cluster = await HaCluster.start({ storage: 'level' });
    await using links = await Links.open(portsIn(cluster.peers));
    const replicas = [0, 1, 2].map((ordinal) => cluster.spawn(ordinal, links.env(ordinal)));
    await cluster.voters(3, 1, 60_000);
    await cluster.written(1, 60_000);
    await cluster.kube.patch(`${paths.webapps}/busy`, { spec: { image: 'block' } });
    const blocked = await Promise.any(replicas.map((_, ordinal) => standsStill(ordinal, replicas)));
    const token = tokenOf(replicas[blocked] as OperatorProcess);
    const writesBefore = cluster.writes.length;
    links.cut(blocked);
    await replicas[blocked]?.logged((line) => JSON.stringify(line).includes(`leadership ${token} ended`), 60_000);
    await cluster.kube.patch(`${paths.webapps}/busy`, { spec: { image: 'nginx' } });
    await cluster.kube.until(paths.configmaps, () => cluster.writes.some((write) => write.token > token), 60_000);
    expect(cluster.writes.slice(writesBefore).filter((write) => write.token === token)).toEqual([]);
    expect(cluster.overlaps).toEqual([]);
  }, 180_000);
});

describe('a leader whose main thread hangs', () => {
  it('is relieved after 15 s, though its consensus thread answers all the time, and again when it is elected', async () => {
    await using cluster = await HaCluster.start({ storage: 'level' });
    cluster.run(0, 1, 2);
    const replicas = [0, 1, 2].map((ordinal) => cluster.replica(ordinal));
    await cluster.voters(3, 1, 60_000);
    await cluster.written(1, 60_000);
    await cluster.kube.patch(`${paths.webapps}/busy`, { spec: { image: 'hang' } });
    const hung = await Promise.any(replicas.map((_, ordinal) => standsStill(ordinal, replicas)));
    const sinceMs = performance.now();
    const token = tokenOf(replicas[hung] as OperatorProcess);
    await cluster.kube.patch(`${paths.webapps}/busy`, { spec: { image: 'nginx' } }); // for the successor
    const writesBefore = cluster.writes.length;
    await cluster.kube.until(paths.configmaps, () => cluster.writes.some((write) => write.token > token), 60_000);
    expect(performance.now() - sinceMs).toBeLessThan(25_000); // it hangs for a minute
    expect(cluster.writes.slice(writesBefore).filter((write) => write.token === token)).toEqual([]);

    const [second, third] = [(hung + 1) % 3, (hung + 2) % 3] as const; // leadership goes round
    await cluster.replica(second).stop();
    await cluster.replica(third).leads();
    cluster.run(second);
    await cluster.replica(second).logged(follows(third));
    await cluster.replica(third).stop(); // hands over to the one that hangs
    await cluster.replica(second).leads();
    expect(performance.now() - sinceMs).toBeLessThan(50_000);
    expect(cluster.overlaps).toEqual([]);
  }, 180_000);
});

/** The line of a replica that knows who leads. */
function follows(ordinal: number): (line: LogLine) => boolean {
  return ({ msg, leader }) => msg === 'raft: role changed' && leader === ordinal;
}

async function standsStill(ordinal: number, replicas: readonly OperatorProcess[]): Promise<number> {
  await replicas[ordinal]?.logged(({ msg }) => msg === 'the main thread stands still', 60_000);
  return ordinal;
}

/** Under which it leads, or led last. */
function tokenOf({ lines }: OperatorProcess): string {
  return String(lines.findLast(({ msg }) => msg === 'controller leads')?.['token']);
}

function portsIn(peers: string): readonly number[] {
  return peers.split(',').map((peer) => Number(peer.split(':')[1]));
}
