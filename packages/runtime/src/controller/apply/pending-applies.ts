/**
 * The applies in progress for each owner. The rest of a failed `Promise.all` outlasts its reconcile, and may still create children, so
 * finalization waits for it.
 */
export class PendingApplies {
  readonly #counts = new Map<string | undefined, number>();

  has(ownerUid: string): boolean {
    return this.#counts.has(ownerUid);
  }

  begin(ownerUid: string | undefined): void {
    this.#counts.set(ownerUid, (this.#counts.get(ownerUid) ?? 0) + 1);
  }

  end(ownerUid: string | undefined): void {
    const left = (this.#counts.get(ownerUid) ?? 0) - 1;
    if (left > 0) this.#counts.set(ownerUid, left);
    else this.#counts.delete(ownerUid);
  }
}
