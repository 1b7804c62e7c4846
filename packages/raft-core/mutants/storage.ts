/** Disabled checks of `raft-level`: recovery, durable names, snapshots and backups. */
import type { Mutant } from './mutant.ts';

/** A part of the test's name, the declaration, its tokens, and their replacement. */
type Row = readonly [test: string, within: string, find: string, replace: string];

function mutantsOf(rule: string, file: string, rows: readonly Row[]): readonly Mutant[] {
  return rows.map(([test, within, find, replace]) => {
    const name = `${within} without \`${find}\``;
    return {
      name,
      rule: `raft-level ${rule}`,
      package: 'raft-level',
      within,
      find,
      replace,
      test: [`test/${file}.test.ts`, test],
    };
  });
}

const recovery: readonly Row[] = [
  ['a lost tail', 'recoverLog', 'if (lastIndex < acknowledged)', 'if (false)'],
  ['a gap in the log', 'recoverLog', 'index === lastIndex + 1', 'true'],
  ['a changed entry', 'recoverLog', 'index <= acknowledged || lastIndex < acknowledged', 'false'],
  ['a falling term', 'recoverLog', 'entry.term >= lastTerm', 'true'],
  ["a term below the snapshot's", 'recoverLog', 'meta.snapshot?.term', '0'],
  ["a term above the hard state's", 'recoverLog', 'meta.hardState.term < lastTerm', 'false'],
  ['a lost truncation', 'recoverLog', 'watermark.generation > generation', 'false'],
  ['a gap after the snapshot', 'recoverLog', 'meta.firstIndex > snapshotIndex + 1', 'false'],
  ['ends before the snapshot', 'recoverLog', 'lastIndex < snapshotIndex', 'false'],
  ['a truncation that the watermark lacks', 'recoverLog', 'watermark.generation === generation', 'true'],
  ['a compacted entry', 'recoverLog', 'index < meta.firstIndex', 'false'],
  ['unacknowledged entries after a gap', 'openParts', 'log.cutFrom > 0', 'false'],
  ['a corruption marker', 'recoverState', 'marker !== undefined', 'false'],
  ['the log that a snapshot has replaced', 'recoverState', 'current < meta.logGeneration', 'false'],
  ['a lost snapshot', 'recoverState', 'if (meta.snapshot)', 'if (false)'],
  ['a changed watermark', 'readMeta', "watermark === 'damaged'", 'false'],
  ['an older first copy', 'readMeta', 'a.seq >= b.seq', 'true'],
  ['a watermark alone', 'readMeta', "watermark === 'absent' &&", ''],
  ['a log alone', 'readMeta', '(await database.lastIndex()) === 0', 'true'],
  ['a vote without a watermark', 'readMeta', 'meta.seq === 1', 'true'],
  ['a changed vote', 'readMeta', 'if (meta === undefined)', 'if (false)'],
  ['a lost watermark', 'readMeta', "if (watermark === 'absent')", 'if (false)'],
  ['an older hard state', 'readMeta', 'meta.seq < watermark.metaSeq', 'false'],
  ['a lost generation', 'readMeta', '(await database.generation()) === undefined', 'false'],
  ['a truncated watermark', 'readWatermark', 'bytes.byteLength !== recordBytes', 'false'],
  ['a changed watermark', 'readWatermark', 'view.getUint32(0) !== crc32(…)', 'false'],
  ['a changed vote', 'decodeChecked', 'match[1] !==', 'false && match[1] !=='],
  ['a hard state without a term', 'parseMeta', 'valid &&', ''],
  ['a snapshot without a configuration', 'parseMeta', 'isConfiguration(…)', 'true'],
  ['an entry without a header', 'decodeEntry', 'value.byteLength < headerBytes', 'false'],
  ['a changed entry', 'decodeEntry', 'view.getUint32(0) !== crc32(…)', 'false'],
  ['beyond the safe integers', 'decodeEntry', '!Number.isSafeInteger(term)', 'false'],
  ['an entry of a newer type', 'decodeEntry', 'type === undefined', 'false'],
  ['a truncated generation', 'decodeGeneration', 'value.byteLength !== 12', 'false'],
  ['a changed generation', 'decodeGeneration', 'view.getUint32(0) !== crc32(…)', 'false'],
  ['a changed generation', 'LogDatabase.generation', 'generation === undefined', 'false'],
  ['a malformed key', 'LogDatabase.records', 'index === undefined', 'false'],
  ['a malformed last key', 'LogDatabase.lastIndex', 'index === undefined', 'false'],
  [
    'a lost last entry',
    'LogDatabase.read',
    'if (rows.length === 0) return {…}',
    'if (rows.length === 0) return { entries }',
  ],
  ['a lost entry before others', 'LogDatabase.read', 'indexOfKey(key) !== index', 'false'],
  ['reports a changed entry', 'LogDatabase.read', 'entry === undefined', 'false'],
  ['a lost FORMAT', 'claimDirectory', '!names.includes(fileName)', 'false'],
  ['a changed FORMAT', 'assertReadable', 'content !== formatLine(version)', 'false'],
  ['a newer FORMAT', 'assertReadable', 'version > formatVersion', 'false'],
];

