/**
 * Makes the names of LevelDB's log files durable. LevelDB begins a new file every 4 MiB, and syncs its directory only after the
 * compaction that follows. Until then, a power loss can remove the file with its synced writes.
 */
import { closeSync, fstatSync, openSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { syncDirectory } from './synced-file.ts';

export class LogFileNames {
  readonly #folder: string;
  /** The newest file whose name is durable. */
  #path: string | undefined;
  /** That file, with its size after the last synced write. It stays open, because `fstat` takes half the time of `stat`. */
  #open: { readonly descriptor: number; sizeBytes: number } | undefined;
  #isRemoving = false;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Call it after each synced write, one at a time. It syncs the directory once for each file. */
  async syncNewest(): Promise<void> {
    // A listing would add a tenth to an append on a fast disk. If the known file has grown, it has the write.
    if (this.#open !== undefined) {
      const before = this.#open.sizeBytes;
      this.#open.sizeBytes = fstatSync(this.#open.descriptor).size;
      if (this.#open.sizeBytes > before) return;
      this.close();
    }
    const newest = newestLogFile(this.#folder);
    if (newest !== this.#path) {
      await syncDirectory(this.#folder);
      this.#path = newest;
    } else if (!this.#isRemoving) {
      const descriptor = openSync(newest, 'r');
      this.#open = { descriptor, sizeBytes: fstatSync(descriptor).size };
    }
  }

  /** Call it for each removal that is concurrent with synced writes, one at a time. A removal lets the file grow, too. */
  beginRemoval(): Disposable {
    this.close();
    this.#isRemoving = true;
    return {
      [Symbol.dispose]: () => {
        this.#isRemoving = false;
      },
    };
  }

  close(): void {
    if (this.#open !== undefined) closeSync(this.#open.descriptor);
    this.#open = undefined;
  }
}

function newestLogFile(folder: string): string {
  const names = readdirSync(folder).filter((name) => name.endsWith('.log'));
  const newest = names.reduce((a, b) => (Number.parseInt(a, 10) > Number.parseInt(b, 10) ? a : b));
  return join(folder, newest);
}
