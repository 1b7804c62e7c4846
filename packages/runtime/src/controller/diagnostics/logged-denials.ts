/**
 * Lasting failures that have been logged. Each costs one line, however often a reconcile meets it again: per object, per terminating
 * namespace, or for an API server that does not respond.
 */
import { isDenied, isStatusError } from '../../client/status-error.ts';
import { isUnavailable } from '../../client/unavailable.ts';
import { isRuntimeError } from '../../errors.ts';
import { parseKey } from '../../object/object-key.ts';
import { RequeueError } from '../loop/author-errors.ts';
import { isRefusedForGood } from '../loop/reconcile-outcome.ts';
import { messageOf } from '../loop/thrown-value.ts';
import { fingerprintOf } from './failure-message.ts';

/** In place of a key, which is never empty. */
const SERVER = '';
const LASTING: ReadonlySet<string> = new Set([
  'API_UNREACHABLE',
  'WRITE_OUTCOME_UNKNOWN',
  'APPLY_CONFLICT',
  'OWNER_TAKEN',
  'ADOPTION_REJECTED',
]);

export class LoggedDenials {
  /** Message by key, by `namespace/` for all of its objects, or by `SERVER` for all there are. */
  readonly #told = new Map<string, string>();

  /** Whether the log should have a line about it, one for all objects of the namespace where it is `ofNamespace`. */
  isNews(key: string, error: Error, { ofNamespace }: { readonly ofNamespace: boolean }): boolean {
    if (!this.#lasts(error)) return true;
    const isAway = isUnavailable(error) && isRuntimeError(error);
    const subject = isAway ? SERVER : ofNamespace ? namespaceSubject(key) : key;
    const message = isAway ? 'away' : ofNamespace ? 'ending' : fingerprintOf(messageOf(error));
    if (this.#told.get(subject) === message) return false;
    this.#told.set(subject, message);
    return true;
  }

  #lasts(error: Error): boolean {
    if (isRuntimeError(error)) return LASTING.has(error.code);
    return isStatusError(error, 403) || isDenied(error) || isRefusedForGood(error) || error instanceof RequeueError;
  }

  /** A reconcile of `key` has succeeded. */
  forget(key: string): void {
    if (this.#told.size === 0) return;
    this.#told.delete(key);
    this.#told.delete(namespaceSubject(key));
    this.#told.delete(SERVER);
  }
}

function namespaceSubject(key: string): string {
  return `${parseKey(key).namespace ?? ''}/`;
}
