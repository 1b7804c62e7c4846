/** Reports when one of a set of files is saved. Their folders are watched, because editors replace files instead of writing to them. */
import { type FSWatcher, watch } from 'node:fs';
import { dirname, join } from 'node:path';

/** Editors and formatters write several times in a row. */
const settleMs = 100;

export class SourceWatch implements Disposable {
  readonly #files: Set<string> = new Set();
  readonly #folders: Map<string, FSWatcher> = new Map();
  readonly #isSource: (file: string) => boolean;
  #saved = Promise.withResolvers<void>();
  #timer: NodeJS.Timeout | undefined;

  /** `isSource` selects further files in the folders of the added ones, so that new files are noticed. */
  constructor(isSource: (file: string) => boolean) {
    this.#isSource = isSource;
  }

  add(file: string): void {
    this.#files.add(file);
    const folder = dirname(file);
    if (this.#folders.has(folder)) return;
    const watcher = watch(folder, (_, name) => {
      const file = join(folder, name ?? '');
      if (!this.#files.has(file) && !this.#isSource(file)) return;
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.#saved.resolve(), settleMs);
    });
    watcher.on('error', () => {}); // the folder is gone
    this.#folders.set(folder, watcher);
  }

  /** Resolves with the first save since the last call. */
  async saved(): Promise<void> {
    await this.#saved.promise;
    this.#saved = Promise.withResolvers();
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    for (const watcher of this.#folders.values()) watcher.close();
  }
}
