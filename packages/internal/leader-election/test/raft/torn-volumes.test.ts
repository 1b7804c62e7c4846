/** Volumes that were copied file by file under writes: running nodes quarantine them, and `k8sop-raft` brings the map back. */
import { cp, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { NodeGroup } from './node-group.ts';
import { RestorableCluster, runCommand } from './restorable-cluster.ts';

const { signal } = new AbortController();
let group: NodeGroup;

beforeAll(async () => {
  group = await NodeGroup.open(0);
});
afterAll(() => group[Symbol.asyncDispose]());

/** Writes the keys `early` and `late`, and leaves stopped replicas whose logs were copied between the two. */
async function tear(
  cluster: RestorableCluster,
  ordinals: readonly number[],
  { intact = [] as number[] } = {},
): Promise<void> {
  const logs = ordinals.map((ordinal) => ({
    log: join(cluster.dataDir(ordinal), 'log'),
    copy: `${cluster.dataDir(ordinal)}-log`,
  }));
  await cluster.put('early', '1');
  for (const { log, copy } of logs) await cp(log, copy, { recursive: true });
  await cluster.put('late', '2');
  await cluster.kill(...ordinals, ...intact);
  for (const { log, copy } of logs) {
    await rm(log, { recursive: true });
    await rename(copy, log);
  }
}

describe.concurrent('volumes that were copied under writes', { timeout: 180_000 }, () => {
  it('are backed up only with --accept-data-loss, which prints the missing entries', async ({ expect }) => {
    await using cluster = await RestorableCluster.start(group.client, 1);
    await tear(cluster, [0]);
    const rejected = await runCommand(['backup', cluster.dataDir(0)]);
    expect(rejected).toMatchObject({ code: 1, stdout: Buffer.alloc(0) });
    expect(rejected.err).toMatch(/is corrupt: the log ends at .* run it again with --accept-data-loss\n$/);
    const { code, err } = await runCommand(['backup', cluster.dataDir(0), '--accept-data-loss']);
    expect(code).toBe(0);
    expect(err).toMatch(/at (\d+), (\d+) was acknowledged. Its backup ends at index \1, and lacks .*\b\2, and any/);
  });

  it('are named to an empty replica, and restored with the logged command', async ({ expect }) => {
    await using cluster = await RestorableCluster.start(group.client, 3);
    await tear(cluster, [0, 1, 2]);
    await rm(cluster.dataDir(0), { recursive: true });
    await cluster.start(0, 1, 2);
    await cluster.logged('Their logs have the command');
    const folder = join(cluster.dataDir(1), 'corrupt-1');
    await cluster.logged(`k8sop-raft backup '${folder}' --accept-data-loss`);
    const { stdout } = await runCommand(['backup', folder, '--accept-data-loss']);
    expect(await cluster.restore(0, stdout)).toMatchObject({ code: 0 });
    await cluster.formed(2, 3);
    expect((await cluster.nextGrant()).state).toEqual({ early: '1' });
  });

  it('wait for a confirmation if the ConfigMap is missing too, also after a restart', async ({ expect }) => {
    await using cluster = await RestorableCluster.start(group.client, 1);
    await tear(cluster, [0]);
    await cluster.deleteConfigMap();
    await cluster.start(0);
    await cluster.kill(0);
    cluster.lines.length = 0;
    await cluster.start(0);
    expect(await cluster.logged('an earlier cluster is quarantined')).toContain(join(cluster.dataDir(0), 'corrupt-1'));
    expect(await cluster.configMap.read(signal)).toBeUndefined();
    await cluster.configMap.vacate(signal);
    expect((await cluster.nextGrant()).state).toEqual({});
  });

  it('name an intact minority if the ConfigMap is missing, and a copy of its directory has all writes', async ({
    expect,
  }) => {
    await using cluster = await RestorableCluster.start(group.client, 3);
    await tear(cluster, [0, 1], { intact: [2] });
    await cluster.deleteConfigMap();
    await cluster.start(0, 1, 2);
    expect(await cluster.logged('an earlier cluster is partly quarantined')).toContain('which can be newer: 2');
    const copy = `${cluster.dataDir(2)}-copy`;
    await cp(cluster.dataDir(2), copy, { recursive: true });
    const { stdout } = await runCommand(['backup', copy]);
    cluster.grants.length = 0;
    expect(await cluster.restore(0, stdout)).toMatchObject({ code: 0 });
    await cluster.formed(2, 3);
    await cluster.nextGrant();
    for (const grant of cluster.grants) expect(grant.state).toEqual({ early: '1', late: '2' });
    expect(await readdir(cluster.dataDir(2))).toContain('corrupt-1');
  });

  // Invariant `whole-map`.
  it('are restored without the ConfigMap once every replica responds, and no empty cluster leads', async ({
    expect,
  }) => {
    await using cluster = await RestorableCluster.start(group.client, 3);
    await tear(cluster, [0, 1, 2]);
    await cluster.deleteConfigMap();
    cluster.grants.length = 0;
    await cluster.start(0, 1);
    const { stdout } = await runCommand(['backup', join(cluster.dataDir(0), 'corrupt-1'), '--accept-data-loss']);
    const early = await cluster.restore(0, stdout, ['--accept-data-loss', '--wait', '1s']);
    expect(early.err).toMatch(/nothing was changed: .*ConfigMap is missing.* silent replicas may hold a cluster: 2;/);
    await cluster.start(2);
    expect((await cluster.restore(0, stdout.subarray(0, -1))).err).toContain('it is truncated');
    expect(await cluster.configMap.read(signal)).toBeUndefined();
    expect(await cluster.restore(0, stdout)).toMatchObject({ code: 0 });
    expect(await cluster.formed(2, 3)).toMatchObject({ restored: true });
    await cluster.nextGrant();
    for (const grant of cluster.grants) expect(grant.state).toEqual({ early: '1' });
  });

  it('need no confirmation if ctx.replicated was never written', async ({ expect }) => {
    await using cluster = await RestorableCluster.start(group.client, 1);
    await cluster.backup(); // leaves a snapshot of the empty map
    const { clusterId } = await cluster.record();
    await cluster.kill(0);
    await rm(join(cluster.dataDir(0), 'meta/watermark'));
    await cluster.deleteConfigMap();
    await cluster.start(0);
    expect((await cluster.formed(1, 1)).clusterId).not.toBe(clusterId);
  });
});
