/**
 * Rewrites the corrupt blocks in a backup's temporary copy of the log, so that LevelDB can read them without aborting. The records keep
 * their content, so each entry's own checksum still decides whether the backup has it. A block that cannot be split into records stays
 * corrupt: to drop its records could revive the entries that they have replaced.
 */
import { writeFile } from 'node:fs/promises';
import { corruptTables } from '../corrupt-tables.ts';
import {
  type Block,
  blockOf,
  dropFilters,
  indexesOf,
  isIntact,
  readRecords,
  type TableRecord,
  writeRecords,
} from '../table-format.ts';

/** LevelDB appends a sequence number and a type to each key. */
const tagBytes = 8;

export async function mendTables(folder: string): Promise<void> {
  for await (const { path, bytes } of corruptTables(folder)) if (mend(bytes)) await writeFile(path, bytes);
}

/** False if the table is beyond repair. */
function mend(table: Buffer): boolean {
  const { ofData } = indexesOf(table);
  const index = ofData && taggedRecords(table, ofData);
  if (ofData === undefined || index === undefined || index.length === 0) return false;
  const isIndexIntact = isIntact(table, ofData);
  const hasData = index.every((record, at) => {
    const block = blockOf(table, record);
    if (block === undefined) return false;
    return isIntact(table, block) || (isIndexIntact && mendData(table, block, index[at - 1], record));
  });
  if (!hasData || !(isIndexIntact || writeRecords(table, ofData, index))) return false;
  dropFilters(table, ofData); // they only spare reads, and a corrupt one would hide records
  return true;
}

/** The keys of a block lie above the previous key of the index, and up to its own. LevelDB aborts if it compacts keys that are out of order. */
function mendData(table: Buffer, block: Block, previous: TableRecord | undefined, own: TableRecord): boolean {
  // The first record of a key is its newest, whatever a corrupt sequence number says.
  const newest = taggedRecords(table, block)
    ?.sort(byName)
    .filter((record, at, all) => at === 0 || byName(all[at - 1] as TableRecord, record) !== 0);
  const inOrder = newest?.filter(
    (record) => (previous === undefined || byKey(previous, record) < 0) && byKey(record, own) <= 0,
  );
  return inOrder !== undefined && inOrder.length > 0 && writeRecords(table, block, inOrder);
}

function taggedRecords(table: Buffer, block: Block): TableRecord[] | undefined {
  const records = readRecords(table, block);
  return records?.every(({ key }) => key.length >= tagBytes) === true ? records : undefined;
}

/** By the key without its tag. */
function byName(a: TableRecord, b: TableRecord): number {
  return Buffer.compare(a.key.subarray(0, -tagBytes), b.key.subarray(0, -tagBytes));
}

/** LevelDB's order, in which the newest record of a name comes first. */
function byKey(a: TableRecord, b: TableRecord): number {
  const tagOf = ({ key }: TableRecord): bigint => key.readBigUInt64LE(key.length - tagBytes);
  return byName(a, b) || Number(tagOf(b) - tagOf(a));
}
