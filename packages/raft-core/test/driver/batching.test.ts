/** Proposals that arrive while the leader writes to its disk. */
import { expect, it, onTestFinished } from 'vitest';
import { DriverWorld } from './driver-world.ts';

it.each([
  { trigger: 'the end of the write', act: (world: DriverWorld) => world.leader.release('append') },
  { trigger: 'the next tick', act: (world: DriverWorld) => world.clock.advance(10) },
])('proposals during a write share one append per follower, which $trigger sends', async ({ act }) => {
  const world = new DriverWorld();
  onTestFinished(() => world.stop());
  const leader = await world.three();
  const before = leader.sent('append').length;
  leader.hold('append');
  const proposals = [];
  for (let command = 0; command < 5; command++) {
    proposals.push(leader.driver.propose(Uint8Array.of(command)));
    await world.turn();
  }
  expect(leader.sent('append')).toHaveLength(before + 2);
  act(world);
  await world.turn();
  expect(leader.sent('append')).toHaveLength(before + 4);
  leader.release('append');
  await Promise.all(proposals);
});
