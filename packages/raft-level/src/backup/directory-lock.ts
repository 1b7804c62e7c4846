/**
 * Acquires the lock of a data directory without writing to the directory. LevelDB holds a POSIX lock on `log/LOCK`, for which Node has no
 * API. So a temporary database, whose own lock file is a link to that file, acquires it.
 */
import { type BigIntStats, fstatSync } from 'node:fs';
import { access, constants, mkdir, readdir, readFile, stat, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { RaftError } from '@k8sop/raft-core';
import { ClassicLevel } from 'classic-level';

/**
 * `scratch` is a new path for the temporary database. A read-only directory cannot be locked, and is only checked.
 * @throws `STORAGE_FAILED` if a node runs on the directory.
 */
export async function lockDirectory(directory: string, scratch: string): Promise<AsyncDisposable | undefined> {
  const path = join(directory, 'log', 'LOCK');
  const file = await stat(path, { bigint: true }).catch(() => undefined);
  if (file === undefined) return undefined;
  if (await isOpenInThisProcess(file)) throw inUseError(directory);
  if (!(await isWritable(path))) {
    if (await isListedAsLocked(file)) throw inUseError(directory);
    return undefined;
  }
  await mkdir(scratch);
  await symlink(path, join(scratch, 'LOCK'));
  const holder = new ClassicLevel(scratch);
  await holder.open().catch((error: Error) => {
    const isLocked = (error.cause as NodeJS.ErrnoException | undefined)?.code === 'LEVEL_LOCKED';
    throw isLocked ? inUseError(directory) : error;
  });
  return { [Symbol.asyncDispose]: () => holder.close() };
}

export function inUseError(directory: string): RaftError {
  return new RaftError(
    'STORAGE_FAILED',
    `data directory ${directory} is in use; stop its node, or ask the running leader for a backup`,
  );
}

/** A POSIX lock does not exclude its own process, and closing a second descriptor would release it. */
async function isOpenInThisProcess(file: BigIntStats): Promise<boolean> {
  const descriptors = await readdir('/dev/fd').catch(() => []);
  return descriptors.some((descriptor) => {
    try {
      const { dev, ino } = fstatSync(Number(descriptor), { bigint: true });
      return dev === file.dev && ino === file.ino;
    } catch {
      return false; // closed meanwhile
    }
  });
}

/** Linux lists the locks of this PID namespace by `major:minor:inode`. */
async function isListedAsLocked({ dev, ino }: BigIntStats): Promise<boolean> {
  const major = (dev >> 8n) & 0xfffn;
  const minor = (dev & 0xffn) | ((dev >> 12n) & 0xfff00n);
  const device = [major, minor].map((number) => number.toString(16).padStart(2, '0')).join(':');
  const locks = await readFile('/proc/locks', 'utf8').catch(() => '');
  return locks.includes(` ${device}:${ino} `);
}

async function isWritable(path: string): Promise<boolean> {
  return await access(path, constants.W_OK).then(
    () => true,
    () => false,
  );
}
