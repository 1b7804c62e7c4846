/**
 * The Unix socket on which a replica serves `k8sop-raft`, so that the commands need `pods/exec` and no port. Only the replica's own user
 * can open it, also in the pod's other containers. It is not in the data directory, where it would make copies of the volume fail.
 */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { lstat, realpath } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/**
 * Pods with `hostIPC` share `/dev/shm`, and mount their volumes at the same path, so one replica can take the socket of another. A
 * command therefore sends its `storageNameOf` in this header. That name is not secret.
 */
export const storageHeader = 'k8sop-storage';
/** The response to a command that names another storage. */
export const misdirectedStatus = 421;

/** A restore or a recovery changes this name. */
export async function storageNameOf(dataDir: string): Promise<string> {
  // This entry loads LevelDB, which the main thread of a replica does not need until a command arrives.
  const { readStorageUuid } = await import('@k8sop/raft-level/internal');
  return (await readStorageUuid(dataDir)) ?? 'none';
}

/** A pod's root file system is read-only, and `/dev/shm` is not. @throws if the data directory does not exist. */
export async function controlSocketPath(dataDir: string): Promise<string> {
  const base = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();
  const hash = createHash('sha256')
    .update(await realpath(dataDir))
    .digest('hex');
  return join(base, `k8sop-raft-${process.getuid?.()}`, hash.slice(0, 24));
}

/** Every user can write to the base, so another may have created the folder first. @throws also if it does not exist. */
export async function assertPrivateFolder(socketPath: string): Promise<void> {
  const folder = dirname(socketPath);
  const found = await lstat(folder);
  if (found.isDirectory() && found.uid === process.getuid?.() && (found.mode & 0o077) === 0) return;
  throw new Error(`${folder} is not a private folder of this user; remove it, and restart the replica`);
}
