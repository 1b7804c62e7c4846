/** Two processes on copies of one data directory. One exits, and logs the directory and the fix. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Replica } from '../../harness/replica.ts';
import type { Stage } from '../../harness/stage.ts';
import { openBusyStage } from './busy-stage.ts';

/** Three voters, of which one follower is stopped, and a replica on a copy of its data that has not started. */
async function cloneFollower(stage: Stage): Promise<{ original: Replica; copy: Replica; directory: string }> {
  stage.start(0, 1, 2);
  await stage.awaitVoters(3);
  const ordinal = ((await stage.awaitLeader()).ordinal + 1) % 3;
  await stage.kill(ordinal);
  const directory = join(stage.directory, 'copy');
  await stage.copyData(ordinal, directory);
  return { original: stage.replica(ordinal), copy: await stage.cloneOf(ordinal, directory), directory };
}

/** Until the leader knows a process, no node can determine which of two started first. */
async function startAsFollower(replica: Replica): Promise<void> {
  replica.start();
  await replica.logged(({ msg, role, leader }) => msg === 'raft: role changed' && role === 'follower' && leader !== -1);
}

const failureOf = ({ lines }: Replica): unknown => lines.find(({ msg }) => msg.startsWith('raft: node failed'));

describe('a cloned data directory', { timeout: 180_000 }, () => {
  it('that was started as often as the original exits if it starts second, and names its directory', async () => {
    const stage = await openBusyStage();
    const { original, copy, directory } = await cloneFollower(stage);
    await startAsFollower(original);
    const third = (original.ordinal + 1) % 3;
    await stage.kill(third); // it might meet the copy before the original, and then reject both
    copy.start();
    expect(await copy.ended()).toBe(1);
    expect(failureOf(copy)).toMatchObject({
      code: 'RAFT_STORAGE_CLONED',
      error: expect.stringContaining(`data directory ${directory}: another process runs on a copy of it`),
    });
    expect(copy.stderr).toContain('give this node an empty directory');
    stage.start(third);
    expect((await stage.awaitVoters(3)).voters).toHaveLength(3);
    expect(failureOf(original)).toBeUndefined();
    expect(stage.server.oracle.overlaps).toEqual([]);
  });

  it('that was started more often displaces the original, until the original has restarted more often', async () => {
    const stage = await openBusyStage();
    const { original, copy } = await cloneFollower(stage);
    copy.start({ K8SOP_RAFT_PEERS: `${original.ordinal}=127.0.0.1:1` }); // meets no other node
    await copy.logged(({ msg }) => msg === 'raft: node runs');
    await copy.stop('SIGKILL');
    await startAsFollower(original);
    copy.start();
    expect(await original.ended()).toBe(1);
    expect(failureOf(original)).toMatchObject({
      code: 'RAFT_STORAGE_CLONED',
      error: expect.stringContaining(`data directory ${stage.dataDirectory(original.ordinal)}: another process`),
    });
    original.start(); // now started as often as the copy, but second
    expect(await original.ended()).toBe(1);
    original.start();
    expect(await copy.ended()).toBe(1);
    expect(failureOf(copy)).toMatchObject({ code: 'RAFT_STORAGE_CLONED' });
    expect((await stage.awaitVoters(3)).generation).toBe(1);
    expect(stage.server.oracle.overlaps).toEqual([]);
  });
});
