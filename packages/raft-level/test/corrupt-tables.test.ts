/** Corrupt tables of LevelDB: the start, and the backup. `bit-flips.e2e.test.ts` tries every byte at a start. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { ClassicLevel } from 'classic-level';
import { afterAll, describe, expect, it } from 'vitest';
import { readDataDirectory } from '../src/backup/backup-data-directory.ts';
import {
  entry,
  flipBit,
  memory,
  newDirectory,
  openStore,
  removeDirectories,
  reopen,
  signal,
} from './data-directory.ts';

afterAll(removeDirectories);

/** Entries 1 to 9. Each restart moves three into a table, and `table` has 4 to 6. */
async function restartedStore(): Promise<{ directory: string; table: string; bytes: Buffer }> {
  const directory = newDirectory(memory);
  for (const first of [1, 4, 7]) {
    await using store = await openStore(directory);
    await store.saveCluster({ clusterId: 'c', generation: 1 }, { signal });
    await store.saveHardState({ term: 1, vote: 1, promiseMs: 150 }, { signal });
    const entries = [0, 1, 2].map((offset) => entry(first + offset, 1));
    await store.append({ truncateFrom: 0, entries, commit: 0 }, { signal });
  }
  const tables = readdirSync(join(directory, 'log')).filter((name) => name.endsWith('.ldb'));
  const table = join(directory, 'log', tables.sort()[1] ?? '');
  return { directory, table, bytes: readFileSync(table) };
}

async function rescuedIndex(directory: string): Promise<number> {
  const write = async (chunks: AsyncIterable<Uint8Array>): Promise<void> => void (await buffer(chunks));
  return (await readDataDirectory({ directory, spareFolder: memory, write, onDataLoss: () => {} })).lastIndex;
}

/** The second byte of a table is the length of its first key. LevelDB aborts on a key of less than 8 bytes. */
function withShortKey(bytes: Buffer): Buffer {
  return Buffer.from(bytes).fill(1, 1, 2);
}

// Invariant `whole-log`.
describe('a start', () => {
  it('rejects a table on which LevelDB would abort the process', async () => {
    const { directory, table, bytes } = await restartedStore();
    writeFileSync(table, withShortKey(bytes));
    expect(await reopen(directory)).toEqual({ refused: 'STORAGE_CORRUPT' });
  });

  it("accepts the compressed tables of LevelDB's repair", async () => {
    const { directory } = await restartedStore();
    {
      await using store = await openStore(directory);
      const entries = Array.from({ length: 100 }, (_, at) => entry(10 + at, 1, 'x'.repeat(5_000)));
      await store.append({ truncateFrom: 0, entries, commit: 0 }, { signal });
    }
    await ClassicLevel.repair(join(directory, 'log'));
    expect(await reopen(directory)).toMatchObject({ state: { lastIndex: 109 } });
  });

  it('ignores a torn table that a power failure has left before LevelDB listed it', async () => {
    const { directory, bytes } = await restartedStore();
    writeFileSync(join(directory, 'log', '000099.ldb'), Buffer.from(bytes).fill(0, 0, 64));
    expect(await reopen(directory)).toMatchObject({ state: { lastIndex: 9 } });
  });
});

describe('a backup that accepts the loss of data', () => {
  it('has the entries before a corrupt one, also those in its block', async () => {
    const { directory, table, bytes } = await restartedStore();
    flipBit(table, bytes.indexOf('command 6'));
    expect(await rescuedIndex(directory)).toBe(5);
  });

  it('has all entries if only a filter is corrupt', async () => {
    const { directory, table, bytes } = await restartedStore();
    flipBit(table, bytes.indexOf('filter.'));
    expect(await rescuedIndex(directory)).toBe(9);
  });

  it('has the tables before one on which LevelDB would abort the process', async () => {
    const { directory, table, bytes } = await restartedStore();
    writeFileSync(table, withShortKey(bytes));
    expect(await rescuedIndex(directory)).toBe(3);
  });
});
