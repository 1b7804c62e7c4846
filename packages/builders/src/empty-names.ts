/** How to undo a call that got `''` for a name, which Helm values and Go programs write for "unset". */
import { readAt, writeAt } from './edit/field-path.ts';

/** Restores the name that `earlier` has at `path`, unless a later call has set another. */
export function restoreName(earlier: object, path: readonly string[]): (draft: object) => void {
  return (draft) => {
    if (readAt(draft, path) === '') writeAt(draft, path, readAt(earlier, path));
  };
}

/** Removes the nameless references from the list at `path`. */
export function removeNameless(path: readonly string[]): (draft: object) => void {
  return (draft) => {
    const references = (readAt(draft, path) ?? []) as readonly { readonly name?: string }[];
    const named = references.filter(({ name }) => name !== '');
    writeAt(draft, path, named.length > 0 ? named : undefined);
  };
}
