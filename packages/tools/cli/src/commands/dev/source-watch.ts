/** Reports when one of a set of files is saved. Their folders are watched, because editors replace files instead of writing to them. */
import { existsSync, type FSWatcher, watch } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { foldersInPackage } from '../own-package.ts';

/** Editors and formatters write several times in a row. */
const settleMs = 100;
/** Dotfiles, and the backups and temporary files of editors. Vim tests a folder with the file `4913`. */
const ignoredName =
  /^\.|^#.*#$|~$|\.(sw[a-px]|bak|orig|tmp|crswap|kate-swp)$|\.tmp\.[\d.a-f]+$|___jb_\w+___$|^4913$|^node_modules$/;

export interface Save {
  readonly file: string;
  /** Whether the file counts only because it is in `src`. The operator itself may have written it. */
  readonly isOther: boolean;
}

export class SourceWatch implements Disposable {
  readonly #files: Set<string> = new Set();
  readonly #folders: Map<string, FSWatcher> = new Map();
  /** The folders in which every file counts. */
  readonly #whole: Set<string> = new Set();
  readonly #isSource: (file: string) => boolean;
  #saved = Promise.withResolvers<Save>();
  #timer: NodeJS.Timeout | undefined;

  /** `isSource` selects further files in the folders of the added ones, so that new files are noticed. */
  constructor(isSource: (file: string) => boolean) {
    this.#isSource = isSource;
  }

  add(file: string): void {
    this.#files.add(file);
    this.#watch(dirname(file));
  }

  /** Adds every file of the folder `src` that holds `module`, if one does. Call it again after a save, which may have been a new folder. */
  async addSourceFolder(module: string): Promise<void> {
    const source = foldersInPackage(dirname(module)).findLast((folder) => basename(folder) === 'src');
    if (source !== undefined) await this.#addTree(source);
  }

  async #addTree(folder: string): Promise<void> {
    const entries = await readdir(folder, { withFileTypes: true }).catch(() => undefined);
    if (entries === undefined || !existsSync(folder)) return;
    // The watcher of a folder that was deleted and created again reports nothing.
    const earlier = this.#folders.get(folder);
    this.#folders.delete(folder);
    this.#whole.add(folder);
    this.#watch(folder);
    earlier?.close();
    for (const entry of entries) {
      if (entry.isDirectory() && !ignoredName.test(entry.name)) await this.#addTree(join(folder, entry.name));
    }
  }

  #watch(folder: string): void {
    if (this.#folders.has(folder)) return;
    const watcher = watch(folder, (_, name) => {
      const file = join(folder, name ?? '');
      const isInTree = this.#whole.has(folder) && !ignoredName.test(name ?? '');
      const isOther = !this.#files.has(file) && !this.#isSource(file);
      if (isOther && !isInTree) return;
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.#saved.resolve({ file, isOther }), settleMs);
    });
    watcher.on('error', () => {}); // the folder is gone
    this.#folders.set(folder, watcher);
  }

  /** Resolves with the first save since the last call. */
  async saved(): Promise<Save> {
    const save = await this.#saved.promise;
    this.#saved = Promise.withResolvers();
    return save;
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    for (const watcher of this.#folders.values()) watcher.close();
  }
}
