import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Overwrites the middle of each file in which LevelDB keeps the entries of a stopped node. */
export async function corruptLog(dataDir: string): Promise<void> {
  const names = await readdir(join(dataDir, 'log'));
  for (const name of names.filter((one) => /\.(log|ldb)$/.test(one))) {
    const file = join(dataDir, 'log', name);
    const bytes = await readFile(file);
    await writeFile(file, bytes.fill(0xa5, bytes.length >> 2, bytes.length >> 1));
  }
}
