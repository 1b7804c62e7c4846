/** Small durable files: written whole, synced, and their directory synced when a name is created or removed. */
import { constants } from 'node:fs';
import { type FileHandle, mkdir, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { RaftError } from '@k8sop/raft-core';

/**
 * With this flag the write itself syncs, which saves a vote one trip through the thread pool. Outside Linux the flag is
 * missing, or does not reach further than the disk's own cache.
 */
const syncedFlag = process.platform === 'linux' ? constants.O_DSYNC : 0;

/** Makes created, renamed and removed names in a directory survive a power loss. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Creates a directory and its missing parents, durably. The path is absolute. */
export async function createDirectory(directory: string): Promise<void> {
  const first = await mkdir(directory, { recursive: true, mode: 0o700 }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error;
    // Node reports this code on a read-only file system.
    const problem = `data directory ${directory} cannot be created; mount a volume there that can be written`;
    throw new RaftError('STORAGE_FAILED', problem, { cause: error });
  });
  if (first === undefined) return;
  for (let path = directory; path.length >= first.length; path = dirname(path)) await syncDirectory(dirname(path));
}

/** As `openOrCreate`, for the two functions below. */
export async function openSynced(path: string): Promise<FileHandle> {
  return await openOrCreate(path, syncedFlag);
}

/** Replaces the whole content in place and waits for the disk. A crash may leave it torn: the content carries a checksum. */
export async function replaceSynced(handle: FileHandle, bytes: Uint8Array): Promise<void> {
  await handle.truncate(bytes.byteLength);
  await overwriteSynced(handle, bytes);
}

/** The same for content of the same size or more. */
export async function overwriteSynced(handle: FileHandle, bytes: Uint8Array): Promise<void> {
  await writeFully(handle, bytes, 0);
  if (syncedFlag === 0) await handle.datasync();
}

/** Writes all bytes at a position; one `write` may write fewer than it was given. */
export async function writeFully(handle: FileHandle, bytes: Uint8Array, position: number): Promise<void> {
  let done = 0;
  while (done < bytes.byteLength) {
    const { bytesWritten } = await handle.write(bytes, done, bytes.byteLength - done, position + done);
    done += bytesWritten;
  }
}

/** Opens for reading and writing, creating an empty file where there is none; never truncates. */
export async function openOrCreate(path: string, flags = 0): Promise<FileHandle> {
  try {
    return await open(path, constants.O_RDWR | flags);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return await open(path, constants.O_RDWR | constants.O_CREAT | constants.O_EXCL | flags, 0o600);
  }
}
