/** The kept objects of a cache, by owner. A reconcile without kept children costs one lookup in each cache of children. */
import type { Informer } from '../../cache/informer.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { isKept, ownerKeysOf } from '../../object/owner-ref.ts';

const indexName = 'k8sop-kept';

/** Idempotent. */
export function indexKeptChildren(informer: Informer<KubeObject>): void {
  informer.addIndex(indexName, (object) => (isKept(object) ? ownerKeysOf(object) : []));
}

export function cachedKeptChildren(informer: Informer<KubeObject>, owner: KubeObject): readonly KubeObject[] {
  return informer.byIndex(indexName, owner.metadata.uid ?? '');
}
