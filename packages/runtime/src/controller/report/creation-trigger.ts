/** Whether creating an object that a reconcile has missed would trigger that reconcile again. Pure. */
import { isSameKind } from '../../object/resource-kind.ts';
import type { ControllerSpec, WatchedKind } from '../contract/controller-spec.ts';
import { includesKind } from '../contract/kinds-in.ts';
import type { EmptyRead } from '../reconcile-state/empty-reads.ts';

/** `ifMapped`: the author's map function decides, and it needs the object. `ifChild`: only with the reconciled object as its owner. */
export type CreationTrigger = 'always' | 'ifMapped' | 'ifChild' | 'never';

export function creationTrigger({ kind, namespace, isWatched }: EmptyRead, spec: ControllerSpec): CreationTrigger {
  if (isWatched === true) return 'always';
  const covers = (declared: Pick<WatchedKind, 'kind' | 'namespaces'>): boolean => {
    const { namespaces = spec.namespaces } = declared;
    const isInScope = namespace === undefined || namespaces.length === 0 || namespaces.includes(namespace);
    return isSameKind(declared.kind, kind) && isInScope;
  };
  if (spec.watches.some((watched) => watched.map !== undefined && covers(watched))) return 'ifMapped';
  return spec.owns.some(covers) || includesKind(spec.ownedGroups, kind) ? 'ifChild' : 'never';
}
