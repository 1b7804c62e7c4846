/** Classifies the error with which the last reconcile of an object ended. Pure. */
import { isRuntimeError, redactError, RequeueError, type RuntimeErrorCode, TerminalError } from '@k8sop/runtime';
import { failuresIn } from '@k8sop/runtime/internal';

/** The last reconcile of an object has thrown. */
export interface HandlerFailure {
  /** Like `Database default/shop`. */
  readonly id: string;
  readonly error: unknown;
}

const misuses: ReadonlySet<RuntimeErrorCode> = new Set([
  'OPTION_INVALID',
  'NOT_A_CHILD',
  'STATE_CONFLICT',
  'CACHE_NOT_DECLARED',
  'OWNER_SCOPE',
]);

/** Whether only a change of the operator's code can end the error. */
export function isProgrammingError(error: unknown): boolean {
  return failuresIn(error).some(isMistake);
}

function isMistake(error: unknown): boolean {
  if (typeof error !== 'object' || error === null || !('message' in error)) return true;
  if (isRuntimeError(error)) return misuses.has(error.code);
  const { name, code } = error as Error & { readonly code?: unknown };
  return (
    code === 'BUILDER_INVALID' ||
    (/^(Type|Reference|Range|Syntax|URI)Error$/.test(name) && !isFailedFetch(error as Error))
  );
}

/** `fetch` reports an unreachable server and a closed connection with a TypeError, and a body that is not JSON with a SyntaxError. */
function isFailedFetch({ name, message, stack = '' }: Error): boolean {
  return message === 'fetch failed' || message === 'terminated' || (name === 'SyntaxError' && stack.includes('undici'));
}

/** Whether the handler has decided to stop or to wait. */
export function isDeliberate(error: unknown): boolean {
  return error instanceof TerminalError || error instanceof RequeueError;
}

export function describeFailure({ id, error: thrown }: HandlerFailure): string {
  const error = thrown instanceof Error ? redactError(thrown) : thrown;
  const cause = error instanceof Error && error.cause instanceof Error ? `: ${error.cause.message}` : '';
  return `the reconcile of ${id} keeps throwing ${String(error)}${cause}`;
}
