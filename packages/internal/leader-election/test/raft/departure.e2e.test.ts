/** The invariant `orderly-departure`, with nodes in memory. `e2e/test/raft/membership.test.ts` has a scale-down of operators with disks. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { RaftNodeManager } from '@k8sop/leader-election';
import { describe, expect, it } from 'vitest';
import { NodeGroup } from './node-group.ts';

/** Longer than the four election timeouts of a leadership transfer. */
const stallMs = 2_500;

async function groupInMemory(size: number): Promise<NodeGroup> {
  const group = await NodeGroup.open(size);
  const config = (ordinal: number) => group.config(ordinal).electionTimeout('500ms').heartbeat('50ms');
  await Promise.all([...Array(size).keys()].map((ordinal) => group.start(ordinal, 'memory', config(ordinal))));
  return group;
}

/** Blocks this thread when the node's log or role changes for the nth time. Resolves with false if `stopped` resolves first. */
async function stallAtChange(nth: number, node: RaftNodeManager, stopped: Promise<void>): Promise<boolean> {
  const seen = new Set<string>();
  do {
    const { role, term, lastIndex, commit } = node.status();
    seen.add(`${role} ${term} ${lastIndex} ${commit}`);
    if (await Promise.race([stopped.then(() => true), nextTurn(false)])) return false;
  } while (seen.size <= nth);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs);
  return true;
}

describe('a voter that stops permanently', { timeout: 300_000 }, () => {
  it('leaves its successor as the only voter, whichever step a stall interrupts', async () => {
    let step = 0;
    for (let hasStalled = true; hasStalled; ) {
      step += 1;
      await using group = await groupInMemory(2);
      const leader = await group.leader();
      const successor = group.node(1 - leader);
      const stopped = group.stop(leader);
      hasStalled = await stallAtChange(step, successor, stopped);
      await stopped;
      await expect
        .poll(() => successor.cluster.members(), { message: `after a stall at step ${step}` })
        .toMatchObject([{ ordinal: 1 - leader, role: 'voter' }]);
      expect(await group.leader()).toBe(1 - leader);
    }
    expect(step).toBeGreaterThan(3);
  });
});
