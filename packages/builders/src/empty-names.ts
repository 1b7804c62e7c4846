/**
 * How to undo a call that got `''` for an optional name, which Helm values and Go programs write for "unset".
 *
 * The Secret or ConfigMap of a variable is not optional. Its `''` stays an error, or the pods would restart without the variable.
 */
import { readAt, writeAt } from './edit/field-path.ts';

/** Restores the name that `earlier` has at `path`, unless a later call has set another. */
export function restoreName(earlier: object, path: readonly string[]): (draft: object) => void {
  return (draft) => {
    if (readAt(draft, path) === '') writeAt(draft, path, readAt(earlier, path));
  };
}

/** Removes the nameless items from the list at `path`. */
export function removeNameless(path: readonly string[]): (draft: object) => void {
  return (draft) => {
    const list = readAt(draft, path);
    if (!Array.isArray(list)) return;
    const named = list.filter((item: { readonly name?: string } | null) => item?.name !== '');
    if (named.length < list.length) writeAt(draft, path, named.length > 0 ? named : undefined);
  };
}

/** Restores the name that `earlier` builds at `path`, unless a later call or an edit has set another. */
export function restoreBuiltName(earlier: { unchecked(): object }, path: readonly string[]): (draft: object) => void {
  return (draft) => {
    if (readAt(draft, path) === '') writeAt(draft, path, readAt(earlier.unchecked(), path));
  };
}
