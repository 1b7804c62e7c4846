import { afterEach, describe, expect, it } from 'vitest';
import { DriverWorld, failureOf } from './driver-world.ts';

let world = new DriverWorld();

afterEach(async () => {
  await world.stop();
  world = new DriverWorld();
});

const voters = [1, 2, 3];

describe('waitForLeader', () => {
  it("resolves on every node with the leader's id, before and after the election", async () => {
    const nodes = await Promise.all(voters.map((id) => world.start(id, { voters })));
    const before = nodes.map(({ driver }) => driver.waitForLeader());
    await world.run(60);
    const { id } = world.leader.driver.status();
    const after = nodes.map(({ driver }) => driver.waitForLeader());
    expect(await Promise.all([...before, ...after])).toEqual([id, id, id, id, id, id]);
  });

  it("rejects with the signal's reason while there is no majority", async () => {
    const { driver } = await world.start(1, { voters });
    const stop = new AbortController();
    const failure = failureOf(driver.waitForLeader({ signal: stop.signal }));
    await world.run(60);
    stop.abort('enough');
    expect(await failure).toBe('enough');
  });

  it('rejects with RAFT_STOPPED when the node stops', async () => {
    const { driver } = await world.start(1, { voters });
    const failure = failureOf(driver.waitForLeader());
    await driver[Symbol.asyncDispose]();
    expect(await failure).toMatchObject({ code: 'RAFT_STOPPED' });
  });
});
