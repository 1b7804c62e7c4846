/** Managers that find their peers through DNS, and their API server through the environment. Each pod has a loopback address. */
import { join } from 'node:path';
import { backupDataDirectory, restoreDataDirectory } from '@k8sop/raft-level';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { NodeGroup } from './node-group.ts';
import { addressOf, resolvePodNames, startPod } from './pods.ts';

beforeEach(resolvePodNames);

describe('a manager with DNS discovery and the default client', { timeout: 120_000 }, () => {
  it('still writes after its StatefulSet is scaled from three to one', async () => {
    await using group = await NodeGroup.open(1);
    await group.scale(3);
    await Promise.all([0, 1, 2].map((ordinal) => startPod(group, ordinal)));
    await group.membership([0, 1, 2]);
    await group.scale(1);
    await group.stop(2);
    await group.stop(1);
    await group.membership([0]);
    expect(await group.node(0).propose(Buffer.from('paid'))).toEqual(new Uint8Array(0));
  });

  it('lets an empty pod replace a member before DNS names it, and ignores the old disk', async () => {
    await using group = await NodeGroup.open(1);
    await group.scale(3);
    await Promise.all([0, 1, 2].map((ordinal) => startPod(group, ordinal)));
    await group.membership([0, 1, 2]);
    const memberUuid = (): string | undefined => group.node(0).cluster.members()[2]?.uuid;
    await group.stop(2);
    await startPod(group, 2, join(group.directory, 'new'), addressOf(8));
    const { uuid } = group.node(2).status();
    await group.membership([0, 1, 2]);
    await Promise.all([0, 1, 2].map((ordinal) => group.stop(ordinal)));
    await Promise.all([startPod(group, 0), startPod(group, 1)]);
    await group.leader();

    await startPod(group, 2);
    await group.problem('group-2 is ignored');
    expect(memberUuid()).toBe(uuid);
  });

  it('fails on a restored directory before it listens, and leads after one start with K8SOP_RAFT_PEERS', async () => {
    await using group = await NodeGroup.open(1);
    await group.scale(1);
    await startPod(group, 0);
    await group.leader();
    await group.stop(0);
    const file = join(group.directory, 'backup');
    const directory = join(group.directory, 'restored');
    await backupDataDirectory({ directory: group.dataDir(0), file });
    await restoreDataDirectory({ directory, file, id: 1 });
    await expect(startPod(group, 0, directory)).rejects.toThrow(/restored from a backup.*K8SOP_RAFT_PEERS/);
    expect(group.node(0).port).toBe(0);
    await group.stop(0);
    vi.stubEnv('K8SOP_RAFT_PEERS', `0=${addressOf(0)}:${group.config(0).settings().port}`);
    await startPod(group, 0, directory);
    await group.leader();
    await group.stop(0);
    vi.stubEnv('K8SOP_RAFT_PEERS', undefined);
    await group.scale(3);
    await Promise.all([startPod(group, 0, directory), startPod(group, 1), startPod(group, 2)]);
    await group.membership([0, 1, 2]);
    expect((await group.record()).clusterId).toContain('restored');
  });
});
