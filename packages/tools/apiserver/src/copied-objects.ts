/**
 * Loads objects that were copied from another cluster, verbatim: no admission, defaulting or validation runs, and the UID,
 * resourceVersion, generation, timestamps, status and managedFields stay as they are.
 */
import { ApiServerError } from './errors.ts';
import type { ApiCore } from './rest/api-core.ts';
import { inStorageVersion, storeKey } from './rest/resource/served-resource.ts';
import type { KubeObject } from './store/kube-object.ts';
import { objectAt, textAt } from './store/read-member.ts';

/** @throws ApiServerError code APISERVER_OPTION_INVALID for an object of an unknown kind, or one that is listed twice. */
export function loadCopies({ store, registry, random }: ApiCore, objects: readonly KubeObject[]): void {
  const customResources = new Map(
    objects
      .filter(({ kind }) => kind === 'CustomResourceDefinition')
      .map((crd) => {
        const spec = objectAt(crd, 'spec');
        return [`${textAt(spec, 'group')} ${textAt(objectAt(spec, 'names'), 'kind')}`, crd.metadata.name];
      }),
  );
  for (const object of objects) {
    const { apiVersion, kind, metadata } = object;
    const key = storeKey(metadata.namespace, metadata.name ?? '');
    const builtin = registry.findKind(apiVersion, kind);
    const resource = builtin?.collection.name ?? customResources.get(`${apiVersion.split('/', 1)[0]} ${kind}`);
    if (resource === undefined) throw invalid(`${kind} ${key} of ${apiVersion}`, 'add the CRD of that kind');
    const stored = builtin === undefined ? object : inStorageVersion(builtin, object);
    const complete = metadata.uid === undefined ? { ...stored, metadata: { ...metadata, uid: random.uuid() } } : stored;
    if (!store.load(resource, key, complete)) throw invalid(`${kind} ${key} twice`, 'remove one of them');
  }
  store.compact(); // no watch can start before the copies
}

/** The UIDs of owners that were not copied with their dependents. The garbage collector treats them as present. */
export function uncopiedOwners(objects: readonly KubeObject[]): ReadonlySet<string> {
  const owners = new Set(objects.flatMap(({ metadata }) => metadata.ownerReferences ?? []).map(({ uid }) => uid));
  for (const { metadata } of objects) owners.delete(metadata.uid ?? '');
  return owners;
}

function invalid(what: string, fix: string): ApiServerError {
  return new ApiServerError('APISERVER_OPTION_INVALID', `option objects has ${what}: ${fix}`);
}
