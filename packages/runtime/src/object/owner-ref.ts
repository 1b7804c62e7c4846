/**
 * Ownership markers: an owner reference, which garbage collection acts on, or a label where a reference is not allowed.
 */
import { hash } from 'node:crypto';
import { groupOf } from '@k8sop/builders/internal';
import type { KubeObject, OwnerReference } from './kube-object.ts';
import { keyTextOf } from './object-key.ts';

/** Holds the owner's UID on kept children, and on children outside the owner's scope. */
export const ownerUidLabel = 'k8sop.dev/owner-uid';
/** Names that owner, such as `WebApp.example.com/default/a`: an owner cannot be looked up by UID. */
export const ownerNameAnnotation = 'k8sop.dev/owner';
/**
 * Identifies the object that the owner label was put on. It is a label, so that anything that copies the owner label
 * also copies it.
 */
export const childLabel = 'k8sop.dev/child';
/** Finds the children in the groups of `kindsIn`, and proves no ownership. Its value is `childLabelOf` the owner. */
export const partOfLabel = 'k8sop.dev/part-of';

/** With the value `true`, neither a prune nor the deletion of its owner deletes a child. */
export const keepAnnotation = 'k8sop.dev/keep';

export function isKept({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[keepAnnotation] === 'true';
}

/** The labels and the annotation, as the API server names them in an apply conflict. */
export const ownershipFields: readonly string[] = [
  `.metadata.labels.${ownerUidLabel}`,
  `.metadata.labels.${childLabel}`,
  `.metadata.annotations.${ownerNameAnnotation}`,
];

/** `WebApp.example.com/default/a`, whatever the version. */
export function qualifiedName(object: KubeObject): string {
  return `${object.kind}.${groupOf(object.apiVersion)}/${keyTextOf(object)}`;
}

/** The value of `childLabel` for this object: a hash, because a label value has at most 63 characters. */
export function childLabelOf(object: KubeObject): string {
  return hash('sha256', qualifiedName(object), 'hex').slice(0, 32);
}

/** Whether `object` has, or had, owner labels of its own and not those of a copy. */
export function hasOwnChildLabel(object: KubeObject): boolean {
  const label = object.metadata.labels?.[childLabel];
  return label !== undefined && label === childLabelOf(object);
}

/** What records the owner of a child without an owner reference. */
export function ownerLabelMarks(
  child: KubeObject,
  owner: KubeObject,
): Readonly<Record<'labels' | 'annotations', Readonly<Record<string, string>>>> {
  return {
    labels: { [ownerUidLabel]: owner.metadata.uid ?? '', [childLabel]: childLabelOf(child) },
    annotations: { [ownerNameAnnotation]: qualifiedName(owner) },
  };
}

/** The UID in the owner label, unless the label was copied from another object. The first release wrote no `childLabel`. */
export function labelledOwnerUid(object: KubeObject): string | undefined {
  const { labels } = object.metadata;
  const child = labels?.[childLabel];
  return child === undefined || child === childLabelOf(object) ? labels?.[ownerUidLabel] : undefined;
}

/** The reference a child carries to its controller: `controller` and `blockOwnerDeletion` are true. */
export function controllerRef(owner: KubeObject): OwnerReference {
  return {
    apiVersion: owner.apiVersion,
    kind: owner.kind,
    name: owner.metadata.name ?? '',
    uid: owner.metadata.uid ?? '',
    controller: true,
    blockOwnerDeletion: true,
  };
}

/** The reference marked as controller; at most one exists. */
export function findControllerRef(object: KubeObject): OwnerReference | undefined {
  return object.metadata.ownerReferences?.find((reference) => reference.controller === true);
}

/**
 * Whether `reference` names an object of this group and kind. The version is ignored: an owner may
 * have written the reference through another version of its kind.
 */
export function refersToKind(
  reference: Pick<OwnerReference, 'apiVersion' | 'kind'>,
  kind: { readonly apiVersion: string; readonly kind: string },
): boolean {
  return reference.kind === kind.kind && groupOf(reference.apiVersion) === groupOf(kind.apiVersion);
}

/** The keys of the `owner` index: the owner UIDs in references and in the label, and the owner's name, which survives a restore. */
export function ownerKeysOf({ metadata }: KubeObject): readonly string[] {
  const referenced = metadata.ownerReferences?.map(({ uid }) => uid) ?? [];
  const labelled = metadata.labels?.[ownerUidLabel];
  if (labelled === undefined) return referenced;
  const named = metadata.annotations?.[ownerNameAnnotation];
  return named === undefined ? [...referenced, labelled] : [...referenced, labelled, named];
}

/** Whether `object` is marked as a child of the owner with this UID. */
export function isOwnedBy(object: KubeObject, ownerUid: string): boolean {
  return findControllerRef(object)?.uid === ownerUid || labelledOwnerUid(object) === ownerUid;
}
