/**
 * The content of a backup's frames, in format 1: a header in JSON, the chunks of the snapshot, and blocks of the entries after it. An
 * entry is `term u64, type u8, length u32, data`. Every later version reads this format.
 */
import { configurationProblem } from '../configuration.ts';
import { entriesSizeBytes, type Entry, entryTypeCode, entryTypeOf } from '../entry.ts';
import { RaftError } from '../errors.ts';
import { isCount, type LogIndex, type Term } from '../ids.ts';
import type { SnapshotRef } from '../snapshot.ts';
import { asciiBytes, corruptBackup } from './backup-frames.ts';

export interface BackupHeader {
  readonly generation: number;
  /** The node's term; no entry has a later one. */
  readonly term: Term;
  readonly snapshot: SnapshotRef | null;
  readonly lastIndex: LogIndex;
}

const backupFormat = 1;
const entryPrefixBytes = 13;

/** The only strings of a header are uuids, so its JSON is ASCII. */
export function encodeHeader(header: BackupHeader): Uint8Array {
  return asciiBytes(JSON.stringify({ format: backupFormat, ...header }));
}

/** @throws `STORAGE_FORMAT_NEWER`, `RAFT_INVALID_INPUT`. */
export function decodeHeader(content: Uint8Array): BackupHeader {
  const json = Array.from(content, (byte) => String.fromCharCode(byte)).join('');
  const format = Number(/^\{"format":(\d+)/.exec(json)?.[1]);
  if (format > backupFormat) throw newerBackup(`format ${format}`);
  const header = format === backupFormat ? parseHeader(json) : undefined;
  if (header === undefined) throw corruptBackup('its header is invalid');
  return header;
}

function parseHeader(json: string): BackupHeader | undefined {
  try {
    const header = JSON.parse(json) as BackupHeader;
    return isValidHeader(header) ? header : undefined;
  } catch {
    return undefined; // not JSON, or a field is missing
  }
}

function isValidHeader({ generation, term, snapshot, lastIndex }: BackupHeader): boolean {
  if (![generation, term, lastIndex].every(isCount)) return false;
  if (snapshot === null) return true;
  if (![snapshot.index, snapshot.term, snapshot.sizeBytes, snapshot.checksum].every(isCount)) return false;
  return (
    snapshot.index <= lastIndex && snapshot.term <= term && configurationProblem(snapshot.configuration) === undefined
  );
}

export function encodeEntries(entries: readonly Entry[]): Uint8Array {
  const content = new Uint8Array(entriesSizeBytes(entries) + entryPrefixBytes * entries.length);
  const view = new DataView(content.buffer);
  let at = 0;
  for (const { term, type, data } of entries) {
    view.setBigUint64(at, BigInt(term));
    view.setUint8(at + 8, entryTypeCode(type));
    view.setUint32(at + 9, data.byteLength);
    content.set(data, at + entryPrefixBytes);
    at += entryPrefixBytes + data.byteLength;
  }
  return content;
}

/** @throws `STORAGE_FORMAT_NEWER`, `RAFT_INVALID_INPUT`. */
export function decodeEntries(content: Uint8Array, firstIndex: LogIndex): readonly Entry[] {
  const view = new DataView(content.buffer, content.byteOffset, content.byteLength);
  const entries: Entry[] = [];
  for (let at = 0; at < content.byteLength; ) {
    const index = firstIndex + entries.length;
    const start = at + entryPrefixBytes;
    const end = start > content.byteLength ? start : start + view.getUint32(at + 9);
    if (end > content.byteLength) throw corruptBackup(`entry ${index} is truncated`);
    const typeCode = view.getUint8(at + 8);
    const type = entryTypeOf(typeCode);
    if (type === undefined) throw newerBackup(`an entry of type ${typeCode}`);
    entries.push({ index, term: Number(view.getBigUint64(at)), type, data: content.subarray(start, end) });
    at = end;
  }
  return entries;
}

function newerBackup(what: string): RaftError {
  return new RaftError(
    'STORAGE_FORMAT_NEWER',
    `the backup has ${what}, which only later versions know; restore it with the version that wrote it`,
  );
}
