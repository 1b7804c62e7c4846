/** Streams the content of a store as a backup. */
import { RaftError } from '../errors.ts';
import type { LogStore, SnapshotSource, StoredState, WaitOptions } from '../ports/log-store.ts';
import { encodeEntries, encodeHeader } from './backup-format.ts';
import { backupSignature, FrameWriter } from './backup-frames.ts';
import { assertRestoreFinished } from './restore-marks.ts';

/** The methods of a `LogStore` that a backup needs. None of them writes. */
export type BackupSource = Pick<LogStore, 'load' | 'read' | 'openSnapshot'>;

const blockBytes = 256 * 1024;
/** Larger blocks of small entries survive garbage collections, which costs over 100 MB of memory. */
const blockEntries = 256;

/**
 * Streams a backup of a store on which no node runs. The backup has the snapshot and all entries after it, also those above the commit
 * index, because a lost leader may have acknowledged them.
 * @throws `RAFT_INVALID_INPUT` for an empty store, `STORAGE_*`, the signal's reason.
 */
export async function* createBackup(
  store: BackupSource,
  options: Partial<WaitOptions> = {},
): AsyncIterable<Uint8Array> {
  const wait = { signal: options.signal ?? new AbortController().signal };
  const stored = await store.load(wait);
  assertRestoreFinished(stored);
  if (stored.lastIndex === 0) {
    throw new RaftError('RAFT_INVALID_INPUT', 'the storage has no log; back up a member that has the data');
  }
  yield* framed(contentsOf(store, stored, wait));
}

/** Streams a backup of the newest snapshot alone, which stays readable while the node runs. */
export async function* createSnapshotBackup(store: BackupSource, wait: WaitOptions): AsyncIterable<Uint8Array> {
  const stored = await store.load(wait);
  yield* framed(contentsOf(store, { ...stored, lastIndex: stored.snapshot?.index ?? 0 }, wait));
}

/** Yields nothing before the first content, so the snapshot is open before a slow reader can let a newer one replace it. */
async function* framed(contents: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  const frames = new FrameWriter();
  let isFirst = true;
  for await (const content of contents) {
    if (isFirst) yield backupSignature.slice();
    isFirst = false;
    yield frames.next(content);
  }
}

async function* contentsOf(store: BackupSource, stored: StoredState, wait: WaitOptions): AsyncIterable<Uint8Array> {
  const { identity, hardState, snapshot, lastIndex } = stored;
  const source = snapshot === null ? undefined : await store.openSnapshot(snapshot, wait);
  try {
    yield encodeHeader({ generation: identity.generation, term: hardState.term, snapshot, lastIndex });
    if (source !== undefined) yield* chunksOf(source, wait);
  } finally {
    await source?.[Symbol.asyncDispose]();
  }
  for (let from = (snapshot?.index ?? 0) + 1; from <= lastIndex; ) {
    const to = Math.min(lastIndex, from + blockEntries - 1);
    const entries = await store.read({ from, to, maxBytes: blockBytes }, wait);
    if (entries.length === 0) throw new RaftError('STORAGE_CORRUPT', `storage returned nothing for entry ${from}`);
    yield encodeEntries(entries);
    from += entries.length;
  }
}

async function* chunksOf(source: SnapshotSource, wait: WaitOptions): AsyncIterable<Uint8Array> {
  const { sizeBytes } = source.snapshot;
  for (let at = 0; at < sizeBytes; ) {
    const chunk = await source.read(at, blockBytes, wait);
    if (chunk.byteLength === 0) throw new RaftError('STORAGE_CORRUPT', `the snapshot ends at ${at} of ${sizeBytes} B`);
    at += chunk.byteLength;
    yield chunk;
  }
}