const snapshots: readonly Row[] = [
  ['other valid chunks', 'SnapshotFiles.verify', 'checksum !== snapshot.checksum', 'false'],
  ['lost its last zeros', 'readChunk', 'whole &&', ''],
  ['a changed chunk', 'readChunk', 'view.getUint32(4) === crc32(content)', 'true'],
  ['a changed chunk', 'FileSource.read', 'content === undefined || content.byteLength <= within', 'false'],
  ['no more bytes', 'FileSink.write', 'this.sizeBytes + chunk.byteLength > limit', 'false'],
  ['another size', 'FileSink.#finish', 'announced.sizeBytes !== sizeBytes', 'false'],
  ['another checksum', 'FileSink.#finish', 'announced.checksum !== snapshot.checksum', 'false'],
  ['after a failed sync', 'FileSink.#sync', 'await this.abort();', ''],
  ['its last full chunk', 'validChunks', 'content.byteLength < chunkBytes', 'false'],
  ['a truncated file', 'SnapshotFiles.has', 'found?.size === fileSizeOf(…)', 'found !== undefined'],
  ['a truncated file', 'LevelLogStore.installSnapshot', '!(await snapshots.has(snapshot))', 'false'],
  ['an intact log', 'SnapshotFiles.removeOthers', 'name !== kept', 'true'],
  ['stays installable', 'SnapshotFiles.removeReplaced', 'Number.parseInt(name, 10) <= current.index', 'true'],
  ['does not replace a newer one', 'LevelLogStore.createSnapshot', 'snapshot.index > (…)', 'true'],
  ['limits the compaction', 'LevelLogStore.compact', 'firstIndex > limit', 'false'],
];

export const storageMutants: readonly Mutant[] = [
  ...mutantsOf('recovery', 'recovery-guards', recovery),
  ...mutantsOf('snapshots', 'recovery-guards', snapshots),
  ...mutantsOf('snapshots', 'level-log-store', [
    ['is not mistaken for a corrupt snapshot', 'recoverState', '!isLost', 'false'],
  ]),
  ...mutantsOf('names', 'durable-names', [
    ['has a durable name', 'LogDatabase.write', 'this.#names.syncNewest()', 'Promise.resolve()'],
    ['has a durable name', 'LogDatabase.#put', 'this.#names.syncNewest()', 'Promise.resolve()'],
    ['during a removal', 'LogFileNames.syncNewest', '!this.#isRemoving', 'true'],
    ['after a removal', 'LogFileNames.beginRemoval', 'this.close();', ''],
  ]),
  ...mutantsOf('backups', 'backup', [
    ['a file inside the directory', 'backupDataDirectory', 'file.startsWith(directory + sep)', 'false'],
    ['only marked as corrupt', 'backupCopy', 'marker === undefined', 'true'],
    ['open in this process', 'lockDirectory', 'await isOpenInThisProcess(file)', 'false'],
    ['rejects a used directory', 'createStore', 'names.some(isForeign)', 'false'],
    ['leaves no file after', 'restoreDataDirectory', 'await removeStore(directory);', ''],
  ]),
  ...mutantsOf('backups', 'backup-guards', [
    ['rejects a newer format', 'readDataDirectory', 'assertReadable(…);', ''],
    ['a directory that another process', 'readDataDirectory', 'await lockDirectory(…)', 'undefined'],
    ['a read-only directory', 'lockDirectory', 'await isListedAsLocked(file)', 'false'],
    ['changes during the copy', 'copyState', '!isDeepStrictEqual(before, after)', 'false'],
    ['keeps a store that appears', 'createStore', 'identity.startCount === 1', 'true'],
    ['before it reads the backup', 'writeBackupFile', 'assertNewFile(file); const', 'const'],
    ['appears while it writes', 'writeBackupFile', 'assertNewFile(file); await', 'await'],
  ]),
];
