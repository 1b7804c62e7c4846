/**
 * Deduplicates the log lines of persistent failures. Each is logged once, however often a reconcile hits it: per
 * object, per terminating namespace, or for an API server that does not respond.
 */
import { isDenied, isStatusError } from '../../client/status-error.ts';
import { isUnavailable } from '../../client/unavailable.ts';
import { isRuntimeError } from '../../errors.ts';
import { parseKey } from '../../object/object-key.ts';
import { RequeueError } from '../contract/author-errors.ts';
import { failuresIn } from '../reconcile-state/apply-all-error.ts';
import { isPermanentlyInvalid } from '../reconcile-state/reconcile-outcome.ts';
import { messageOf } from '../reconcile-state/thrown-value.ts';
import { fingerprintOf } from '../diagnostics/failure-message.ts';

/** In place of a key, which is never empty. */
const serverSubject = '';
const persistentCodes: ReadonlySet<string> = new Set([
  'API_UNREACHABLE',
  'WRITE_OUTCOME_UNKNOWN',
  'APPLY_CONFLICT',
  'OWNER_TAKEN',
  'ADOPTION_REJECTED',
]);

export class LoggedDenials {
  /** Message by key, by `namespace/` for all of its objects, or by `serverSubject` for all there are. */
  readonly #logged = new Map<string, string>();

  /** Whether to log it; with `ofNamespace`, once for all objects of the namespace. */
  shouldLog(key: string, error: Error, { ofNamespace }: { readonly ofNamespace: boolean }): boolean {
    if (!failuresIn(error).every((failure) => this.#isPersistent(failure))) return true;
    const isUnreachable = isUnavailable(error) && isRuntimeError(error);
    const subject = isUnreachable ? serverSubject : ofNamespace ? namespaceSubject(key) : key;
    const message = isUnreachable ? 'away' : ofNamespace ? 'ending' : fingerprintOf(messageOf(error));
    if (this.#logged.get(subject) === message) return false;
    this.#logged.set(subject, message);
    return true;
  }

  #isPersistent(error: Error): boolean {
    if (isRuntimeError(error)) return persistentCodes.has(error.code);
    return isStatusError(error, 403) || isDenied(error) || isPermanentlyInvalid(error) || error instanceof RequeueError;
  }

  /** A reconcile of `key` has succeeded. */
  forget(key: string): void {
    if (this.#logged.size === 0) return;
    this.#logged.delete(key);
    this.#logged.delete(namespaceSubject(key));
    this.#logged.delete(serverSubject);
  }
}

function namespaceSubject(key: string): string {
  return `${parseKey(key).namespace ?? ''}/`;
}
