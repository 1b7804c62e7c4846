/** `whole-log`: each check of a data directory, with a fault that only this check reports. `npm run lab -- mutants` disables each in turn. */
import { cpSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import {
  configurationOf,
  type Entry,
  type LogStore,
  openMemoryLogStore,
  restoreBackup,
  type SnapshotRef,
} from '@k8sop/raft-core';
import { ClassicLevel } from 'classic-level';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { type DataLoss, readDataDirectory } from '../src/backup/backup-data-directory.ts';
import { decodeChecked, encodeChecked } from '../src/checksummed-line.ts';
import { encodeEntry, encodeGeneration } from '../src/entry-codec.ts';
import { formatLine, formatVersion } from '../src/format-version.ts';
import { entryKey, generationKey } from '../src/key-codec.ts';
import { LogDatabase } from '../src/log-database.ts';
import { type Meta, slotNames } from '../src/meta-file.ts';
import { chunkBytes, snapshotFileName } from '../src/snapshot-file.ts';
import { readWatermark, type Watermark, WatermarkFile } from '../src/watermark-file.ts';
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

type Fault = (directory: string) => unknown;
type Level = ClassicLevel<Uint8Array, Uint8Array>;

const configuration = configurationOf([{ id: 1, uuid: 'u1' }]);
const image = Buffer.alloc(100);
const refOf = (index: number, content: Uint8Array): SnapshotRef => ({
  index,
  term: 2,
  configuration,
  timing: null,
  sizeBytes: content.byteLength,
  checksum: crc32(content),
});
const snapshot = refOf(2, image);
const snapshotIn = (directory: string, ref = snapshot): string => join(directory, 'snapshots', snapshotFileName(ref));

async function receive(store: LogStore, ref: SnapshotRef, content: Uint8Array): Promise<void> {
  await using sink = await store.receiveSnapshot(ref, { signal });
  await sink.write(content, { signal });
  await sink.finish({ signal });
}

async function createSnapshot(store: LogStore, index: number): Promise<void> {
  await using sink = await store.createSnapshot({ index, term: 2, configuration, timing: null }, { signal });
  await sink.write(image, { signal });
  await sink.finish({ signal });
}

/** A closed directory in term 2 and truncation generation 1, with an installed snapshot of 2 and the entries 3 to 5. */
async function filled(): Promise<string> {
  const directory = newDirectory(memory);
  await using store = await openStore(directory);
  await store.saveHardState({ term: 2, vote: 1, promiseMs: 150 }, { signal });
  await receive(store, snapshot, image);
  await store.installSnapshot(snapshot, { signal });
  await store.append({ truncateFrom: 0, entries: [entry(3, 2), entry(4, 2), entry(5, 2)], commit: 5 }, { signal });
  return directory;
}

const all =
  (...faults: readonly Fault[]): Fault =>
  async (directory) => {
    for (const fault of faults) await fault(directory);
  };
const inLog =
  (change: (level: Level) => Promise<void>): Fault =>
  async (directory) => {
    await using level: Level = new ClassicLevel(join(directory, 'log'), { keyEncoding: 'view', valueEncoding: 'view' });
    await change(level);
  };
const put = (key: Uint8Array, value: Uint8Array): Fault => inLog((level) => level.put(key, value));
const encoded = (stored: Entry): Uint8Array => encodeEntry(stored, entryKey(stored.index));
const putEntry = (stored: Entry): Fault => put(entryKey(stored.index), encoded(stored));
const lose = (...indexes: readonly number[]): Fault =>
  all(...indexes.map((index) => inLog((level) => level.del(entryKey(index)))));
const remove = (...names: readonly string[]): Fault =>
  all(
    ...names.map(
      (name): Fault =>
        (directory) =>
          rmSync(join(directory, name)),
    ),
  );
const write =
  (name: string, content: string): Fault =>
  (directory) =>
    writeFileSync(join(directory, name), content);
const lastByteChanged = (bytes: Uint8Array): Uint8Array =>
  Uint8Array.from(bytes, (byte, at) => byte ^ Number(at === bytes.length - 1));

const inSlots =
  (change: object, names: readonly string[] = slotNames): Fault =>
  (directory) => {
    for (const path of names.map((name) => join(directory, 'meta', name)))
      writeFileSync(path, encodeChecked({ ...(decodeChecked(readFileSync(path)) as Meta), ...change }));
  };
const inWatermark =
  (change: Partial<Watermark>): Fault =>
  async (directory) => {
    const path = join(directory, 'meta/watermark');
    const file = await WatermarkFile.open(path, { ...((await readWatermark(path)) as Watermark), ...change });
    await file.close();
  };
const otherVote: Fault = (directory) => {
  for (const path of slotNames.map((name) => join(directory, 'meta', name)))
    writeFileSync(path, readFileSync(path, 'utf8').replace('"vote":1', '"vote":3'));
};
const otherSnapshot: Fault = async (directory) => {
  const [other, content] = [newDirectory(memory), Buffer.alloc(100, 1)];
  await using store = await openStore(other);
  await receive(store, refOf(2, content), content);
  cpSync(snapshotIn(other, refOf(2, content)), snapshotIn(directory));
};
/** Entry 5 with a valid checksum, and another byte in its header. */
function withHeaderByte(at: number, byte: number): Fault {
  const value = Buffer.from(encoded(entry(5, 2)));
  value[at] = byte;
  value.writeUInt32BE(crc32(value.subarray(4), crc32(entryKey(5))), 0);
  return put(entryKey(5), value);
}
const malformedKey = put(Uint8Array.of(...entryKey(9), 0), Uint8Array.of(0));
const noHardState = 'both copies of the hard state are missing or corrupt';
const noSnapshot = 'the snapshot of 2 is missing or corrupt';

describe('opening a data directory', () => {
  it.each<[string, Fault, string]>([
    ['a lost tail', lose(4, 5), 'the log ends at 3, 5 was acknowledged'],
    ['a gap in the log', lose(4), 'entries 4 to 4 are missing'],
    ['a changed entry', put(entryKey(4), lastByteChanged(encoded(entry(4, 2)))), 'entry 4 has a bad checksum'],
    ['an entry without a header', put(entryKey(4), Uint8Array.of(1)), 'entry 4 has a bad checksum'],
    ['a term beyond the safe integers', withHeaderByte(5, 255), 'entry 5 has a bad checksum'],
    ['an entry of a newer type', withHeaderByte(4, 200), 'entry 5 has type 200'],
    ['a falling term', putEntry(entry(4, 1)), 'the term falls at entry 4'],
    ["a term below the snapshot's", putEntry(entry(3, 1)), 'the term falls at entry 3'],
    ["a term above the hard state's", putEntry(entry(5, 3)), "term 2 is below the last entry's term 3"],
    ['a lost truncation', inWatermark({ generation: 2 }), 'truncation generation 1, 2 was acknowledged'],
    [
      'a log from before an installed snapshot',
      all(lose(3, 4, 5), put(generationKey, encodeGeneration(0))),
      'the log ends at 2, 5 was acknowledged',
    ],
    ['a gap after the snapshot', inSlots({ firstIndex: 4 }), 'entries from 3 to 3 are in neither log nor snapshot'],
    ['a log that ends before the snapshot', inSlots({ snapshot: refOf(7, image) }), 'before the snapshot of 7'],
    ['a malformed key', malformedKey, 'the log holds a malformed key'],
    ['a malformed last key without a watermark', all(malformedKey, remove('meta/watermark')), 'a malformed key'],
    ['a lost generation', inLog((level) => level.del(generationKey)), 'the truncation generation is missing'],
    ['a changed generation', put(generationKey, lastByteChanged(encodeGeneration(1))), 'generation has a bad checksum'],
    ['a truncated generation', put(generationKey, Uint8Array.of(1)), 'generation has a bad checksum'],
    ['a lost watermark', remove('meta/watermark'), 'the watermark is missing'],
    ['a vote without a watermark or a log', all(lose(3, 4, 5), remove('meta/watermark')), 'the watermark is missing'],
    [
      'a changed watermark',
      (directory) => flipBit(join(directory, 'meta/watermark'), 35),
      'watermark has a bad checksum',
    ],
    ['a truncated watermark', write('meta/watermark', 'short'), 'the watermark has a bad checksum'],
    ['a log alone', remove('meta/watermark', 'meta/slot-a', 'meta/slot-b'), noHardState],
    ['a watermark alone', all(lose(3, 4, 5), remove('meta/slot-a', 'meta/slot-b')), noHardState],
    ['a changed vote', otherVote, noHardState],
    ['a hard state without a term', inSlots({ hardState: { vote: 1 } }), noHardState],
    ['a snapshot without a configuration', inSlots({ snapshot: { ...snapshot, configuration: {} } }), noHardState],
    ['an older hard state', inSlots({ seq: 1 }), 'the hard state found is number 1, 3 was acknowledged'],
    ['a corruption marker', write('meta/condemned', 'the leader has entry 6'), 'the leader has entry 6'],
    ['an empty corruption marker', write('meta/condemned', ''), 'acknowledged entries are missing'],
    ['a lost snapshot', (directory) => rmSync(snapshotIn(directory)), noSnapshot],
    ['a snapshot that lost its last zeros', (directory) => truncateSync(snapshotIn(directory), 50), noSnapshot],
    ['a snapshot with other valid chunks', otherSnapshot, noSnapshot],
    ['a lost FORMAT', remove('FORMAT'), 'FORMAT is missing'],
    ['a changed FORMAT', write('FORMAT', 'k8sop-raft 1 00000000\n'), 'FORMAT is unreadable'],
    ['a newer FORMAT', write('FORMAT', formatLine(formatVersion + 1)), `has format ${formatVersion + 1}`],
  ])('rejects %s', async (_, fault, problem) => {
    const directory = await filled();
    await fault(directory);
    await expect(openStore(directory)).rejects.toThrow(problem);
  });

  it.each<[string, Fault, number]>([
    ['an intact log', all(), 5],
    ['a truncation that the watermark lacks', all(lose(5), put(generationKey, encodeGeneration(2))), 4],
    ['a compacted entry that is still stored', putEntry(entry(1, 1)), 5],
    ['an older first copy of the hard state', inSlots({ seq: 1 }, ['slot-a']), 5],
    ['an older second copy of the hard state', inSlots({ seq: 1 }, ['slot-b']), 5],
    [
      'the log that a snapshot has replaced',
      all(put(generationKey, encodeGeneration(0)), inWatermark({ generation: 0 })),
      2,
    ],
  ])('accepts %s', async (_, fault, lastIndex) => {
    const directory = await filled();
    await fault(directory);
    expect(await reopen(directory)).toMatchObject({ state: { lastIndex } });
    expect(await reopen(directory)).toMatchObject({ state: { lastIndex } });
  });

  it('removes the unacknowledged entries after a gap, so that an append cannot revive them', async () => {
    const directory = await filled();
    await putEntry(entry(7, 2))(directory);
    await using store = await openStore(directory);
    await store.append({ truncateFrom: 0, entries: [entry(6, 2)], commit: 5 }, { signal });
    await store[Symbol.asyncDispose]();
    expect(await reopen(directory)).toMatchObject({ state: { lastIndex: 6 } });
  });
});

describe('backing up a corrupt data directory', () => {
  /** Resolves with the indexes of the commands that a restore of the backup has in its log. */
  async function restoredCommands(fault: Fault, onDataLoss?: (loss: DataLoss) => void): Promise<readonly number[]> {
    const directory = await filled();
    await fault(directory);
    await using store = openMemoryLogStore({ uuid: 'restored' });
    const write = async (backup: AsyncIterable<Uint8Array>): Promise<void> => {
      await restoreBackup(backup, store, { id: 1, restoreId: 'restored', signal });
    };
    await readDataDirectory({ directory, spareFolder: memory, write, ...(onDataLoss && { onDataLoss }) });
    const { firstIndex: from, lastIndex: to } = await store.load({ signal });
    const entries = await store.read({ from, to, maxBytes: 1e6 }, { signal });
    return entries.filter(({ type }) => type === 'command').map(({ index }) => index);
  }

  it.each<[string, Fault, number[]]>([
    ['a lost tail', lose(5), [3, 4]],
    ['a gap in the log', lose(4), [3]],
    ['a changed entry', put(entryKey(4), lastByteChanged(encoded(entry(4, 2)))), [3]],
    ['a falling term', putEntry(entry(4, 1)), [3]],
    ["a term above the hard state's", putEntry(entry(5, 3)), [3, 4]],
    ['a lost watermark', remove('meta/watermark'), [3, 4, 5]],
    ['a lost truncation', inWatermark({ generation: 2 }), []],
    ['a log that LevelDB cannot open', write('log/CURRENT', 'MANIFEST-999999\n'), []],
  ])('keeps the snapshot and the intact entries after %s, and reports the loss', async (_, fault, commands) => {
    const losses: DataLoss[] = [];
    expect(await restoredCommands(fault, (loss) => losses.push(loss))).toEqual(commands);
    const problem = expect.stringMatching(/k8sop-level-\w+ is corrupt/);
    expect(losses).toEqual([{ problem, lastIndex: 2 + commands.length, knownTo: 5 }]);
  });

  it('reports no loss for an intact directory', async () => {
    expect(await restoredCommands(all(), () => expect.unreachable())).toEqual([3, 4, 5]);
  });

  it('rejects a lost tail unless the caller accepts the loss', async () => {
    await expect(restoredCommands(lose(5))).rejects.toThrow('the log ends at 4, 5 was acknowledged');
  });

  it.each<[string, Fault, string]>([
    ['a lost snapshot', (directory) => rmSync(snapshotIn(directory)), noSnapshot],
    ['a lost hard state', remove('meta/slot-a', 'meta/slot-b'), noHardState],
  ])('rejects %s, and advises another replica', async (_, fault, problem) => {
    await expect(restoredCommands(fault, () => {})).rejects.toThrow(`${problem}; back up the directory of another`);
  });
});

describe('reading the log', () => {
  it.each<[string, Fault, string]>([
    ['a lost last entry', lose(5), 'is missing'],
    ['a lost entry before others', lose(4), 'is missing'],
    ['a changed entry', put(entryKey(4), lastByteChanged(encoded(entry(4, 2)))), 'has a bad checksum'],
  ])('reports %s', async (_, fault, problem) => {
    const directory = await filled();
    await fault(directory);
    const database = await LogDatabase.open(directory);
    const read = await database.read({ from: 3, to: 5, maxBytes: 1_000 }).finally(() => database.close());
    expect(read.problem).toBe(problem);
  });
});

describe('a snapshot', () => {
  const content = Buffer.alloc(2 * chunkBytes + 10, 'state ');
  const announced = refOf(9, content);
  const mismatch = { code: 'RAFT_SNAPSHOT_MISMATCH' };

  it('is not read from a changed chunk', async () => {
    const directory = await filled();
    await using store = await openStore(directory);
    flipBit(snapshotIn(directory), 20);
    await using source = await store.openSnapshot(snapshot, { signal });
    await expect(source.read(0, 100, { signal })).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
  });

  it('accepts no more bytes than were announced', async () => {
    await using store = await openStore(await filled());
    await using sink = await store.receiveSnapshot(refOf(9, image), { signal });
    await expect(sink.write(content, { signal })).rejects.toMatchObject(mismatch);
  });

  it.each([
    ['size', { sizeBytes: content.byteLength + 1 }],
    ['checksum', { checksum: 1 }],
  ])('does not finish with another %s than was announced', async (_, other) => {
    await using store = await openStore(await filled());
    await expect(receive(store, { ...announced, ...other }, content)).rejects.toMatchObject(mismatch);
  });

  it('resumes after its last full chunk, if a crash came before its rename', async () => {
    const directory = await filled();
    await using store = await openStore(directory);
    await receive(store, announced, content);
    cpSync(snapshotIn(directory, announced), `${snapshotIn(directory, announced)}.part`);
    rmSync(snapshotIn(directory, announced));
    await using sink = await store.receiveSnapshot(announced, { signal });
    expect(sink.sizeBytes).toBe(2 * chunkBytes);
  });

  it('is received again from the start after a failed sync', async () => {
    const directory = await filled();
    await using store = await openStore(directory);
    await using file = await open(join(directory, 'FORMAT'));
    using _sync = vi.spyOn(Object.getPrototypeOf(file), 'sync').mockRejectedValueOnce(new Error('EIO'));
    await expect(receive(store, announced, content)).rejects.toThrow('EIO');
    await using sink = await store.receiveSnapshot(announced, { signal });
    expect(sink.sizeBytes).toBe(0);
  });

  it('is not installed from a truncated file', async () => {
    const directory = await filled();
    await using store = await openStore(directory);
    await receive(store, announced, content);
    truncateSync(snapshotIn(directory, announced), chunkBytes);
    await expect(store.installSnapshot(announced, { signal })).rejects.toThrow('no finished snapshot 9-2 is here');
  });

  it('stays installable when an older one is compacted', async () => {
    await using store = await openStore(await filled());
    await receive(store, announced, content);
    await store.compact(3, { signal });
    await store.installSnapshot(announced, { signal });
    expect(await store.load({ signal })).toMatchObject({ snapshot: announced });
  });

  it('does not replace a newer one', async () => {
    await using store = await openStore(await filled());
    await createSnapshot(store, 5);
    await createSnapshot(store, 4);
    expect(await store.load({ signal })).toMatchObject({ snapshot: { index: 5 } });
  });

  it('limits the compaction', async () => {
    await using store = await openStore(await filled());
    await expect(store.compact(4, { signal })).rejects.toThrow('the snapshot ends at 2');
  });
});
