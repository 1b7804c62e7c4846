/** A leader keeps the entries after a snapshot that it sends, within a limit. */
import { afterEach, expect, it, vi } from 'vitest';
import { type RaftDriverOptions, RaftError } from '../../src/index.ts';
import { DriverWorld, type WatchedNode } from './driver-world.ts';

let world = new DriverWorld();
const diskFull = new RaftError('STORAGE_FULL', 'no room');

afterEach(async () => {
  await world.stop();
  world = new DriverWorld();
});

async function write(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await Promise.all([world.leader.driver.propose(Uint8Array.of(i)), world.run(1)]);
}

/** A leader that has compacted several times since it began to send a snapshot to node 3. */
async function slowTransfer(options: Partial<RaftDriverOptions> = {}): Promise<WatchedNode> {
  const settings = { voters: [1, 2, 3], snapshotEntries: 10, trailingEntries: 2, ...options };
  for (const id of [1, 2]) await world.start(id, settings);
  await world.run(60);
  await write(20);
  world.leader.hold('sendSnapshot');
  await world.start(3, settings);
  await world.run(10);
  await write(60);
  return world.leader;
}

function storedEntries({ driver }: WatchedNode): number {
  const { lastIndex, storeFirst } = driver.status();
  return lastIndex - storeFirst + 1;
}

it('a member catches up with one snapshot although the leader compacts during the transfer', async () => {
  const leader = await slowTransfer();
  leader.release('sendSnapshot');
  await write(20);
  await world.run(10);
  expect(world.nodes.get(3)?.machine.commands).toHaveLength(100);
  expect(leader.sent('snapshot')).toHaveLength(1);
});

it('the leader reads the held entries as one block, and sends them within maxMessageBytes', async () => {
  const leader = await slowTransfer({ maxMessageBytes: 8 });
  const read = vi.spyOn(leader.disk, 'read');
  leader.release('sendSnapshot');
  await world.run(10);
  expect(world.nodes.get(3)?.machine.commands).toHaveLength(80);
  expect(leader.sent('append to 3').length).toBeGreaterThan(10);
  expect(read).toHaveBeenCalledTimes(2); // the first entry, and the rest
});

it('the leader holds nothing for a member that has caught up and is partitioned again', async () => {
  const leader = await slowTransfer();
  leader.release('sendSnapshot');
  await world.run(10);
  world.network.cut(leader.driver.status().id, 3);
  await write(40);
  expect(storedEntries(leader)).toBeLessThan(15);
});

it('the leader discards held entries beyond the size of the snapshot plus snapshotBytes', async () => {
  expect(storedEntries(await slowTransfer({ snapshotBytes: 1_000 }))).toBeLessThan(15);
});

it('the leader discards held entries when an append finds the disk full', async () => {
  const leader = await slowTransfer();
  expect(storedEntries(leader)).toBeGreaterThanOrEqual(60);
  vi.spyOn(leader.disk, 'append').mockRejectedValueOnce(diskFull);
  await Promise.all([write(1), world.run(10)]);
  expect(storedEntries(leader)).toBeLessThan(15);
});

it('a snapshot that finds the disk full calls onStorageFull once, and discards held entries', async () => {
  const reported: string[] = [];
  const leader = await slowTransfer({ onStorageFull: ({ message }) => void reported.push(message) });
  vi.spyOn(leader.disk, 'createSnapshot').mockRejectedValue(diskFull);
  await write(10);
  expect(reported).toEqual(['no snapshot was taken, so the log grows: no room']);
  expect(storedEntries(leader)).toBeLessThan(25);
});

it('needsSnapshot is false on a follower that only lags', async () => {
  const leader = await world.three();
  const follower = world.nodes.get((leader.driver.status().id % 3) + 1);
  follower?.hold('append');
  await write(100);
  expect(follower?.driver.needsSnapshot).toBe(false);
});
