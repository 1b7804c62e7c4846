/** Records why a plan cannot predict a reconcile, such as a blocked call or a read of data that was not copied. */
import { currentReconcile, type ReconcileScope } from '@k8sop/runtime/internal';

/** The summary of the finding about a reconcile that uses `ctx.replicated`. */
export const replicatedReason = 'uses replicated state';

/** Per object. A handler that calls another host in every reconcile must not fill the memory. */
const maxReasons = 5;

/** Identifies an object within one controller. The empty string stands for code outside any reconcile. */
export function scopeId(scope: Pick<ReconcileScope, 'controller' | 'key'> | undefined): string {
  return scope === undefined ? '' : `${scope.controller} ${scope.key}`;
}

/** Records for each reconcile why a plan cannot predict it. Only for k8sop's own packages. */
export class Unknowns {
  readonly #reasons = new Map<string, Set<string>>();

  /** By default, the reason belongs to the reconcile around the caller. */
  add(reason: string, id: string = scopeId(currentReconcile())): void {
    const reasons = this.#reasons.get(id) ?? new Set();
    if (reasons.size < maxReasons) this.#reasons.set(id, reasons.add(reason));
  }

  has(id: string): boolean {
    return this.#reasons.has(id);
  }

  entries(): Iterable<readonly [id: string, reasons: ReadonlySet<string>]> {
    return this.#reasons;
  }
}
