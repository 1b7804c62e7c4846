/** Invariant `any-majority`, in real pods. */
import assert from 'node:assert/strict';
import { installDatabase } from '../database.ts';
import type { Install } from '../install.ts';
import { membership, votersRecorded } from '../raft.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

/** The pod whose log shows the earliest leadership. */
async function firstLeader(install: Install, pods: readonly string[]): Promise<string> {
  const leaders: { pod: string; atMs: number }[] = [];
  for (const pod of pods) {
    const time = /"time":"([^"]+)".*"role":"leader"/.exec(await install.log(pod))?.[1];
    if (time !== undefined) leaders.push({ pod, atMs: Date.parse(time) });
  }
  return leaders.toSorted((a, b) => a.atMs - b.atMs)[0]?.pod ?? assert.fail('no pod has led');
}

export const scenarios: readonly Scenario[] = [
  {
    // Nothing writes before the power cut, because a write would carry the commit index to the disks.
    name: 'raft-power-cut',
    needsSignals: true,
    async run(install) {
      await installDatabase(install, 'raft');
      const before = await votersRecorded(install, 3);
      const pods = (await install.pods()).map(({ metadata }) => metadata.name);
      const leader = await firstLeader(install, pods);
      const followers = pods.filter((pod) => pod !== leader);
      // The followers freeze first, so that they cannot hold an election. Without its image, the leader stays down.
      for (const pod of [...followers, leader]) await install.signal(pod, 'STOP');
      await install.kubectl('set', 'image', `pod/${leader}`, `*=${install.build.image}-absent`);
      await install.signal(leader, 'KILL');
      await Promise.all(followers.map((pod) => install.crash(pod)));
      await using traffic = await Traffic.start(install);
      assert.notEqual(await traffic.reconciled(), leader);
      await install.kubectl('delete', 'pod', leader);
      await install.settled(3);
      assert.deepEqual(await membership(install), before);
      await traffic.verify();
    },
  },
];
