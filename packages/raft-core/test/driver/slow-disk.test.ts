/** What the driver knows of a disk that does not finish a write: whether it is slow or full, and for how long. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { RaftError } from '../../src/errors.ts';
import type { TraceEvent } from '../../src/inspect/trace-event.ts';
import { DriverWorld, failureOf, type WatchedNode } from './driver-world.ts';

let world: DriverWorld;
let leader: WatchedNode;
let slowWrites: TraceEvent[];

beforeEach(async () => {
  world = new DriverWorld();
  slowWrites = [];
  const trace = (event: TraceEvent): void => void (event.type === 'slowWrite' && slowWrites.push(event));
  leader = await world.three({ tracer: { trace } });
});
afterEach(() => world.stop());

async function write(ticks: number): Promise<void> {
  void failureOf(leader.driver.propose(Uint8Array.of(1)));
  await world.turn();
  await world.run(ticks);
}

function fillDisk() {
  return vi.spyOn(leader.disk, 'append').mockRejectedValue(new RaftError('STORAGE_FULL', 'no room'));
}

it('traces a write that is pending for over 1 s, once a minute', async () => {
  leader.hold('append');
  await write(95);
  expect(slowWrites).toEqual([]);
  await world.run(10);
  expect(slowWrites).toMatchObject([{ node: leader.driver.status().id, pendingMs: expect.closeTo(1_000, -2) }]);
  world.clock.freeze(59_000);
  await world.run(90);
  expect(slowWrites).toHaveLength(1);
  await world.run(20);
  expect(slowWrites).toHaveLength(2);
});

it('does not blame the disk for a pause of the process, or for a write that has finished', async () => {
  leader.hold('append');
  await write(1);
  world.clock.freeze(3_000);
  await world.run(2);
  leader.release('append');
  await world.run(200);
  expect(slowWrites).toEqual([]);
});

it('a leader with a full disk transfers leadership after an election timeout, and traces no slow write', async () => {
  fillDisk();
  await write(20);
  expect(world.leader).not.toBe(leader);
  await world.run(100);
  expect(slowWrites).toEqual([]);
});

it('a leader whose disk has space again stays during a slow write', async () => {
  const full = fillDisk();
  await write(1);
  full.mockRestore();
  await world.run(10);
  leader.hold('append');
  await write(50);
  expect(world.leader).toBe(leader);
});
