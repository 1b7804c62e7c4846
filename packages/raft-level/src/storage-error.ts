/** Turns errors of the file system and LevelDB into the storage codes of raft-core. */
import { RaftError } from '@k8sop/raft-core';

const rejoinAdvice = '; quarantine it (its files are kept) and let the node rejoin as a new member';
/** LevelDB's error for a read beyond the end of a table. */
const truncatedTable = /\.ldb: Invalid argument/;

/** `STORAGE_CORRUPT`, naming the directory and what to do. Nothing is ever deleted to recover. */
export function corrupt(directory: string, what: string, cause?: unknown): RaftError {
  return new RaftError('STORAGE_CORRUPT', `data directory ${directory} is corrupt: ${what}${rejoinAdvice}`, { cause });
}

/** The message of `corrupt` without its advice, which is for a node that starts. */
export function corruptionOf({ message }: RaftError): string {
  return message.replace(rejoinAdvice, '');
}

/**
 * Codes pass through; a full disk is `STORAGE_FAILED` here, because a write that began may have been partly written.
 */
export function storageError(directory: string, what: string, error: unknown): RaftError {
  if (error instanceof RaftError) return error;
  const text = describe(error).replaceAll(directory, '…'); // the directory's name must not affect the classification
  if (isDiskFull(error)) {
    return new RaftError(
      'STORAGE_FAILED',
      `the disk of ${directory} ran full during ${what} (${text}); nothing acknowledged is lost: free space or enlarge the volume, then start the node again`,
      { cause: error },
    );
  }
  if (
    /corrupt|checksum mismatch|bad block|truncated block|not an sstable|missing files|no such file|CURRENT file/i.test(
      text,
    )
  )
    return corrupt(directory, `${what}: ${text}`, error);
  // A file system can return EINVAL for an intact table too, so this does not prove corruption.
  if (truncatedTable.test(text)) {
    return new RaftError(
      'STORAGE_FAILED',
      `a table of the log in ${directory} is unusable, and probably truncated (${text}). If the other nodes have a leader, start this node ` +
        'on an empty directory, and it rejoins. Otherwise keep this directory, and restore a backup of another node, or an earlier backup',
      { cause: error },
    );
  }
  if (/LEVEL_LOCKED|lock .*(held|unavailable)|already held/i.test(text)) {
    return new RaftError(
      'STORAGE_FAILED',
      `data directory ${directory} is in use by another process; give each node its own`,
      { cause: error },
    );
  }
  if (/EACCES|EPERM|EROFS|permission denied|read-only/i.test(text)) {
    return new RaftError(
      'STORAGE_FAILED',
      `data directory ${directory} is not writable (${text}); check owner, mode and mount`,
      { cause: error },
    );
  }
  return new RaftError('STORAGE_FAILED', `${what} in ${directory} failed: ${text}`, { cause: error });
}

/** For the files of backups and restores: gives a code to a failed system call. Any other error passes through. */
export function fileError(what: string, error: unknown): unknown {
  if (!(error instanceof Error && 'syscall' in error)) return error;
  if (!isDiskFull(error)) return new RaftError('STORAGE_FAILED', `${what}: ${error.message}`, { cause: error });
  return new RaftError('STORAGE_FULL', `${what}: ${error.message}; free space or use another disk`, { cause: error });
}

/** No space, whether reported by the file system, a quota, a limit of the process, or a LevelDB message. */
export function isDiskFull(error: unknown): boolean {
  return /ENOSPC|EDQUOT|EFBIG|no space left|quota exceeded|file too large/i.test(describe(error));
}

/** Whether `storageError` has reported a table that is probably truncated. */
export function isTruncatedTable(error: unknown): error is RaftError {
  return error instanceof RaftError && truncatedTable.test(error.message);
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code } = error as { code?: string };
  const inner = error.cause === undefined ? '' : `: ${describe(error.cause)}`;
  return `${code === undefined ? '' : `${code} `}${error.message}${inner}`;
}
