/** A learner that keeps up is promoted under any steady load, and a stopped one never. */
import { describe, expect, it, vi } from 'vitest';
import { DiskWorld } from './disk-world.ts';

/** Node 1 is the only voter, and node 2 a learner that has caught up. */
async function withLearner(): Promise<DiskWorld> {
  const world = new DiskWorld([1, 2]);
  for (const id of world.ids) {
    await world.startDriver(id);
    world.enter(id, { initialLearners: [2] });
  }
  await world.run(100);
  return world;
}

const voterCount = (world: DiskWorld): number => world.node(1).driver.status().configuration.voters.length;
const promoteDirectly = ({ leader }: DiskWorld): Promise<unknown> => {
  const member = leader.status().configuration.learners[0]!;
  return leader.changeConfiguration({ transition: 'auto', steps: [{ type: 'addVoter', member }] });
};

describe('addVoter', () => {
  it('promotes a learner that lags by 200 ms under steady load', async () => {
    await using world = await withLearner();
    world.slowDisk(2, 200);
    await world.runUnderLoad(20);
    world.leader.addVoter(2).catch(() => {});
    await world.runUnderLoad(100);
    expect(voterCount(world)).toBe(2);
  });

  it('waits for a learner that lags by seconds, and says so', async () => {
    await using world = await withLearner();
    const onWaiting = vi.fn<(message: string) => void>();
    world.slowDisk(2, 1_200);
    await world.runUnderLoad(20);
    world.leader.addVoter(2, { onWaiting }).catch(() => {});
    await world.runUnderLoad(400);
    expect(voterCount(world)).toBe(1);
    expect(onWaiting).toHaveBeenLastCalledWith('node 2 has yet to catch up with the log');
  });

  it('does not promote a learner that stopped just before the call, and reports it after 5 s', async () => {
    await using world = await withLearner();
    await world.stop(2);
    world.leader.addVoter(2).catch(() => {});
    await world.run(510);
    expect(voterCount(world)).toBe(1);
    expect(world.node(1).problems).toEqual([
      { kind: 'waiting', message: expect.stringContaining('node 2 has yet to respond') },
    ]);
  });
});

describe('changeConfiguration', () => {
  it('rejects the promotion of a learner that no longer responds', async () => {
    await using world = await withLearner();
    await world.stop(2);
    await world.run(40);
    await expect(promoteDirectly(world)).rejects.toThrow('node 2 does not respond');
  });

  it('rejects the promotion of a learner that once kept up, and returns far behind', async () => {
    await using world = await withLearner();
    world.slowDisk(2, 200);
    await world.runUnderLoad(60);
    await world.run(60);
    await world.stop(2);
    await world.runUnderLoad(120);
    world.slowDisk(2, 2_000);
    await world.start(2);
    await world.run(10);
    await expect(world.finish(promoteDirectly(world))).rejects.toThrow('has not caught up');
  });
});

it.for([[3], [1, 2]])(
  'enter rejects initialLearners that are no initial members, or all of them: case %#',
  async (initialLearners) => {
    await using world = new DiskWorld();
    const entered = (await world.startDriver(1)).enter({ contacts: [], initialMembers: [1, 2], initialLearners });
    await expect(entered).rejects.toThrow('leave one as a voter');
  },
);
