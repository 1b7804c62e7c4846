/** Verifies LevelDB's tables before it reads them: it aborts the process on some corrupt blocks, and classic-level cannot turn its checksums on. */
import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import {
  type Block,
  blockOf,
  hasFooter,
  indexesOf,
  isCompressed,
  isIntact,
  readRecords,
  varints,
} from './table-format.ts';

export interface CorruptTable {
  readonly path: string;
  readonly bytes: Buffer;
}

/** The tables with a bad checksum. LevelDB itself rejects one that has no footer or cannot be read. */
export async function* corruptTables(folder: string): AsyncGenerator<CorruptTable, void, undefined> {
  for (const path of await filesIn(folder, /^\d+\.ldb$/)) {
    const bytes = await contentOf(path);
    if (hasFooter(bytes) && !hasIntactBlocks(bytes)) yield { path, bytes };
  }
}

/**
 * The name of a corrupt table that LevelDB would read. A power failure can leave a torn table that no `MANIFEST` lists yet, and that LevelDB
 * deletes unread. A `MANIFEST` lists a table by its number and its size.
 */
export async function corruptTableInUse(folder: string): Promise<string | undefined> {
  for await (const { path, bytes } of corruptTables(folder)) {
    const name = basename(path);
    const listed = varints(Number.parseInt(name, 10), bytes.length);
    const manifests = await Promise.all((await filesIn(folder, /^MANIFEST-/)).map(contentOf));
    if (manifests.some((manifest) => withoutBlockHeaders(manifest).includes(listed))) return name;
  }
  return undefined;
}

function hasIntactBlocks(table: Buffer): boolean {
  const isGood = (block: Block | undefined): block is Block => block !== undefined && isIntact(table, block);
  const hasGoodTargets = (index: Block): boolean =>
    readRecords(table, index)?.every((record) => isGood(blockOf(table, record))) === true;
  // The blocks behind a compressed index cannot be found without decompressing it, so they stay unverified.
  return Object.values(indexesOf(table)).every(
    (index) => isGood(index) && (isCompressed(table, index) || hasGoodTargets(index)),
  );
}

/** A record of a `MANIFEST` is interrupted by a header of 7 bytes every 32 KiB. */
function withoutBlockHeaders(manifest: Buffer): Buffer {
  const blocks: Buffer[] = [];
  for (let at = 0; at < manifest.length; at += 32_768) blocks.push(manifest.subarray(at + 7, at + 32_768));
  return Buffer.concat(blocks);
}

async function filesIn(folder: string, pattern: RegExp): Promise<string[]> {
  const names = await readdir(folder).catch(() => []);
  return names.filter((name) => pattern.test(name)).map((name) => join(folder, name));
}

/** Empty if the file cannot be read: another process may have the directory open, and delete files. */
function contentOf(path: string): Promise<Buffer> {
  return readFile(path).catch(() => Buffer.alloc(0));
}
