/**
 * The annotation in which an owner lists its children outside its namespace. Pure.
 *
 * The garbage collector does not know these children, and a later version of the operator may no longer watch their
 * kind or namespace. The annotation outlives both. Users can edit it, so it is only a hint: the labels of an object
 * decide whether it is a child.
 */
import { fitName } from '../../object/truncate.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { formatKey, type ObjectKey } from '../../object/object-key.ts';
import { refersToKind } from '../../object/owner-ref.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import type { ControllerSpec } from '../controller-spec.ts';

/** In place of a name: any number of children, in one namespace (`shop/*`) or anywhere (`*`). */
export const wildcardName = '*';
/** The maximum number of children of one kind that are listed by name. */
const maxNamed = 20;

export interface ListedChildren extends ResourceKind {
  /** `namespace/name`, or `name` for a cluster-scoped kind. */
  readonly keys: readonly string[];
}

/** A child with an owner reference. If it has lost that reference when its owner is deleted, the deletion was an orphan deletion. */
export interface Witness extends ResourceKind {
  readonly name: string;
  readonly uid: string;
  /** Distinguishes the owner from its copies and restored versions, which carry the same annotation. */
  readonly ownerUid: string;
}

export interface Inventory {
  readonly children: readonly ListedChildren[];
  readonly witness?: Witness | undefined;
}

/** Each controller of an owner has its own annotation, such as `children.k8sop.dev/webapps.example.com`. */
export function inventoryAnnotation({ name }: Pick<ControllerSpec, 'name'>): string {
  return `children.k8sop.dev/${fitName(name, 63)}`;
}

/** Malformed entries are ignored. */
export function parseInventory(text: string | undefined): Inventory {
  try {
    const { children, witness } = JSON.parse(text ?? '{}') as Partial<Inventory>;
    const isListed = (listed: ListedChildren): boolean =>
      isKind(listed) && listed.keys.every((key) => matches(key, keyPattern));
    const isWitness = witness !== undefined && isKind(witness) && matches(witness.name, keyPattern);
    return { children: children?.filter(isListed) ?? [], witness: isWitness ? witness : undefined };
  } catch {
    return { children: [] };
  }
}

/** Undefined for an inventory without children, which needs no annotation. */
export function formatInventory({ children, witness }: Inventory): string | undefined {
  const listed = children.filter(({ keys }) => keys.length > 0);
  return listed.length === 0 ? undefined : JSON.stringify({ children: listed, witness });
}

/** `inventory` with this child. Beyond 20 children it lists the scope that the controller watches instead of a name. */
export function withChild(
  inventory: Inventory,
  kind: ResourceKind,
  key: ObjectKey,
  { namespaces }: Pick<ControllerSpec, 'namespaces'>,
): Inventory {
  const before = inventory.children.find((listed) => refersToKind(listed, kind));
  const keys = before?.keys ?? [];
  const wildcard = namespaces.length === 0 ? wildcardName : formatKey({ ...key, name: wildcardName });
  if (keys.includes(formatKey(key)) || keys.includes(wildcard)) return inventory;
  const after = { ...plainKind(kind), keys: [...keys, keys.length < maxNamed ? formatKey(key) : wildcard] };
  return { ...inventory, children: [...inventory.children.filter((listed) => listed !== before), after] };
}

export function witnessOf(
  kind: ResourceKind,
  { metadata: { name = '', uid = '' } }: KubeObject,
  ownerUid: string,
): Witness {
  return { ...plainKind(kind), name, uid, ownerUid };
}

/** A kind token may be a class, or hold a schema. */
function plainKind({ apiVersion, kind, plural, namespaced }: ResourceKind): ResourceKind {
  return { apiVersion, kind, plural, namespaced };
}

/** Kinds and keys become URL paths. */
const keyPattern = /^([a-z0-9-]+\/)?(?!\.\.?$)[^/%]+$/;

function isKind({ apiVersion, kind, plural }: ResourceKind): boolean {
  return (
    matches(apiVersion, /^([a-z0-9][a-z0-9.-]*\/)?[a-z0-9-]+$/) &&
    matches(kind, /^[\w-]+$/) &&
    matches(plural, /^[a-z0-9-]+$/)
  );
}

function matches(value: unknown, pattern: RegExp): boolean {
  return typeof value === 'string' && pattern.test(value);
}
