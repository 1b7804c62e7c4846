/**
 * The corruption marker `meta/condemned`: the cluster has proven that this directory lost acknowledged data. Its files
 * may be consistent with each other, like those of an older copy, so nothing else would prevent it from opening.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from './synced-file.ts';

export const corruptionMarkerName = 'condemned';

const pathIn = (directory: string): string => join(directory, 'meta', corruptionMarkerName);

/** Durable when resolved. */
export async function markCorrupt(directory: string, reason: string): Promise<void> {
  await writeFile(pathIn(directory), reason, { flush: true, mode: 0o600 });
  await syncDirectory(join(directory, 'meta'));
}

/** Why the directory must not be used; undefined when it may be. */
export async function readCorruptionMarker(directory: string): Promise<string | undefined> {
  try {
    return (await readFile(pathIn(directory), 'utf8')) || 'acknowledged entries are missing'; // power failed while it was written
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
