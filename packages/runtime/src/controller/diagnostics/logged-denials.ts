/**
 * What the log has been told of refusals that last, and of what runs wait for: each costs one line, for one object, for a namespace
 * that is being deleted, or for a server that is away, however often a run meets it again.
 */
import { isDenied, isStatusError } from '../../client/status-error.ts';
import { isRuntimeError } from '../../errors.ts';
import { parseKey } from '../../object/object-key.ts';
import { RequeueError } from '../loop/author-errors.ts';
import { isRefusedForGood } from '../loop/reconcile-outcome.ts';

/** In place of a key, which is never empty. */
const SERVER = '';
const LASTING: ReadonlySet<string> = new Set(['API_UNREACHABLE', 'APPLY_CONFLICT', 'OWNER_TAKEN']);

export class LoggedDenials {
  /** Message by key, by `namespace/` for all of its objects, or by `SERVER` for all there are. */
  readonly #told = new Map<string, string>();

  /** Whether the log should have a line about it, one for all objects of the namespace where it is `ofNamespace`. */
  isNews(key: string, error: Error, { ofNamespace }: { readonly ofNamespace: boolean }): boolean {
    if (!this.#lasts(error)) return true;
    const isAway = isRuntimeError(error, 'API_UNREACHABLE');
    const subject = isAway ? SERVER : ofNamespace ? namespaceSubject(key) : key;
    const message = isAway ? 'away' : ofNamespace ? 'ending' : error.message;
    if (this.#told.get(subject) === message) return false;
    this.#told.set(subject, message);
    return true;
  }

  #lasts(error: Error): boolean {
    if (isRuntimeError(error)) return LASTING.has(error.code);
    return isStatusError(error, 403) || isDenied(error) || isRefusedForGood(error) || error instanceof RequeueError;
  }

  /** A run of `key` has succeeded. */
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
