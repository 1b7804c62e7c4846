/**
 * The `cache` of a handler. A read that the cache cannot answer throws, because a validator would take "nothing" for a fact.
 * It sends no request: one could wait behind the operator's own writes, which wait for this webhook.
 */
import { type AnyKind, type Informer, type KubeObject, RuntimeError } from '@k8sop/runtime';
import { CacheView, isOptionalKind, isSameKind } from '@k8sop/runtime/internal';
import type { OperatorAccess, WebhookSpec } from './webhook-needs.ts';
import type { AdmissionCache } from './admission-handlers.ts';

type Informers = readonly Informer<KubeObject>[];

export function admissionCache(
  spec: WebhookSpec,
  operator: Promise<OperatorAccess>,
  signalOf: () => AbortSignal,
): AdmissionCache {
  const viewOf = async (kind: AnyKind, wanted: string | undefined): Promise<CacheView> => {
    const { informers: registry, ownInformers } = await operator;
    const own = ownInformers.get(spec.name) ?? [];
    const namespace = kind.namespaced ? wanted : undefined;
    let all = registry.all(kind).filter((informer) => own.includes(informer));
    // Only a watch says which objects the handlers want. Without one, they need all.
    if (all.length < registry.all(kind).length && !spec.watches.some((watched) => isSameKind(watched.kind, kind))) {
      const complete = registry.find(kind, { namespace }) ?? registry.find(kind, { namespace, metadataOnly: true });
      const problem = `another controller caches only some objects of ${kind.kind}`;
      if (complete === undefined)
        throw new RuntimeError('CACHE_NOT_DECLARED', `${problem}; declare those that handlers read with .caches()`);
      all = [complete];
    }
    // The namespaces of a selector are known only after the sync.
    for (const informer of all) if (!informer.hasSynced) await synced(informer, isOptionalKind(spec, kind), signalOf);
    const informers = informersIn(all, kind, namespace);
    if (namespace === undefined) assertNotDenied(informers);
    else for (const informer of informers) await listed(informer, namespace, signalOf);
    return new CacheView({ kind, controller: spec.name, informers });
  };
  return {
    get: async (kind, key) => (await viewOf(kind, key.namespace)).get(key) as never,
    list: async (kind, query) => (await viewOf(kind, query?.namespace)).list(query) as never,
  };
}

/** @throws RuntimeError `CACHE_NOT_DECLARED` if the kind is cached only elsewhere */
function informersIn(all: Informers, { kind }: AnyKind, namespace: string | undefined): Informers {
  const covering = all.filter(({ namespaces }) => namespace === undefined || namespaces?.includes(namespace) !== false);
  if (all.length === 0 || covering.length > 0) return covering;
  const fix = `add the namespace to those of the operator, or to .caches(${kind}, { namespaces })`;
  throw new RuntimeError('CACHE_NOT_DECLARED', `${kind} is not cached in namespace ${namespace}; ${fix}`);
}

/** For a read across namespaces. */
function assertNotDenied(informers: Informers): void {
  for (const { kind, state } of informers) {
    if (state.phase !== 'denied') continue;
    const remedy = `grant list and watch on ${state.resource}, remove a deleted namespace from the operator's declarations, or read one namespace`;
    throw new RuntimeError(
      'CACHE_NOT_DECLARED',
      `the cache of ${kind.kind} lacks objects: ${state.message}; ${remedy}`,
    );
  }
}

/** An optional kind that the cluster lacks never syncs, and has no objects. */
async function synced(informer: Informer<KubeObject>, isOptional: boolean, signalOf: () => AbortSignal): Promise<void> {
  if (isOptional) {
    while (informer.state.phase === 'syncing') await nextState(informer, signalOf());
    if (informer.state.phase === 'absent') return;
  }
  await informer.waitForSync({ signal: signalOf() });
}

/** An informer has synced before it has listed a namespace that was just selected, or in which the list is forbidden. */
async function listed(informer: Informer<KubeObject>, namespace: string, signalOf: () => AbortSignal): Promise<void> {
  for (
    let state = informer.stateIn(namespace);
    state?.phase === 'syncing' || state?.phase === 'denied';
    state = informer.stateIn(namespace)
  ) {
    if (state.phase === 'denied') {
      throw new RuntimeError(
        'CACHE_NOT_DECLARED',
        `${informer.kind.kind} is not cached in namespace ${namespace}: ${state.message}`,
      );
    }
    await nextState(informer, signalOf());
  }
}

/** @throws the signal's reason */
async function nextState(informer: Informer<KubeObject>, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  const changed = Promise.withResolvers<unknown>();
  const unsubscribe = informer.onState(changed.resolve);
  signal.addEventListener('abort', changed.resolve);
  await changed.promise.finally(unsubscribe);
  signal.throwIfAborted();
}
