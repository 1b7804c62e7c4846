import { expect, it } from 'vitest';
import { DiskWorld } from './disk-world.ts';

it.for([
  { type: 'string', value: 'paid' },
  { type: 'ArrayBuffer', value: new ArrayBuffer(4) },
  { type: 'DataView', value: new DataView(new ArrayBuffer(4)) },
  { type: 'Uint16Array', value: Uint16Array.of(300) },
  { type: 'undefined', value: undefined },
])('propose rejects a command of the type $type, and names it', async ({ type, value }) => {
  await using world = await DiskWorld.withCluster();
  await expect(world.leader.propose(value as never)).rejects.toThrow(`must be a Uint8Array, but has the type ${type};`);
});

it('a replayed command is a plain Uint8Array, also if the store returns a Buffer', async () => {
  await using world = await DiskWorld.withCluster();
  await world.stop(1);
  const disk = world.disk(1);
  const read = disk.read.bind(disk);
  disk.read = async (...args) => (await read(...args)).map((entry) => ({ ...entry, data: Buffer.from(entry.data) }));
  await world.start(1);
  await world.run(80);
  expect(world.node(1).machine.commands.map(({ constructor }) => constructor)).toEqual([Uint8Array]);
});
