/** The `cache` of a handler. A read that the cache cannot answer throws, because a validator would take "nothing" for a fact. */
import { type AnyKind, CachedObjects, type Informer, type KubeObject, RuntimeError } from '@k8sop/runtime';
import type { OperatorAccess, WebhookSpec } from '../webhook-needs.ts';
import type { AdmissionCache } from './admission-handlers.ts';

export function admissionCache(
  spec: WebhookSpec,
  operator: Promise<OperatorAccess>,
  signalOf: () => AbortSignal,
): AdmissionCache {
  const synced = async (kind: AnyKind, wanted: string | undefined): Promise<CachedObjects> => {
    const all = (await operator).informers.all(kind);
    await Promise.all(all.map((informer) => informer.waitForSync({ signal: signalOf() })));
    const namespace = kind.namespaced ? wanted : undefined;
    const informers = all.filter(
      ({ namespaces }) => namespace === undefined || namespaces?.includes(namespace) !== false,
    );
    if (all.length > 0 && informers.length === 0) {
      const fix = `add the namespace to those of the operator, or to .watches(${kind.kind}, map, { namespaces })`;
      throw new RuntimeError('CACHE_NOT_DECLARED', `${kind.kind} is not cached in namespace ${namespace}; ${fix}`);
    }
    if (namespace !== undefined) await Promise.all(informers.map((informer) => listed(informer, namespace, signalOf)));
    return new CachedObjects(spec.name, () => informers, spec.watches);
  };
  return {
    get: async (kind, key) => (await synced(kind, key.namespace)).get(kind, key),
    list: async (kind, query) => (await synced(kind, query?.namespace)).list(kind, query),
  };
}

/** An informer has synced before it has listed a namespace that was just selected, or in which the list is forbidden. */
async function listed(informer: Informer<KubeObject>, namespace: string, signalOf: () => AbortSignal): Promise<void> {
  for (
    let state = informer.stateIn?.(namespace);
    state?.phase === 'syncing' || state?.phase === 'denied';
    state = informer.stateIn?.(namespace)
  ) {
    if (state.phase === 'denied') {
      throw new RuntimeError(
        'CACHE_NOT_DECLARED',
        `${informer.kind.kind} is not cached in namespace ${namespace}: ${state.message}`,
      );
    }
    const changed = Promise.withResolvers<unknown>();
    const unsubscribe = informer.onState(changed.resolve);
    signalOf().addEventListener('abort', changed.resolve);
    await changed.promise.finally(unsubscribe);
    signalOf().throwIfAborted();
  }
}
