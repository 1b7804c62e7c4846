/**
 * A staged storage is built in a folder of a data directory, and may then replace the storage in use. The folder's name records the
 * phase, so each phase begins with one rename, and a later process can continue after a crash. These names are a disk format.
 *
 * | Folder                | Phase                                      | After a crash                          |
 * |-----------------------|--------------------------------------------|----------------------------------------|
 * | `next-<uuid>.partial` | it is being written, and nothing names it  | `removePartial`                        |
 * | `next-<uuid>.sealed`  | it is complete, and may have been chosen   | the caller decides: `adopt`, `reject`  |
 * | `next-<uuid>.adopted` | it is replacing the storage in use         | `finishAdoption`                       |
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm, rmdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { isForeign, scratchFolder, stagedName } from './format-version.ts';
import { nextQuarantine } from './quarantine.ts';
import { syncDirectory } from './synced-file.ts';

type Phase = 'partial' | 'sealed' | 'adopted';

/** Inside an adopted storage, this folder collects the former files, until it becomes their quarantine. */
const formerFolder = 'former';
/** The mark leaves first and arrives last. Without it, an earlier release rejects the directory, and moves nothing. */
const mark = 'FORMAT';

export class StagedStorages {
  readonly #directory: string;
  readonly #rename: typeof rename;

  /** @param move Tests pass a function that fails. */
  constructor(directory: string, move: typeof rename = rename) {
    this.#directory = resolve(directory);
    this.#rename = move;
  }

  /** The directory in which to build the storage. `uuid` is from `crypto.randomUUID()`. */
  partialPath(uuid: string): string {
    return this.#path(uuid, 'partial');
  }

  /** Call it only while the storage in use is open: its lock proves that no other process is writing a partial one. */
  async removePartial(): Promise<void> {
    for (const uuid of await this.#uuids('partial')) await rm(this.partialPath(uuid), { recursive: true });
  }

  /** Marks a closed storage as complete. It is never deleted afterwards. */
  async seal(uuid: string): Promise<void> {
    await this.#move(this.partialPath(uuid), this.#path(uuid, 'sealed'));
  }

  async sealed(): Promise<readonly string[]> {
    return await this.#uuids('sealed');
  }

  /** Quarantines a sealed storage. @returns the folder that now holds it. */
  async reject(uuid: string): Promise<string> {
    return await this.#quarantine(this.#path(uuid, 'sealed'));
  }

  /** Replaces the storage in use, which must be closed, with a sealed one. @returns the folder with the former files. */
  async adopt(uuid: string): Promise<string | undefined> {
    const sealed = this.#path(uuid, 'sealed');
    await mkdir(join(sealed, formerFolder), { recursive: true, mode: 0o700 });
    await syncDirectory(sealed);
    await this.#move(sealed, this.#path(uuid, 'adopted'));
    return await this.finishAdoption();
  }

  /** Call it before the directory is opened. @returns the folder with the former files, if this call has quarantined them. */
  async finishAdoption(): Promise<string | undefined> {
    const [uuid] = await this.#uuids('adopted');
    if (uuid === undefined) return undefined;
    const adopted = this.#path(uuid, 'adopted');
    const former = join(adopted, formerFolder);
    const kept = existsSync(former) ? await this.#quarantineFormer(former) : undefined;
    const names = markFirst(await readdir(adopted)).reverse();
    for (const name of names) await this.#move(join(adopted, name), join(this.#directory, name));
    await rmdir(adopted);
    await syncDirectory(this.#directory);
    return kept;
  }

  /** The scratch folder stays: it belongs to the program, and not to a storage. */
  async #quarantineFormer(former: string): Promise<string> {
    const names = (await readdir(this.#directory)).filter((name) => isForeign(name) && name !== scratchFolder);
    for (const name of markFirst(names)) await this.#move(join(this.#directory, name), join(former, name));
    return await this.#quarantine(former);
  }

  async #quarantine(folder: string): Promise<string> {
    const target = await nextQuarantine(this.#directory);
    await this.#move(folder, target);
    return target;
  }

  async #move(from: string, to: string): Promise<void> {
    await this.#rename(from, to);
    for (const parent of new Set([dirname(to), dirname(from)])) await syncDirectory(parent);
  }

  async #uuids(wanted: Phase): Promise<readonly string[]> {
    const names = await readdir(this.#directory).catch(() => []); // opening the storage creates it, or reports the error
    return names.flatMap((name) => {
      const [, uuid = '', phase] = stagedName.exec(name) ?? [];
      return phase === wanted ? [uuid] : [];
    });
  }

  #path(uuid: string, phase: Phase): string {
    return join(this.#directory, `next-${uuid}.${phase}`);
  }
}

function markFirst(names: readonly string[]): string[] {
  return [...names.filter((name) => name === mark), ...names.filter((name) => name !== mark)];
}
