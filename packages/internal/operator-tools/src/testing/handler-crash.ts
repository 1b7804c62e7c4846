/** A test that expects nothing to happen also passes if its handler crashes, and `testOperator` hides the log. */
import { isObject, warningsFailTests } from '@k8sop/builders/internal';
import { warnOnce } from './own-warnings.ts';
import { type KubeObject, type LogFields, redactError } from '@k8sop/runtime';
import { failuresIn } from '@k8sop/runtime/internal';
import type { HandlerResult } from './operator-client.ts';
import { withSourceLine } from './operator-log.ts';
import { isProgrammingError } from './recovery/handler-errors.ts';

/** Warns once of each programming error, however many objects and retries throw it. */
export function warnOfCrash({ kind, metadata }: KubeObject, result: HandlerResult): void {
  if (!('error' in result)) return;
  const handler = metadata.deletionTimestamp === undefined ? '.reconcile()' : '.onDelete()';
  // A mistake in the manifests of `ctx.applyAll` usually recurs in each namespace.
  const error = failuresIn(result.error).find(isProgrammingError);
  if (isProgrammingError(result.error)) warnOfError(`${handler} of ${kind} ${metadata.name}`, error);
}

/** The same for the handlers whose errors only the log shows. */
export function warnOfLoggedCrash(msg: string, { err, webhook, resource }: LogFields): void {
  const handler = new Map([
    ['webhook request failed', `a handler of the webhook ${String(webhook)}`],
    ['a change handler threw', `a map function for ${String(resource)}`],
  ]).get(msg);
  if (handler !== undefined) warnOfError(handler, err);
}

function warnOfError(handler: string, error: unknown): void {
  if (!isProgrammingError(error) || isParseError(error)) return;
  const thrown = describeThrown(redactError(error));
  const remedy = warningsFailTests() ? '. Correct that line; to reject an input, throw a TerminalError' : '';
  warnOnce('K8SOP_HANDLER_CRASHED', thrown, `${handler} crashed with ${thrown}${remedy}`);
}

/** A correct handler lets `new URL()` or `JSON.parse()` reject a user's input, and its test provokes that. */
function isParseError(error: unknown): boolean {
  if (error instanceof SyntaxError) return error.message.includes('JSON');
  return isObject(error) && error['code'] === 'ERR_INVALID_URL';
}

function describeThrown(error: unknown): string {
  if (error instanceof Error) return `${error.name} ${withSourceLine(error)}`;
  return typeof error === 'string' ? `the string "${error}"` : 'a value that is not an Error';
}
