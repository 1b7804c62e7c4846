/**
 * The current reconcile, tracked across asynchronous calls, so that libraries without access to `Context` can
 * put the reconcile id into their log lines.
 */

import { AsyncLocalStorage } from 'node:async_hooks';

/** Identifies a reconcile. */
export interface ReconcileScope {
  readonly controller: string;
  /** The object, as `namespace/name`. */
  readonly key?: string;
  readonly reconcileId: string;
}

const storage: AsyncLocalStorage<ReconcileScope> = new AsyncLocalStorage();

/** The reconcile that the caller runs in; undefined outside a reconcile. */
export function currentReconcile(): ReconcileScope | undefined {
  return storage.getStore();
}

/** Runs `fn` inside `scope`. */
export function runInScope<T>(scope: ReconcileScope, fn: () => T): T {
  return storage.run(scope, fn);
}
