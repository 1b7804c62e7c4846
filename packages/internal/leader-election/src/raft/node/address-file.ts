/**
 * The peers' addresses when this pod last ran, kept beside its log. After a rolling update DNS may name the former
 * address of every other pod for half a minute; the last pod to restart finds them by this file. Losing it costs that
 * time and nothing else: it is not synced, and unreadable content is ignored.
 */
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeAddress } from '@k8sop/raft-grpc';
import { scratchFolder } from '@k8sop/raft-level/internal';

export class AddressFile {
  readonly #folder: string;
  #wanted: string | undefined;
  #writing = false;

  /** @param dataDir The node's data directory, opened. */
  constructor(dataDir: string) {
    this.#folder = join(dataDir, scratchFolder);
  }

  async read(): Promise<readonly NodeAddress[]> {
    try {
      const found: unknown = JSON.parse(await readFile(this.#path, 'utf8'));
      return Array.isArray(found) ? found.filter(isNodeAddress) : [];
    } catch {
      return [];
    }
  }

  /** Returns immediately. Of several calls during a write, the last one wins. */
  write(addresses: readonly NodeAddress[]): void {
    this.#wanted = JSON.stringify(addresses);
    if (!this.#writing) void this.#writeWanted();
  }

  async #writeWanted(): Promise<void> {
    this.#writing = true;
    try {
      await mkdir(this.#folder, { recursive: true, mode: 0o700 });
      while (this.#wanted !== undefined) {
        const text = this.#wanted;
        this.#wanted = undefined;
        await writeFile(`${this.#path}.new`, text, { mode: 0o600 });
        await rename(`${this.#path}.new`, this.#path);
      }
    } catch {
      this.#wanted = undefined; // the Raft log reports a failing disk
    } finally {
      this.#writing = false;
    }
  }

  get #path(): string {
    return join(this.#folder, 'addresses.json');
  }
}

function isNodeAddress(value: unknown): value is NodeAddress {
  const { id, host, port } = (value ?? {}) as Partial<Record<keyof NodeAddress, unknown>>;
  return Number.isInteger(id) && typeof host === 'string' && Number.isInteger(port);
}
