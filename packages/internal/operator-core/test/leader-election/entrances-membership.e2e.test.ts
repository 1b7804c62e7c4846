/** The part of `entrances.e2e.test.ts` in which machines come and go. Its cases mostly wait, so they all run concurrently. */
import { rename } from 'node:fs/promises';
import { describe, expect, it, vi } from 'vitest';
import { EnteredCluster } from './entered-cluster.ts';
import { library, operator, withClient, withExpect } from './entrances.ts';

const all = [operator, withClient, withExpect, library];
const waitMs = 60_000;

vi.setConfig({ maxConcurrency: 12 });

describe('each entrance', { concurrent: true, timeout: 180_000 }, () => {
  it.each(all)('$name reports that it has joined, and that no leader reaches it', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 1);
    await cluster.write('paid');
    await cluster.group.scale(2);
    await cluster.startElsewhere(1);
    expect(await cluster.reported(/-1: has joined, but no leader has reached it/)).toHaveLength(1);
  });

  // With raft-core, a node that has a log never asks to join. Of two members, the second is a learner.
  it.each([
    { ...operator, size: 3, report: /If this machine was replaced, stop it/ },
    { ...withClient, size: 3, report: /If this machine was replaced, stop it/ },
    { ...withExpect, size: 3, report: /If this machine was replaced, stop it/ },
    { ...withExpect, size: 2, report: /If this machine was replaced, stop it/ },
    { ...library, size: 3, report: /-2: no leader/ },
  ])('$name keeps a stopped replacement among $size members when the old machine returns', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, entrance.size);
    const last = entrance.size - 1;
    const uuidsOn = async (ordinal: number) => (await cluster.node(ordinal).view()).uuids.toSorted();
    await cluster.write('paid');
    await vi.waitFor(async () => expect(await uuidsOn(last)).toHaveLength(entrance.size), waitMs);
    const withOldDisk = await uuidsOn(last);
    const oldDisk = `${cluster.group.dataDir(last)}.old`;
    await cluster.stop(last);
    await rename(cluster.group.dataDir(last), oldDisk);
    await cluster.start(last);
    await vi.waitFor(async () => expect(await uuidsOn(0)).not.toEqual(withOldDisk), waitMs);
    const withReplacement = await uuidsOn(0);
    await cluster.stop(last);
    await cluster.startElsewhere(last, oldDisk);
    await cluster.reported(entrance.report);
    expect(await uuidsOn(0)).toEqual(withReplacement);
  });

  // With raft-core, the author changes the members.
  it.each([operator, withClient, withExpect])(
    '$name scales from three to two to one while ordinal 1 leads',
    async (entrance) => {
      await using cluster = await EnteredCluster.start(entrance, 3);
      await cluster.leadWith(1);
      for (const count of [2, 1]) {
        await cluster.scale(count);
        await vi.waitFor(async () => {
          expect(await cluster.node(0).view()).toMatchObject({ voters: 1, uuids: { length: count } });
        }, waitMs);
        await cluster.stop(count);
      }
      expect(await cluster.read()).toBe('paid');
    },
  );
});
