/**
 * The proposals of this process that have no outcome yet. An abort stops only the caller's wait, so the write may still commit. A
 * read that overtook it would return a value that is about to change, and its caller would skip a write that is needed.
 */
export class PendingWrites {
  /** Each promise resolves once all writes of its key, so far, have committed or failed. */
  readonly #settled = new Map<string, Promise<void>>();

  add(key: string, proposal: Promise<unknown>): void {
    const settled: Promise<void> = Promise.allSettled([this.#settled.get(key), proposal]).then(() => {
      if (this.#settled.get(key) === settled) this.#settled.delete(key);
    });
    this.#settled.set(key, settled);
  }

  /** Waits for the writes of `key` that were added before this call. Never rejects. */
  async ofKey(key: string): Promise<void> {
    await this.#settled.get(key);
  }

  /** Waits for the writes below `prefix` that were added before this call. Never rejects. */
  async ofPrefix(prefix: string): Promise<void> {
    const matching = [...this.#settled].filter(([key]) => key.startsWith(prefix));
    await Promise.all(matching.map(([, settled]) => settled));
  }
}
