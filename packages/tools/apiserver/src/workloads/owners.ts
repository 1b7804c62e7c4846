/** Which objects belong to a controller: by owner reference, and orphans that match its selector. */
import type { V1LabelSelector, V1ObjectMeta, V1OwnerReference } from '@k8sop/builders/k8s/meta/v1';
import { selectorMatches } from '../schema/builtin/selector-rules.ts';
import type { JsonObject } from '../store/kube-object.ts';
import type { Cluster } from './cluster.ts';
import type { KeyMapper } from './controller.ts';
import type { KindName, Kinds } from './kinds.ts';

interface Owner {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: V1ObjectMeta;
}

export function ownerReference({ apiVersion, kind, metadata }: Owner): V1OwnerReference {
  const { name = '', uid = '' } = metadata;
  return { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true };
}

export function controllerOf({ ownerReferences }: V1ObjectMeta): V1OwnerReference | undefined {
  return ownerReferences?.find(({ controller }) => controller === true);
}

export function selects(selector: V1LabelSelector | undefined, { labels = {} }: V1ObjectMeta): boolean {
  return selectorMatches(selector as JsonObject | undefined, labels);
}

/**
 * The objects that `owner` controls. Adopts those that have no controller and match the selector, and releases those that
 * no longer match it.
 */
export async function claim<Kind extends KindName>(
  cluster: Cluster,
  owner: Owner,
  selector: V1LabelSelector | undefined,
  kind: Kind,
): Promise<Kinds[Kind][]> {
  const owned: Kinds[Kind][] = [];
  const mayAdopt = owner.metadata.deletionTimestamp === undefined;
  for (const object of cluster.list(kind, owner.metadata.namespace)) {
    const { metadata } = object;
    const controller = controllerOf(metadata);
    const isSelected = selects(selector, metadata);
    if (controller?.uid === owner.metadata.uid) {
      if (isSelected || !mayAdopt) owned.push(object);
      else
        await cluster.update(
          kind,
          withOwners(object, (uid) => uid !== owner.metadata.uid),
        );
    } else if (controller === undefined && isSelected && mayAdopt && metadata.deletionTimestamp === undefined) {
      owned.push(
        await cluster.update(
          kind,
          withOwners(object, () => true, ownerReference(owner)),
        ),
      );
    }
  }
  return owned;
}

function withOwners<Owned extends Kinds[KindName]>(
  object: Owned,
  isKept: (uid: string) => boolean,
  ...added: V1OwnerReference[]
): Owned {
  const kept = (object.metadata.ownerReferences ?? []).filter(({ uid }) => isKept(uid));
  return { ...object, metadata: { ...object.metadata, ownerReferences: [...kept, ...added] } };
}

/** The controller of an object, or all that might adopt it when it has none. */
export function controllerOrAdopters(kind: KindName, ownerKind: string): KeyMapper {
  return ({ metadata }, cluster) => {
    const controller = controllerOf(metadata as V1ObjectMeta);
    if (controller !== undefined) {
      return controller.kind === ownerKind ? [`${metadata.namespace}/${controller.name}`] : [];
    }
    return cluster
      .list(kind, metadata.namespace)
      .filter((owner) => selects(selectorOf(owner), metadata as V1ObjectMeta))
      .map((owner) => `${metadata.namespace}/${owner.metadata.name}`);
  };
}

/** The selector of a ReplicationController is a plain label map. */
export function selectorOf(owner: Kinds[KindName]): V1LabelSelector | undefined {
  if (owner.kind === 'ReplicationController') return { matchLabels: owner.spec?.selector ?? {} };
  return (owner as { readonly spec?: { readonly selector?: V1LabelSelector } }).spec?.selector;
}
