/**
 * Snapshots as files: `<index>-<term>-<checksum>.snap` once finished, `.part` while one is received (survives restarts),
 * `.own` while one is written here (removed at open).
 */
import { type FileHandle, open, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import {
  RaftError,
  type SnapshotMeta,
  type SnapshotRef,
  type SnapshotSink,
  type SnapshotSource,
} from '@k8sop/raft-core';
import type { DiskSpace } from './disk-space.ts';
import { chunkBytes, FileSink, FileSource, fileSizeOf, mismatch, snapshotFileName } from './snapshot-file.ts';
import { corrupt, storageError } from './storage-error.ts';
import { syncDirectory } from './synced-file.ts';

export class SnapshotFiles {
  readonly #directory: string;
  readonly #space: DiskSpace;
  /** The sink opened last for an announced snapshot. Each waits for the one before it. */
  #receiving: Promise<FileSink | undefined> = Promise.resolve(undefined);

  constructor(directory: string, space: DiskSpace) {
    this.#directory = directory;
    this.#space = space;
  }

  /** Whether the finished file is there, with the size that the reference gives. */
  async has(snapshot: SnapshotRef): Promise<boolean> {
    const found = await stat(this.#path(snapshotFileName(snapshot))).catch(() => undefined);
    return found?.size === fileSizeOf(snapshot.sizeBytes);
  }

  /** A sink for a snapshot made here; `seal` runs once the file has its final name, durably. */
  async create(meta: SnapshotMeta, seal: (snapshot: SnapshotRef) => Promise<void>): Promise<SnapshotSink> {
    const path = this.#path(`${meta.index}-${meta.term}.own`);
    await rm(path, { force: true });
    return await FileSink.open({
      path,
      directory: this.#directory,
      space: this.#space,
      meta,
      announced: undefined,
      seal,
    });
  }

  /**
   * A sink for an announced snapshot, positioned after the valid chunks that are already stored. Other partial files
   * are removed. It takes over from the sink before it, which may belong to a transfer that broke, or to a leader that
   * was replaced.
   */
  async receive(snapshot: SnapshotRef): Promise<SnapshotSink> {
    const opened = this.#receiving.then(async (before) => {
      await before?.supersede();
      return await this.#openPart(snapshot);
    });
    this.#receiving = opened.catch(() => undefined);
    return (await opened) ?? completedSink(snapshot);
  }

  /** Undefined: the snapshot is here, finished. */
  async #openPart(snapshot: SnapshotRef): Promise<FileSink | undefined> {
    const name = `${snapshotFileName(snapshot)}.part`;
    await this.#removeWhere((other) => other.endsWith('.part') && other !== name);
    if (await this.has(snapshot)) return undefined;
    return await FileSink.open({
      path: this.#path(name),
      directory: this.#directory,
      space: this.#space,
      meta: snapshot,
      announced: snapshot,
      seal: async () => {},
    });
  }

  async open(snapshot: SnapshotRef): Promise<SnapshotSource> {
    let handle: FileHandle;
    try {
      handle = await open(this.#path(snapshotFileName(snapshot)), 'r');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
        throw storageError(this.#directory, 'opening a snapshot', error);
      }
      throw new RaftError('STORAGE_OUT_OF_RANGE', `snapshot ${snapshot.index}-${snapshot.term} is gone`, {
        cause: error,
      });
    }
    return new FileSource(handle, snapshot, this.#directory);
  }

  /** Reads the whole snapshot once. @throws `STORAGE_CORRUPT` when a byte is not what was written. */
  async verify(snapshot: SnapshotRef): Promise<void> {
    await using source = await this.open(snapshot);
    const { signal } = new AbortController();
    let checksum = 0;
    for (let offset = 0; offset < snapshot.sizeBytes; ) {
      const chunk = await source.read(offset, chunkBytes, { signal });
      if (chunk.byteLength === 0) throw corrupt(this.#directory, `${snapshotFileName(snapshot)} ends at ${offset} B`);
      checksum = crc32(chunk, checksum);
      offset += chunk.byteLength;
    }
    if (checksum !== snapshot.checksum)
      throw corrupt(this.#directory, `${snapshotFileName(snapshot)} has another checksum`);
  }

  /** At open: removes finished snapshots other than `keep`, and unfinished local snapshots. */
  async removeOthers(keep: SnapshotRef | null): Promise<void> {
    const kept = keep === null ? '' : snapshotFileName(keep);
    await this.#removeWhere((name) => (name.endsWith('.snap') && name !== kept) || name.endsWith('.own'));
  }

  /** Removes finished snapshots that `current` replaces. One beyond it was received and waits to be installed. */
  async removeReplaced(current: SnapshotRef | null): Promise<void> {
    if (current === null) return;
    const kept = snapshotFileName(current);
    await this.#removeWhere(
      (name) => name.endsWith('.snap') && name !== kept && Number.parseInt(name, 10) <= current.index,
    );
  }

  async #removeWhere(unwanted: (name: string) => boolean): Promise<void> {
    const names = (await readdir(this.#directory)).filter(unwanted);
    await Promise.all(names.map((name) => rm(this.#path(name), { force: true })));
    if (names.length > 0) await syncDirectory(this.#directory);
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }
}

/** A sink for a snapshot that is already stored: it reports that no bytes are missing. */
function completedSink(snapshot: SnapshotRef): SnapshotSink {
  return {
    sizeBytes: snapshot.sizeBytes,
    write: () => Promise.reject(mismatch(snapshot, `more than the announced ${snapshot.sizeBytes} B arrived`)),
    finish: async () => snapshot,
    abort: async () => {},
    [Symbol.asyncDispose]: async () => {},
  };
}
