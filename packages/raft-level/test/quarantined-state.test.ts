/** Which quarantine folders keep a replica from counting as empty. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { configurationOf, type Entry, type LogStore } from '@k8sop/raft-core';
import { afterAll, describe, expect, it } from 'vitest';
import { setAsideDataDirectory } from '../src/quarantine.ts';
import { findQuarantinedState } from '../src/quarantined-state.ts';
import { entry, memory, newDirectory, openStore, removeDirectories, signal } from './data-directory.ts';

afterAll(removeDirectories);

type Content = (store: LogStore) => Promise<unknown>;

const election: Entry = { index: 1, term: 1, type: 'empty', data: new Uint8Array(0) };

function member(...entries: readonly Entry[]): Content {
  return async (store) => {
    await store.saveCluster({ clusterId: 'c', generation: 1 }, { signal });
    await store.saveHardState({ term: 1, vote: 1, promiseMs: 150 }, { signal });
    await store.append({ truncateFrom: 0, entries, commit: 0 }, { signal });
  };
}

function withSnapshot(sizeBytes: number): Content {
  return async (store) => {
    await member(election)(store);
    const configuration = configurationOf([{ id: 1, uuid: 'u1' }]);
    await using sink = await store.createSnapshot({ index: 1, term: 1, configuration, timing: null }, { signal });
    await sink.write(Buffer.alloc(sizeBytes), { signal });
    await sink.finish({ signal });
  };
}

/** A data directory with one quarantine folder for each content. */
async function quarantined(...contents: readonly Content[]): Promise<string> {
  const directory = newDirectory(memory);
  for (const content of contents) {
    const store = await openStore(directory);
    await content(store);
    await store[Symbol.asyncDispose]();
    await setAsideDataDirectory(directory);
  }
  return directory;
}

describe('findQuarantinedState', () => {
  it.each<[string, Content]>([
    ['a command', member(election, entry(2, 1))],
    ['a large log', member(election, entry(2, 1, 'x'.repeat(600_000)), entry(3, 1, 'x'.repeat(600_000)))],
    ['a snapshot that is not empty', withSnapshot(9)],
  ])('finds a folder with %s', async (_, content) => {
    const directory = await quarantined(content);
    expect(await findQuarantinedState(directory)).toBe(join(directory, 'corrupt-1'));
  });

  it.each<[string, Content]>([
    ['a storage that never joined', async () => {}],
    ['elections only', member(election)],
    ['the snapshot of an empty state', withSnapshot(8)],
  ])('ignores a folder with %s', async (_, content) => {
    expect(await findQuarantinedState(await quarantined(content))).toBeUndefined();
  });

  it('finds the folder of a member whose log is lost', async () => {
    const directory = await quarantined(member(election));
    rmSync(join(directory, 'corrupt-1/log'), { recursive: true });
    expect(await findQuarantinedState(directory)).toBe(join(directory, 'corrupt-1'));
  });

  it('returns the newest folder that holds a state', async () => {
    const directory = await quarantined(member(entry(1, 1)), member(entry(1, 1)), member(election));
    expect(await findQuarantinedState(directory)).toBe(join(directory, 'corrupt-2'));
  });
});
