import { randomUUID } from 'node:crypto';
import { mkdir, mkdtemp, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { openLevelLogStore } from './open-level-log-store.ts';
import { setAsideDataDirectory } from './quarantine.ts';
import { StagedStorages } from './staged-storages.ts';

const uuid = randomUUID();
let directory = '';

/** The uuid of the storage in `folder`. A new storage gets `newUuid`. */
async function uuidIn(folder: string, newUuid = 'new'): Promise<string> {
  await using store = await openLevelLogStore({ directory: folder, newUuid: () => newUuid });
  const { identity } = await store.load({ signal: new AbortController().signal });
  return identity.uuid;
}

async function names(): Promise<string[]> {
  return (await readdir(directory)).sort();
}

/** A `rename` that throws just before or just after its call of that number. */
function crashingRename(call: number, moment: string): typeof rename {
  let calls = 0;
  return async (from, to) => {
    calls += 1;
    if (calls < call || moment === 'after') await rename(from, to);
    if (calls === call) throw new Error('crashed');
  };
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'k8sop-staged-'));
  await uuidIn(directory, 'former');
  await uuidIn(new StagedStorages(directory).partialPath(uuid), uuid);
});
afterEach(() => rm(directory, { recursive: true, force: true }));

const renames = Array.from({ length: 10 }, (_, index) => index + 1);

// Invariant `lossless-recovery`.
it.each(renames.flatMap((call) => [['before', call] as const, ['after', call] as const]))(
  'finishes an adoption that crashed %s rename %i, and keeps the former storage whole',
  async (moment, call) => {
    const staged = new StagedStorages(directory);
    await mkdir(join(directory, 'scratch'));
    await staged.seal(uuid);
    await expect(new StagedStorages(directory, crashingRename(call, moment)).adopt(uuid)).rejects.toThrow('crashed');

    await staged.finishAdoption();
    for (const sealed of await staged.sealed()) await staged.adopt(sealed);

    expect(await names()).toEqual(['FORMAT', 'corrupt-1', 'log', 'meta', 'scratch', 'snapshots']);
    expect([await uuidIn(directory), await uuidIn(join(directory, 'corrupt-1'))]).toEqual([uuid, 'former']);
  },
);

it('quarantines a rejected storage, and leaves the one in use', async () => {
  const staged = new StagedStorages(directory);
  await staged.seal(uuid);
  const kept = await staged.reject(uuid);
  expect([await uuidIn(directory), await uuidIn(kept), await staged.sealed()]).toEqual(['former', uuid, []]);
});

it("removes a partial storage, and none of the user's files with similar names", async () => {
  const similar = [`next-${uuid}`, `next-${uuid}.partial.bak`, 'next-serial.partial'];
  for (const name of similar) await writeFile(join(directory, name), '');
  await new StagedStorages(directory).removePartial();
  expect(await names()).toEqual(['FORMAT', 'log', 'meta', ...similar, 'snapshots']);
});

it('keeps a sealed storage in place when the one in use is quarantined', async () => {
  const staged = new StagedStorages(directory);
  await staged.seal(uuid);
  await setAsideDataDirectory(directory);
  expect([await uuidIn(directory), await staged.sealed()]).toEqual(['new', [uuid]]);
});
