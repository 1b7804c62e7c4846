/** Change handlers run user code, which may throw. Every caller, immediate or deferred, uses this guard. */
import type { Logger } from '../logger.ts';
import type { Metrics } from '../metrics.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { keyTextOf } from '../object/object-key.ts';
import { type ResourceKind, resourceName } from '../object/resource-kind.ts';
import type { Change } from './informer.ts';

export interface GuardPorts {
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Wraps `handler` so that it never throws: its errors are counted and logged. */
export function guardedHandler<T extends KubeObject, Rest extends readonly unknown[]>(
  kind: ResourceKind<T>,
  handler: (change: Change<T>, ...rest: Rest) => void,
  { logger, metrics }: GuardPorts,
): (change: Change<T>, ...rest: Rest) => void {
  const errors = metrics.counter({
    name: 'k8sop_handler_errors_total',
    help: 'Change handlers, map functions and predicates that threw.',
    labels: ['kind'],
  });
  errors.inc({ kind: kind.kind }, 0);
  return (change, ...rest) => {
    try {
      handler(change, ...rest);
    } catch (error) {
      errors.inc({ kind: kind.kind });
      const fields = { resource: resourceName(kind), key: keyTextOf(change.object), err: error };
      logger.error('a change handler threw', fields);
    }
  };
}
