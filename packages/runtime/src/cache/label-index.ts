/** An index of all labels, with which a list by labels need not test each cached object. Only watched lists add it, because it costs memory. */
import type { KubeObject } from '../object/kube-object.ts';
import { labelPairs, requiredLabels } from '../object/label-selector.ts';
import type { Informer } from './informer.ts';
import type { ObjectStore } from './store.ts';

const labelIndex = 'k8sop-labels';

export function indexLabels<T extends KubeObject>(informer: Informer<T>): void {
  informer.addIndex(labelIndex, ({ metadata }) => labelPairs(metadata.labels));
}

/** The objects of one namespace, or of all, that may match the selector `labels`. */
export function candidatesIn<T extends KubeObject>(
  store: ObjectStore<T>,
  namespace: string | undefined,
  labels: string,
): readonly T[] {
  if (!store.hasIndex(labelIndex)) return store.list(namespace);
  const countOf = (pair: string): number => store.countByIndex(labelIndex, pair);
  const [rarest] = requiredLabels(labels).sort((a, b) => countOf(a) - countOf(b));
  if (rarest === undefined || countOf(rarest) >= store.countIn(namespace)) return store.list(namespace);
  const labelled = store.byIndex(labelIndex, rarest) ?? [];
  return namespace === undefined ? labelled : labelled.filter(({ metadata }) => metadata.namespace === namespace);
}
