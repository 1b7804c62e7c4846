/** `enter` starts a node safely, whatever its disk holds. */
import { expect, it, vi } from 'vitest';
import { DiskWorld } from './disk-world.ts';

it('bootstraps only with all initial members, and reports the missing member once', async () => {
  await using world = new DiskWorld();
  await world.start(1, 2);
  await world.run(500);
  expect(world.leaders).toEqual([]);
  expect(world.node(2).waits).toEqual([expect.stringContaining('needs all initial members; start node 3')]);
  await world.start(3);
  await world.run(80);
  expect(world.ids.map((id) => world.node(id).outcome)).toEqual(['bootstrapped', 'bootstrapped', 'bootstrapped']);
  expect(world.leader.identity.clusterId).toMatchInlineSnapshot(`"b609e074512697d3"`); // every release derives this id from these uuids
});

it('reports how to repeat a first start that differing initialMembers have stalled', async () => {
  await using world = new DiskWorld();
  for (const id of world.ids) await world.startDriver(id);
  world.enter(3, { initialMembers: [2, 3] });
  await world.run(5);
  for (const id of [1, 2]) world.enter(id);
  await world.run(300);
  expect(world.leaders).toEqual([]);
  expect(world.node(1).waits.at(-1)).toContain('start them with the same initial members');
  await world.wipe(1, 2, 3);
  await world.start(1, 2, 3);
  await world.run(80);
  expect(world.leaders).toHaveLength(1);
});

it('makes an initial member a voter even if the others elect a leader before its call', async () => {
  await using world = new DiskWorld();
  await world.startDriver(3);
  await world.start(1, 2);
  await world.run(80);
  await world.write('first');
  world.enter(3);
  await world.run(30);
  expect(world.node(3).outcome).toBe('bootstrapped');
  expect(world.valuesOf(3)).toEqual(['first']);
  expect(world.leader.status().configuration.voters).toHaveLength(3);
});

it('finishes a bootstrap that crashed before its first entry', async () => {
  await using world = new DiskWorld([1]);
  vi.spyOn(world.disk(1), 'append').mockRejectedValue(new Error('power loss'));
  await world.start(1);
  await world.node(1).driver.closed;
  await world.stop(1);
  await world.start(1);
  await world.run(80);
  expect(world.leaders).toHaveLength(1);
});

it('resumes a node with a log while no contact responds', async () => {
  await using world = await DiskWorld.withCluster();
  await world.stop(1, 2, 3);
  const driver = await world.startDriver(1);
  expect(await driver.enter({ contacts: world.ids })).toBe('resumed');
});

it('rejects the storage of another member', async () => {
  await using world = await DiskWorld.withCluster();
  await world.stop(1, 2, 3);
  const foreign = world.disk(2);
  vi.spyOn(world, 'disk').mockReturnValue(foreign);
  const driver = await world.startDriver(1);
  await expect(driver.enter({ contacts: world.ids })).rejects.toThrow('this storage belongs to node 2');
});

it('elects no leader with a wiped node and a stale node, and later admits the wiped node as a learner', async () => {
  await using world = await DiskWorld.withCluster();
  await world.stop(3);
  await world.run(80);
  await world.write('second');
  await world.stop(2);
  await world.wipe(1);
  await world.start(1, 3);
  await world.run(300);
  expect(world.leaders).toEqual([]);
  expect(world.node(1).waits.at(-1)).toContain('which has no leader; start its other members');
  await world.start(2);
  await world.run(200);
  expect(world.node(1).outcome).toBe('joined');
  expect(world.valuesOf(1)).toEqual(['first', 'second']);
  expect(world.leader.status().configuration.learners).toMatchObject([{ id: 1 }]);
});

it('does not bootstrap two wiped nodes beside a survivor', async () => {
  await using world = await DiskWorld.withCluster();
  await world.wipe(1, 2);
  await world.start(1, 2);
  await world.run(300);
  expect([1, 2].map((id) => world.node(id).driver.identity.clusterId)).toEqual(['', '']);
});

it('joins neither of two clusters with leaders, and names both', async () => {
  await using world = new DiskWorld();
  for (const id of [1, 2]) {
    await world.startDriver(id);
    world.enter(id, { contacts: [], initialMembers: [id] });
  }
  await world.run(80);
  await world.start(3);
  await world.run(80);
  expect(world.node(3).outcome).toBeUndefined();
  for (const id of [1, 2]) expect(world.node(3).waits[0]).toContain(world.node(id).driver.identity.clusterId);
});

it('stops waiting when its signal aborts, and when the node stops', async () => {
  await using world = new DiskWorld();
  const controller = new AbortController();
  await world.startDriver(1);
  world.enter(1, { signal: controller.signal });
  await world.start(2);
  const nodes = [world.node(1), world.node(2)];
  await world.run(5);
  controller.abort(new Error('enough'));
  await world.stop(2);
  await world.run(1);
  expect(nodes).toMatchObject([{ outcome: { message: 'enough' } }, { outcome: { code: 'RAFT_STOPPED' } }]);
});

it.each([{ contacts: [0] }, { contacts: [1], initialMembers: [1, 1] }])('rejects the options %j', async (options) => {
  await using world = new DiskWorld();
  const driver = await world.startDriver(1);
  await expect(driver.enter(options)).rejects.toMatchObject({ code: 'RAFT_INVALID_OPTION' });
});

it("names a duplicate id as a possible cause while the others' leader has this node's id", async () => {
  await using world = await DiskWorld.withCluster();
  const { id } = world.leader.status();
  await world.wipe(id);
  await world.start(id);
  await world.run(1);
  expect(world.node(id).waits).toEqual([expect.stringContaining('stop this node, or give it an id of its own')]);
});
