/** Whether the cluster has admission policies or webhooks. Most have none, and their writes skip that work. */
import type { Collection } from '../store/collection.ts';
import type { ObjectStore } from '../store/object-store.ts';

const kinds = [
  'mutatingadmissionpolicies',
  'mutatingwebhookconfigurations',
  'validatingadmissionpolicies',
  'validatingwebhookconfigurations',
];
const known = new WeakMap<ObjectStore, readonly Collection[]>();

export function hasDynamicAdmission(store: ObjectStore): boolean {
  let collections = known.get(store);
  if (collections === undefined) {
    collections = kinds.map((kind) => store.collection(`${kind}.admissionregistration.k8s.io`));
    known.set(store, collections);
  }
  return collections.some(({ size }) => size > 0);
}
