/** How to undo a call that got `''` for a name, which Helm values and Go programs write for "unset". */
import { readAt, writeAt } from './edit/field-path.ts';
import { canonical } from './render/canonical.ts';
import { sameJson } from './syntax/same-json.ts';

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

/** Removes `item`, which has an empty name, from the list in `field`, unless an edit has changed it. */
export function removeUnchanged(field: string, item: object): (draft: object) => void {
  return (draft) => {
    const list = readAt(draft, [field]);
    if (!Array.isArray(list)) return;
    const others = list.filter((one) => !sameJson(one, canonical(item)));
    if (others.length < list.length) writeAt(draft, [field], others.length > 0 ? others : undefined);
  };
}
