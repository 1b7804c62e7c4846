/** Writes a backup to a file, which gets its name only once it is complete and synced. */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { RaftError } from '@k8sop/raft-core';
import { fileError } from '../storage-error.ts';
import { syncDirectory } from '../synced-file.ts';

/**
 * Writes a backup, such as that of `RaftDriver.backup`, to a new file that only its owner can read. A failure leaves no file.
 * @throws `RAFT_INVALID_INPUT` if the file exists, `STORAGE_FULL`, `STORAGE_FAILED`, and the errors of `backup`.
 */
export async function writeBackupFile(file: string, backup: AsyncIterable<Uint8Array>): Promise<void> {
  assertNewFile(file);
  const partial = `${file}.${randomUUID()}.part`;
  try {
    await writeFile(partial, backup, { flag: 'wx', mode: 0o600, flush: true });
    assertNewFile(file); // another backup may have finished meanwhile
    await rename(partial, file);
    await syncDirectory(dirname(file));
  } catch (error) {
    await rm(partial, { force: true }).catch(() => {}); // the first error is the cause
    throw fileError(`cannot write the backup ${file}`, error);
  }
}

function assertNewFile(file: string): void {
  if (existsSync(file)) throw new RaftError('RAFT_INVALID_INPUT', `${file} exists; give the backup a new name`);
}
