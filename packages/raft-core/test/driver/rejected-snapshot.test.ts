/** A node that cannot store the snapshot it needs, because its disk is full. */
import { afterEach, expect, it, vi } from 'vitest';
import { RaftError } from '../../src/errors.ts';
import { DriverWorld, type WatchedNode } from './driver-world.ts';

let world = new DriverWorld();

afterEach(async () => {
  await world.stop();
  world = new DriverWorld();
});

/** A cluster of three, and node 4, which joins it with a full disk and records its errors in `reported`. */
async function start(reported: string[]): Promise<{ leader: WatchedNode; joiner: WatchedNode; makeRoom: () => void }> {
  const leader = await world.three({ snapshotEntries: 20, trailingEntries: 0 });
  const proposals = Array.from({ length: 30 }, (_, i) => leader.driver.propose(Uint8Array.of(i)));
  await world.run(20);
  await Promise.all(proposals);
  const joiner = await world.start(4, { onStorageFull: ({ message }) => void reported.push(message) });
  const rejection = vi.spyOn(joiner.disk, 'receiveSnapshot');
  rejection.mockRejectedValue(new RaftError('STORAGE_FULL', 'no room'));
  const joined = joiner.driver.join(leader.driver.status().id);
  await world.run(10);
  await joined;
  return { leader, joiner, makeRoom: () => rejection.mockRestore() };
}

it('a node with a full disk reports it, is resent the snapshot with backoff, and gets it once there is space', async () => {
  const reported: string[] = [];
  const { leader, joiner, makeRoom } = await start(reported);
  await world.run(300);
  expect(leader.sent('snapshot')).toHaveLength(5); // immediately, and after waits of 100, 200, 400 and 800 ms
  expect(reported).toEqual(Array.from({ length: 5 }, () => 'no room'));
  makeRoom();
  await world.run(400);
  expect(joiner.driver.status().snapshotIndex).toBeGreaterThan(0);
});

it('needsSnapshot is true from an offer that the node cannot store until it has applied the snapshot', async () => {
  const { leader, joiner, makeRoom } = await start([]);
  expect([leader.driver.needsSnapshot, joiner.driver.needsSnapshot]).toEqual([false, true]);
  makeRoom();
  await world.run(50);
  expect(joiner.driver.needsSnapshot).toBe(false);
});

it('a re-elected leader resends the snapshot without backoff', async () => {
  const { leader } = await start([]);
  const { id } = leader.driver.status();
  await world.run(300);
  const before = leader.sent('snapshot').length;
  leader.driver.transferLeadership();
  await world.run(10);
  expect(world.leader).not.toBe(leader);
  world.leader.driver.transferLeadership(id);
  await world.run(20);
  expect(world.leader).toBe(leader);
  expect(leader.sent('snapshot').length).toBeGreaterThan(before);
});
