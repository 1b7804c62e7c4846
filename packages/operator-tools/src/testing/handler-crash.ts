/** A test that expects nothing to happen also passes if its handler crashes, and `testOperator` hides the log. */
import { warnOnce } from '@k8sop/builders/internal';
import { type KubeObject, redactError } from '@k8sop/runtime';
import type { HandlerResult } from './operator-client.ts';
import { withSourceLine } from './operator-log.ts';
import { isProgrammingError } from './recovery/handler-errors.ts';

/** Warns once of each programming error, however many objects and retries throw it. */
export function warnOfCrash({ kind, metadata }: KubeObject, result: HandlerResult): void {
  if (!('error' in result) || !isProgrammingError(result.error)) return;
  const handler = metadata.deletionTimestamp === undefined ? '.reconcile()' : '.onDelete()';
  const thrown = describeThrown(redactError(result.error));
  warnOnce('K8SOP_HANDLER_CRASHED', thrown, `${handler} of ${kind} ${metadata.name} crashed with ${thrown}`);
}

function describeThrown(error: unknown): string {
  if (error instanceof Error) return `${error.name} ${withSourceLine(error)}`;
  return typeof error === 'string' ? `the string "${error}"` : 'a value that is no Error';
}
