/** Backups of data directories, and their restores. `full-disk.e2e.test.ts` has full and read-only disks, and other processes. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { maxEntryBytes, startRaftDriver } from '@k8sop/raft-core';
import { nodeDefaults } from '@k8sop/raft-core/node';
import { MemoryNetwork, MemoryStateMachine } from '@k8sop/raft-core/testing';
import { afterAll, describe, expect, it } from 'vitest';
import { markCorrupt } from '../src/corruption-marker.ts';
import { backupDataDirectory, restoreDataDirectory, writeBackupFile } from '../src/index.ts';
import {
  contentOf,
  entry,
  filesIn,
  flipBit,
  newDirectory,
  openStore,
  removeDirectories,
  signal,
} from './data-directory.ts';

afterAll(removeDirectories);

/** A backup in format 1. Never regenerate it: every later version must restore it. */
const fixture = join(import.meta.dirname, 'golden/format-1.backup');
const fixtureValues = ['in the snapshot', 'in the log'];

const newFile = (): string => join(newDirectory(), 'backup');
const bytesIn = (directory: string): unknown =>
  filesIn(directory).map((path) => [path, statSync(path).mtimeMs, readFileSync(path, 'base64')]);

async function restored(file = fixture): Promise<string> {
  const directory = newDirectory();
  await restoreDataDirectory({ file, directory, id: 2 });
  return directory;
}

/** Runs a node on the directory until it leads. */
async function valuesIn(directory: string): Promise<readonly string[]> {
  await using store = await openStore(directory);
  const stateMachine = new MemoryStateMachine();
  const transport = new MemoryNetwork().transport(2);
  await using node = await startRaftDriver({ id: 2, store, transport, stateMachine, ...nodeDefaults() });
  await node.enter({ contacts: [1, 2, 3] });
  await node.waitForLeader();
  await node.readIndex();
  return stateMachine.commands.map((command) => Buffer.from(command).toString());
}

describe('restoreDataDirectory', () => {
  it('restores a backup of format 1', async () => {
    expect(await valuesIn(await restored())).toEqual(fixtureValues);
  });

  it('draws a new uuid and cluster id for each restore', async () => {
    await using first = await openStore(await restored());
    await using second = await openStore(await restored());
    const [a, b] = await Promise.all([first.load({ signal }), second.load({ signal })]);
    expect(a.identity.uuid).not.toBe(b.identity.uuid);
    expect(a.identity.clusterId).not.toBe(b.identity.clusterId);
  });

  it('rejects a used directory, and leaves it unchanged', async () => {
    const directory = await restored();
    const before = bytesIn(directory);
    await expect(restoreDataDirectory({ file: fixture, directory, id: 1 })).rejects.toThrow('move it aside');
    expect(bytesIn(directory)).toEqual(before);
  });

  it('leaves no file after a missing or truncated backup', async () => {
    const options = { file: newFile(), directory: newDirectory(), id: 1 };
    await expect(restoreDataDirectory(options)).rejects.toThrow(`cannot restore ${options.file}`);
    writeFileSync(options.file, readFileSync(fixture).subarray(0, -1));
    await expect(restoreDataDirectory(options)).rejects.toThrow('it is truncated');
    expect(readdirSync(options.directory)).toEqual([]);
  });
});

describe('backupDataDirectory', () => {
  it('keeps entries of every size, reports the last, and leaves the directory unchanged', async () => {
    const options = { directory: newDirectory(), file: newFile() };
    const sizes = [maxEntryBytes, maxEntryBytes, ...Array.from({ length: 4_998 }, (_, i) => i % 9)];
    const entries = sizes.map((size, i) => entry(i + 1, 3, 'x'.repeat(size)));
    await using source = await openStore(options.directory);
    await source.saveHardState({ term: 4, vote: 0, promiseMs: 150 }, { signal });
    await source.append({ truncateFrom: 0, entries, commit: 0 }, { signal });
    const content = await contentOf(source);
    await source[Symbol.asyncDispose]();
    const before = bytesIn(options.directory);
    expect(await backupDataDirectory(options)).toMatchObject({ lastTerm: 3, lastIndex: 5_000, warnings: [] });
    expect(bytesIn(options.directory)).toEqual(before);
    await using target = await openStore(await restored(options.file));
    expect((await contentOf(target)).entries.slice(0, -2)).toEqual(content.entries);
  });

  it('reads a directory that is only marked as corrupt, with a warning', async () => {
    const options = { directory: await restored(), file: newFile() };
    await markCorrupt(options.directory, 'the leader lacks entry 3');
    const { warnings } = await backupDataDirectory(options);
    expect(warnings).toEqual([expect.stringContaining('the leader lacks entry 3')]);
    expect(await valuesIn(await restored(options.file))).toEqual(fixtureValues);
  });

  it('rejects a corrupt snapshot, and names the directory', async () => {
    const directory = await restored();
    for (const path of filesIn(join(directory, 'snapshots'))) flipBit(path, 10);
    await expect(backupDataDirectory({ directory, file: newFile() })).rejects.toThrow(`${directory} is corrupt`);
  });

  it('rejects a directory that is open in this process', async () => {
    const directory = await restored();
    await using _store = await openStore(directory);
    await expect(backupDataDirectory({ directory, file: newFile() })).rejects.toThrow('is in use; stop its node');
  });

  it('rejects an existing file, and a file inside the directory', async () => {
    const options = { directory: await restored(), file: newFile() };
    await backupDataDirectory(options);
    await expect(backupDataDirectory(options)).rejects.toThrow('give the backup a new name');
    await expect(backupDataDirectory({ ...options, file: join(options.directory, 'b') })).rejects.toThrow('is inside');
  });
});

it('writeBackupFile leaves no file when its stream fails', async () => {
  async function* failing(): AsyncIterable<Uint8Array> {
    yield Uint8Array.of(1);
    throw new Error('the node has stopped');
  }
  const folder = newDirectory();
  await expect(writeBackupFile(join(folder, 'backup'), failing())).rejects.toThrow('the node has stopped');
  expect(readdirSync(folder)).toEqual([]);
});
