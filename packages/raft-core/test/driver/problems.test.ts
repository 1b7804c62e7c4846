/** A node reports what a person has to solve, and nothing else. */
import { describe, expect, it, vi } from 'vitest';
import { RaftError } from '../../src/index.ts';
import { nodeDefaults } from '../../src/node/index.ts';
import { DiskWorld } from './disk-world.ts';

const ticksPerSecond = 100;
const messagesOf = (world: DiskWorld, id: number): string[] => world.node(id).problems.map(({ message }) => message);
const kindsOf = (world: DiskWorld, id: number): string[] => world.node(id).problems.map(({ kind }) => kind);
const followerOf = (world: DiskWorld): number => (world.leader.status().id % 3) + 1;

describe('a missing leader', () => {
  it('is reported after 30 s and then once a minute, with the voters that do not respond', async () => {
    await using world = new DiskWorld([1, 2, 3, 4], { nodeName: (id) => `pod-${id - 1}` });
    await world.start(1, 2, 3, 4);
    await world.run(80);
    await world.stop(3, 4);
    await world.run(29 * ticksPerSecond);
    expect(kindsOf(world, 1)).toEqual([]);
    await world.run(63 * ticksPerSecond);
    expect(kindsOf(world, 1)).toEqual(['noLeader', 'noLeader']);
    expect(messagesOf(world, 1)[0]).toMatch(
      /^pod-0: no leader .* No response comes from pod-2, pod-3; .* lost majority/,
    );
  });

  it('is not reported for a pause of the process, a rolling restart or a shutdown', async () => {
    const onProblem = vi.fn<(message: string) => void>();
    const world = new DiskWorld([1, 2, 3], { onProblem });
    await world.start(1, 2, 3);
    await world.run(31 * ticksPerSecond);
    const { clock } = world;
    const nowMs = clock.nowMs.bind(clock);
    clock.nowMs = () => nowMs() + 60_000;
    for (const id of world.ids) {
      await world.stop(id);
      await world.run(80);
      await world.start(id);
      await world.run(80);
    }
    await world[Symbol.asyncDispose]();
    expect(onProblem).not.toHaveBeenCalled();
  });

  it('is reported by enter after 30 s, unless it has onWaiting', async () => {
    await using world = new DiskWorld();
    await world.start(1);
    (await world.startDriver(2)).enter({ contacts: world.ids, initialMembers: world.ids }).catch(() => {});
    await world.run(31 * ticksPerSecond);
    expect(messagesOf(world, 1)).toEqual([]);
    expect(messagesOf(world, 2)).toEqual([expect.stringMatching(/^node 2: enter waits: .* start node 3$/)]);
  });
});

describe('a node that has joined', () => {
  it('reports after 30 s and then once a minute that no leader reaches it, until one does', async () => {
    await using world = await DiskWorld.withCluster();
    const id = followerOf(world);
    await world.wipe(id);
    const driver = await world.startDriver(id);
    const deafness = vi.spyOn(world.network.route(id, id)!, 'receive').mockReturnValue();
    await Promise.all([driver.join(world.leader.status().id), world.run(1.5 * ticksPerSecond)]);
    await world.run(29 * ticksPerSecond);
    expect(kindsOf(world, id)).toEqual([]);
    await world.run(63 * ticksPerSecond);
    deafness.mockRestore();
    await world.run(61 * ticksPerSecond);
    expect(kindsOf(world, id)).toEqual(['waiting', 'waiting']);
    expect(messagesOf(world, id)[0]).toContain('has joined, but no leader has reached it');
  });

  it('reports nothing while the leader reaches it', async () => {
    await using world = await DiskWorld.withCluster();
    const id = followerOf(world);
    await world.wipe(id);
    const driver = await world.startDriver(id);
    await Promise.all([driver.join(world.leader.status().id), world.run(1.5 * ticksPerSecond)]);
    await world.run(32 * ticksPerSecond);
    expect(kindsOf(world, id)).toEqual([]);
  });
});

it('a removed node that still runs reports rejoinAdvice, and no empty directory', async () => {
  await using world = new DiskWorld([1, 2, 3], { rejoinAdvice: 'restart it' });
  await world.start(1, 2, 3);
  await world.run(80);
  const id = followerOf(world);
  world.network.cutSilently(world.leader.status().id, id);
  await world.finish(world.leader.changeConfiguration({ transition: 'auto', steps: [{ type: 'remove', id }] }));
  world.network.heal();
  await world.run(32 * ticksPerSecond);
  expect(messagesOf(world, id)).toEqual([expect.stringContaining('to add a removed node again, restart it')]);
  expect(messagesOf(world, id)[0]).not.toContain('empty');
});

it('errors name each node by nodeName', async () => {
  await using world = new DiskWorld([1, 2, 3], { nodeName: (id) => `pod-${id - 1}` });
  await world.start(1, 2, 3);
  await world.run(80);
  const { leader } = world;
  const { id, term } = leader.status();
  const follower = followerOf(world);
  const proposal = world.node(follower).driver.propose(Uint8Array.of(1));
  await expect(proposal).rejects.toThrow(`pod-${follower - 1} does not lead term ${term}: pod-${id - 1} leads`);
  const removal = leader.changeConfiguration({ transition: 'auto', steps: [{ type: 'remove', id: 9 }] });
  await expect(removal).rejects.toThrow('pod-8 is not a member');
  await expect(leader.addVoter(9)).rejects.toThrow('pod-8 is not a member; start it on an empty directory');
  expect(() => leader.transferLeadership(9)).toThrow('pod-8 is not a member');
});

