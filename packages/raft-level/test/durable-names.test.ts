/**
 * A power loss loses each write that no sync followed, and each new name that no sync of its directory followed,
 * however well the file itself was synced.
 */
import { constants, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { configurationOf } from '@k8sop/raft-core';
import { afterAll, expect, it, vi } from 'vitest';
import { entry, newDirectory, openStore, removeDirectories, signal } from './data-directory.ts';

/** What each directory held when it was last synced. */
const durable = new Map<string, readonly string[]>();
/** Whether the last write to each file has reached the disk. */
const synced = new Map<string, boolean>();

vi.mock(import('node:fs/promises'), async (original) => {
  const files = await original();
  const open: typeof files.open = async (path, flags, ...rest) => {
    const handle = await files.open(path, flags, ...rest);
    const sync = handle.sync.bind(handle);
    const datasync = handle.datasync.bind(handle);
    const write = handle.write.bind(handle) as (...args: unknown[]) => Promise<never>;
    const isDirectory = (await handle.stat()).isDirectory();
    const waits = typeof flags === 'number' && (flags & constants.O_DSYNC) !== 0;
    const name = String(path);
    return Object.assign(handle, {
      sync: async () => {
        if (isDirectory) durable.set(name, readdirSync(name));
        await sync();
        synced.set(name, true);
      },
      datasync: async () => {
        await datasync();
        synced.set(name, true);
      },
      write: async (...args: unknown[]) => {
        synced.set(name, waits);
        return await write(...args);
      },
    });
  };
  return { ...files, open };
});

afterAll(removeDirectories);

it('a new data directory is returned once all of its names would survive a power loss', async () => {
  const mount = newDirectory();
  const directory = join(mount, 'data', 'raft');
  await using _store = await openStore(directory);
  for (const path of [mount, join(mount, 'data'), directory, join(directory, 'meta')]) {
    expect({ path, names: durable.get(path) }).toEqual({ path, names: readdirSync(path) });
  }
});

it('a vote is on the disk before it is acknowledged', async () => {
  const directory = newDirectory();
  await using store = await openStore(directory);
  synced.clear();
  await store.saveHardState({ term: 2, vote: 1, promiseMs: 150 }, { signal });
  expect(synced.get(join(directory, 'meta', 'slot-a'))).toBe(true);
});

it('a finished snapshot is there after a power loss, with its content and under its name', async () => {
  const directory = newDirectory();
  await using store = await openStore(directory);
  await store.saveHardState({ term: 1, vote: 1, promiseMs: 150 }, { signal });
  await store.append({ truncateFrom: 0, entries: [entry(1, 1)], commit: 1 }, { signal });
  const configuration = configurationOf([{ id: 1, uuid: 'u1' }]);
  await using sink = await store.createSnapshot({ index: 1, term: 1, configuration, timing: null }, { signal });
  await sink.write(Buffer.from('image'), { signal });
  await sink.finish({ signal });
  const folder = join(directory, 'snapshots');
  expect(durable.get(folder)).toEqual(readdirSync(folder));
  expect(synced.get(join(folder, '1-1.own'))).toBe(true);
});
