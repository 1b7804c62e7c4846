import { afterEach, expect, it } from 'vitest';
import type { TransportHandler } from '../../src/ports/transport.ts';
import { clusterId, DriverWorld, failureOf } from './driver-world.ts';

let world = new DriverWorld();

afterEach(async () => {
  await world.stop();
  world = new DriverWorld();
});

it.each([
  { clusterId: 'other', generation: 1 },
  { clusterId, generation: 2 },
])('a member never adopts cluster id $clusterId, generation $generation, from a node that admits it', async (name) => {
  const member = await world.start(1, { voters: [1, 2] });
  const contact = await world.start(2, { voters: [1, 2] });
  world.network.attach(2, {
    ...(contact.handler as TransportHandler),
    join: async () => ({ type: 'joined', ...name }),
  });
  expect(await failureOf(member.driver.join(2))).toMatchObject({ code: 'RAFT_WRONG_CLUSTER' });
  expect(member.driver.identity).toMatchObject({ clusterId, generation: 1 });
  expect(member.log.filter((line) => line === 'saveCluster')).toHaveLength(1); // at bootstrap
});
