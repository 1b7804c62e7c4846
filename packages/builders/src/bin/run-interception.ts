/**
 * Entry `@k8sop/builders/internal/run-interception`: the contract between an operator and a tool that imports the user's module without
 * starting it (docs/reference/commands.md). The tool calls `interceptRuns` before the import, and each `.run()` goes through
 * `interceptedRun`.
 */
import type { Manifests } from '../manifests.ts';

/** An `Operator` or a `Manager` of `@k8sop/operator`. Tools recognize it by these two methods, not by its class. */
export interface RunnableOperator {
  manifests(options?: object): Promise<Manifests>;
  run(options?: object): Promise<void>;
}

/** Global, because the tool and the module may use different copies and versions of k8sop. The key must never change. */
const key = Symbol.for('k8sop.take');
const slot = globalThis as { [key]?: (operator: RunnableOperator) => void };

/** For tools: from now on, `.run()` in this process passes its operator to `receive` and starts nothing. The last call wins. */
export function interceptRuns(receive: (operator: RunnableOperator) => void): void {
  slot[key] = receive;
}

/** For tools: from now on, `.run()` starts its operator again. Calls that were intercepted stay pending. */
export function stopInterceptingRuns(): void {
  delete slot[key];
}

/**
 * For `.run()`: returns undefined if the operator must start. If a tool intercepts it, returns a promise that never settles, so that
 * the module's shutdown code after `await operator.run()` is not executed.
 */
export function interceptedRun(operator: RunnableOperator): Promise<never> | undefined {
  const receive = slot[key];
  if (receive === undefined) return undefined;
  receive(operator);
  return new Promise<never>(() => {});
}
