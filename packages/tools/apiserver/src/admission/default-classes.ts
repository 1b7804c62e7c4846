/** Claims and Ingresses without a class get the default class. If there are several defaults, the newest wins. */
import type { ApiCore } from '../rest/api-core.ts';
import type { Collection } from '../store/collection.ts';
import type { KubeObject } from '../store/kube-object.ts';
import { objectAt } from '../store/read-member.ts';

export function withDefaultStorageClass(claim: KubeObject, { store }: ApiCore): KubeObject {
  if (claim.metadata.annotations?.['volume.beta.kubernetes.io/storage-class'] !== undefined) return claim;
  const mark = 'storageclass.kubernetes.io/is-default-class';
  return withClass(claim, 'storageClassName', store.collection('storageclasses.storage.k8s.io'), mark);
}

export function withDefaultIngressClass(ingress: KubeObject, { store }: ApiCore): KubeObject {
  if (ingress.metadata.annotations?.['kubernetes.io/ingress.class'] !== undefined) return ingress;
  const mark = 'ingressclass.kubernetes.io/is-default-class';
  return withClass(ingress, 'ingressClassName', store.collection('ingressclasses.networking.k8s.io'), mark);
}

function withClass(object: KubeObject, field: string, classes: Collection, mark: string): KubeObject {
  const spec = objectAt(object, 'spec');
  if (spec[field] !== undefined) return object;
  const marked: KubeObject[] = [];
  classes.forEach(undefined, (entry) => {
    if (entry.object.metadata.annotations?.[mark] === 'true') marked.push(entry.object);
  });
  const [first] = marked.toSorted(newestFirst);
  return first === undefined ? object : { ...object, spec: { ...spec, [field]: first.metadata.name ?? '' } };
}

function newestFirst({ metadata: a }: KubeObject, { metadata: b }: KubeObject): number {
  const [createdA, createdB] = [a.creationTimestamp ?? '', b.creationTimestamp ?? ''];
  if (createdA !== createdB) return createdA > createdB ? -1 : 1;
  return (a.name ?? '') < (b.name ?? '') ? -1 : 1;
}
