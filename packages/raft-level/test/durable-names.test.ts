/**
 * A power loss loses each write that no sync followed, and each new name that no sync of its directory followed,
 * however well the file itself was synced.
 */
import { appendFileSync, constants, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { configurationOf } from '@k8sop/raft-core';
import { afterAll, expect, it, vi } from 'vitest';
import { setAsideDataDirectory, writeBackupFile } from '../src/index.ts';
import { LogFileNames } from '../src/log-file-names.ts';
import { entry, newDirectory, openStore, removeDirectories, signal } from './data-directory.ts';

/** What each directory held when it was last synced. */
const durable = new Map<string, readonly string[]>();
/** The same at its first sync. */
const firstDurable = new Map<string, readonly string[]>();
/** The directories that were synced, in order. */
const directorySyncs: string[] = [];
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
        if (isDirectory) directorySyncs.push(name);
        if (isDirectory && !firstDurable.has(name)) firstDurable.set(name, readdirSync(name));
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
  const writeFile: typeof files.writeFile = async (path, data, options) => {
    await files.writeFile(path, data, options);
    synced.set(path as string, typeof options === 'object' && options?.flush === true);
  };
  return { ...files, open, writeFile };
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

it.each([1, 2])(
  "an append of %i entries is acknowledged once LevelDB's log file has a durable name, for one sync per file",
  async (count) => {
    const directory = newDirectory();
    const folder = join(directory, 'log');
    await using store = await openStore(directory);
    const files = new Set<string | undefined>();
    for (let index = 1; index <= 20; index += count) {
      const entries = Array.from({ length: count }, (_, i) => entry(index + i, 1, 'x'.repeat(512 * 1024)));
      await store.append({ truncateFrom: 0, entries, commit: 0 }, { signal });
      const newest = readdirSync(folder).findLast((name) => name.endsWith('.log'));
      expect(durable.get(folder)).toContain(newest);
      files.add(newest);
    }
    expect(files.size).toBe(3);
    expect(directorySyncs.filter((path) => path === folder)).toHaveLength(3);
  },
);

it.each([
  ['during', () => {}],
  ['after', (removal: Disposable) => removal[Symbol.dispose]()],
])('a new log file gets a durable name %s a removal that has filled the previous file', async (_, beforeAppend) => {
  const folder = newDirectory();
  const names = new LogFileNames(folder);
  const append = (name: string): Promise<void> => {
    appendFileSync(join(folder, name), 'append');
    return names.syncNewest();
  };
  await append('999999.log');
  await append('999999.log');
  const removal = names.beginRemoval();
  await append('999999.log');
  appendFileSync(join(folder, '999999.log'), 'removal');
  beforeAppend(removal);
  await append('1000000.log');
  expect(durable.get(folder)).toContain('1000000.log');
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

it('the format mark is durable before any other name, and the first watermark is synced', async () => {
  const directory = newDirectory();
  await using _store = await openStore(directory);
  expect(firstDurable.get(directory)).toEqual(['FORMAT']);
  expect(synced.get(join(directory, 'FORMAT'))).toBe(true);
  expect(synced.get(join(directory, 'meta', 'watermark'))).toBe(true);
});

it('a removed snapshot does not return after a power loss', async () => {
  const directory = newDirectory();
  await (await openStore(directory))[Symbol.asyncDispose]();
  writeFileSync(join(directory, 'snapshots', '1-1.own'), 'unfinished');
  await using _store = await openStore(directory);
  expect(durable.get(join(directory, 'snapshots'))).toEqual([]);
});

it('the corruption marker survives a power loss', async () => {
  const directory = newDirectory();
  await using store = await openStore(directory);
  await store.condemn?.('entries are missing', { signal });
  expect(synced.get(join(directory, 'meta', 'condemned'))).toBe(true);
  expect(durable.get(join(directory, 'meta'))).toContain('condemned');
});

it('quarantined files are only in their new folder after a power loss', async () => {
  const directory = newDirectory();
  await (await openStore(directory))[Symbol.asyncDispose]();
  const names = readdirSync(directory);
  const folder = await setAsideDataDirectory(directory);
  expect(durable.get(folder)).toEqual(names);
  expect(durable.get(directory)).toEqual(['corrupt-1']);
});

it('a backup survives a power loss, with its content and under its name', async () => {
  const directory = newDirectory();
  synced.clear();
  await writeBackupFile(join(directory, 'nightly'), Readable.from([Buffer.from('backup')]));
  expect([...synced]).toContainEqual([expect.stringMatching(/nightly.*\.part$/), true]);
  expect(durable.get(directory)).toEqual(['nightly']);
});

it('outside Linux, where no flag syncs a write, a small file is synced after it', async () => {
  using _platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  vi.resetModules();
  const { openSynced, overwriteSynced } = await import('../src/synced-file.ts');
  const path = join(newDirectory(), 'slot');
  await using handle = await openSynced(path);
  await overwriteSynced(handle, Buffer.from('vote'));
  expect(synced.get(path)).toBe(true);
});
