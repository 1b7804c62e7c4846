/** What one reconciled object watches. Pure. */
import { formatKey, type ObjectKey } from '../../object/object-key.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import type { Selection } from './selection-index.ts';

export interface Subscription {
  readonly kind: ResourceKind;
  /** `owned`: its children of the kind. `applied`: one child of an undeclared kind. `watched`: one object or one list that it has read. */
  readonly reason: 'owned' | 'applied' | 'watched';
  readonly target: Target;
}

export type Target =
  | { readonly type: 'children'; readonly ownerUid: string }
  | { readonly type: 'object'; readonly key: ObjectKey }
  | { readonly type: 'list'; readonly selection: Selection }
  /** A list of which the handler sees only which objects match, as for the Namespaces of a `namespaceSelector`. */
  | { readonly type: 'filter'; readonly selection: Selection };

/** Equal for equal targets. It serves only as the key of a map. */
export function targetId(target: Target): string {
  if (target.type === 'children') return `children ${target.ownerUid}`;
  if (target.type === 'object') return `object ${formatKey(target.key)}`;
  const { namespace, labels, namespaceLabels, ownerUid } = target.selection;
  return `${target.type} ${JSON.stringify([namespace, labels, namespaceLabels, ownerUid])}`;
}
