/**
 * Makes the names of LevelDB's log files durable. LevelDB begins a new file every 4 MiB, and syncs its directory only after the
 * compaction that follows. Until then, a power loss can remove the file with its synced writes.
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { syncDirectory } from './synced-file.ts';

export class LogFileNames {
  readonly #folder: string;
  /** The newest file whose name is durable. */
  #path: string | undefined;
  /** Its size after the last synced write; infinite if a removal may have written since. */
  #sizeBytes = Number.POSITIVE_INFINITY;
  #isRemoving = false;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Call it after each synced write, one at a time. It syncs the directory once for each file. */
  async syncNewest(): Promise<void> {
    // A listing would add a tenth to an append on a fast disk. If the known file has grown, it has the write.
    const sizeBytes = sizeOf(this.#path);
    if (sizeBytes > this.#sizeBytes && !this.#isRemoving) {
      this.#sizeBytes = sizeBytes;
      return;
    }
    const newest = newestLogFile(this.#folder);
    this.#sizeBytes = sizeOf(newest);
    if (newest !== this.#path) await syncDirectory(this.#folder);
    this.#path = newest;
  }

  /** Call it for each removal that is concurrent with synced writes, one at a time. A removal lets the file grow, too. */
  beginRemoval(): Disposable {
    this.#isRemoving = true;
    return {
      [Symbol.dispose]: () => {
        this.#isRemoving = false;
        this.#sizeBytes = Number.POSITIVE_INFINITY;
      },
    };
  }
}

function newestLogFile(folder: string): string {
  const names = readdirSync(folder).filter((name) => name.endsWith('.log'));
  const newest = names.reduce((a, b) => (Number.parseInt(a, 10) > Number.parseInt(b, 10) ? a : b));
  return join(folder, newest);
}

function sizeOf(path: string | undefined): number {
  return path === undefined ? 0 : (statSync(path, { throwIfNoEntry: false })?.size ?? 0);
}
