import { Readable } from 'node:stream';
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

it('a snapshot of strings is reported with the conversion, and the node keeps running', async () => {
  await using world = new DiskWorld([1], { snapshotEntries: 5 });
  await world.start(1);
  world.node(1).machine.snapshot = () => Readable.from(['{}']) as never;
  await world.run(80);
  for (const text of 'a b c d e f'.split(' ')) await world.write(text);
  expect(world.node(1).problems[0]?.message).toMatch(/no snapshot was taken.*has the type string.*Buffer\.from/);
  expect(world.node(1).machine.commands).toHaveLength(6);
});