it('a replaced disk that returns is reported by its node and by the leader', async () => {
  await using world = await DiskWorld.withCluster();
  const replaced = await world.swapDisk(3);
  await world.start(3);
  await world.run(3 * ticksPerSecond);
  await world.swapDisk(3, replaced);
  await world.stop(1, 2);
  await world.start(1, 2, 3);
  await world.run(7 * ticksPerSecond);
  expect(kindsOf(world, 3)).toEqual(['replacedStorage']);
  expect(messagesOf(world, world.leader.status().id)).toEqual([expect.stringContaining('node 3 is ignored')]);
});

it('a new member with a slow disk is not reported as replaced', async () => {
  await using world = await DiskWorld.withCluster();
  await world.wipe(3);
  world.slowDisk(3, 8_000);
  await world.start(3);
  await world.run(12 * ticksPerSecond);
  expect(world.ids.flatMap((id) => kindsOf(world, id))).toEqual([]);
});

it.for([
  { hooks: {}, kinds: ['storageFull'] },
  { hooks: { onStorageFull: () => {} }, kinds: [] },
])('a full disk gives the problems $kinds with the hooks $hooks', async ({ hooks, kinds }) => {
  await using world = new DiskWorld([1], hooks);
  world.disk(1).append = () => Promise.reject(new RaftError('STORAGE_FULL', 'no room'));
  await world.start(1);
  await world.run(ticksPerSecond);
  expect(kindsOf(world, 1)).toEqual(kinds);
});

it('a failure becomes a process warning with nodeDefaults() and no hook', async () => {
  using emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue();
  await using world = new DiskWorld([1], { warn: nodeDefaults().warn!, onProblem: undefined as never });
  world.disk(1).append = () => Promise.reject(new Error('the disk is gone'));
  await world.start(1);
  await world.run(10);
  expect(emitWarning).toHaveBeenCalledExactlyOnceWith('node 1: failed and stopped: the disk is gone', 'RaftWarning');
});

it("a flood of a transport's problems is bounded, and hides no other problem", async () => {
  await using world = await DiskWorld.withCluster();
  const { id } = world.leader.status();
  for (let count = 0; count < 1_000; count++) world.network.route(id, id)?.problem?.(`stranger ${count}`);
  await world.joinAsDuplicate(id);
  expect(kindsOf(world, id).slice(63)).toEqual(['transport', 'duplicateId']);
});

it('a state machine is reported once it is 64 MiB behind, and writes continue', async () => {
  await using world = new DiskWorld([1, 2, 3], { snapshotBytes: 2 ** 30 });
  await world.start(1, 2, 3);
  await world.run(80);
  const slow = followerOf(world);
  const resumed = Promise.withResolvers<void>();
  using _resume = { [Symbol.dispose]: resumed.resolve };
  world.node(slow).machine.apply = (commands) => resumed.promise.then(() => commands.map(() => new Uint8Array(0)));
  const write = async (megabytes: number): Promise<void> => {
    for (let count = 0; count < megabytes; count++) await world.leader.propose(new Uint8Array(1_000_000));
    await world.run(2 * ticksPerSecond);
  };
  await write(66);
  expect(kindsOf(world, slow)).toEqual([]);
  await write(2);
  expect(kindsOf(world, slow)).toEqual(['slowStateMachine']);
});

describe('a join with the id of a member', () => {
  it.for([1, 2, 3])('is rejected and reported while node %i responds', async (id) => {
    await using world = await DiskWorld.withCluster();
    const [response] = await Promise.all([world.joinAsDuplicate(id), world.run(2 * ticksPerSecond)]);
    expect(response).toEqual({
      type: 'refused',
      reason: expect.stringContaining('Stop the process that is not admitted'),
    });
    expect(kindsOf(world, world.leader.status().id)).toEqual(['duplicateId']);
  });

  it('is rejected by a new leader that has not heard the member yet', async () => {
    await using world = await DiskWorld.withCluster();
    await world.run(2 * ticksPerSecond);
    const successor = followerOf(world);
    const member = (successor % 3) + 1;
    world.network.cutSilently(member, successor);
    world.leader.transferLeadership(successor);
    await world.run(5);
    const response = world.joinAsDuplicate(member);
    await world.run(50);
    world.network.heal();
    expect(await world.finish(response)).toMatchObject({ type: 'refused' });
  });

  it('is admitted with one call, a second after the member has stopped', async () => {
    await using world = await DiskWorld.withCluster();
    const id = followerOf(world);
    await world.wipe(id);
    const response = (await world.startDriver(id)).join(world.leader.status().id);
    await world.run(90);
    expect(world.leader.status().configuration.voters).toHaveLength(3);
    expect(await world.finish(response)).toMatchObject({ type: 'joined' });
  });
});
