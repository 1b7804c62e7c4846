/**
 * The applies in progress for each owner. The rest of a failed `Promise.all` outlasts its reconcile, and may still create children, so
 * finalization waits for it.
 *
 * While a webhook times out, each reconcile can queue one more apply of the same child, and finalization would wait for that whole backlog.
 * So it drops a waiting apply if a later reconcile has applied the same object. The last one stays, because `.onDelete()` may read that
 * child. It can still fail or be aborted.
 *
 * Guarantee: no apply is dropped unless its owner is being finalized. An aborted reconcile does not count as a later one, because its
 * applies may never be sent.
 */

/** Not `OBJECT_DELETED`, which means to the writer that the applied object is gone. */
export class DroppedApplyError extends Error {
  override readonly name = 'DroppedApplyError';
}

interface OwnerApplies {
  count: number;
  isFinalizing: boolean;
  /** By object, the signals of the last two reconciles that have applied it. Only the later one can still be aborted. */
  readonly lastReconciles: Map<string, readonly AbortSignal[]>;
}

interface PendingApply {
  /** @throws DroppedApplyError */
  readonly assertWanted: () => void;
  readonly end: () => void;
}

export class PendingApplies {
  readonly #byOwner = new Map<string | undefined, OwnerApplies>();

  has(ownerUid: string): boolean {
    return this.#byOwner.has(ownerUid);
  }

  /** Finalization waits for the applies of this owner, so a waiting apply that a later reconcile has superseded is no longer sent. */
  dropSuperseded(ownerUid: string): void {
    const applies = this.#byOwner.get(ownerUid);
    if (applies !== undefined) applies.isFinalizing = true;
  }

  /** `id` is the qualified name of the applied object. `reconcile` is the signal of the reconcile, and identifies it. */
  begin(ownerUid: string | undefined, id: string, reconcile: AbortSignal): PendingApply {
    const applies: OwnerApplies = this.#byOwner.get(ownerUid) ?? {
      count: 0,
      isFinalizing: false,
      lastReconciles: new Map(),
    };
    this.#byOwner.set(ownerUid, applies);
    applies.count += 1;
    const earlier = applies.lastReconciles.get(id)?.findLast((signal) => signal !== reconcile && !signal.aborted);
    applies.lastReconciles.set(id, earlier === undefined ? [reconcile] : [earlier, reconcile]);
    return {
      assertWanted: () => {
        const last = applies.lastReconciles.get(id)?.findLast(({ aborted }) => !aborted);
        if (!applies.isFinalizing || reconcile.aborted || last === reconcile) return;
        const reason = 'its owner is being deleted, and a later reconcile has applied it too';
        throw new DroppedApplyError(`${id} was not applied: ${reason}`);
      },
      end: () => {
        applies.count -= 1;
        if (applies.count === 0) this.#byOwner.delete(ownerUid);
      },
    };
  }
}

/** `applying`, for a caller that may never await it. A dropped apply still rejects, but that rejection does not count as unhandled. */
export function handledIfDropped<T>(applying: Promise<T>): Promise<T> {
  const result: Promise<T> = applying.catch((error: unknown) => {
    if (error instanceof DroppedApplyError) result.catch(() => undefined);
    throw error;
  });
  return result;
}
