import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { AddressFile } from './address-file.ts';

const peer = { id: 2, host: '10.0.0.2', port: 8080 };
let directory = '';
beforeAll(async () => void (directory = await mkdtemp(join(tmpdir(), 'k8sop-addresses-'))));
afterAll(async () => await rm(directory, { recursive: true }));

it('keeps the addresses that were written last', async () => {
  const file = new AddressFile(directory);
  expect(await file.read()).toEqual([]);
  for (const port of [1, 2, 3]) file.write([{ ...peer, port }]);
  await expect.poll(() => new AddressFile(directory).read()).toEqual([{ ...peer, port: 3 }]);
  expect(await readdir(join(directory, 'scratch'))).toEqual(['addresses.json']);
});

it.each(['', 'garbage', '{}', 'null', '[null, 7, {"id":"2"}]'])('ignores a corrupt file: %s', async (text) => {
  await writeFile(join(directory, 'scratch', 'addresses.json'), text);
  expect(await new AddressFile(directory).read()).toEqual([]);
});
