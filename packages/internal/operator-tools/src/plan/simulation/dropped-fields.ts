/**
 * Before 1.37, an API server drops a StatefulSet's `maxUnavailable` by default, whereas the copy keeps it. A plan for such a cluster sends
 * no such field to the copy, or it would report a change that never happens.
 */
import type { V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import type { HttpKubeClient, KubeObject, ResourceKind } from '@k8sop/runtime';
import { groupKind } from '../identity.ts';

/** The position of the content among the arguments of each write. */
const contentAt = { create: 1, apply: 1, mergePatch: 2 } as const;

/** `Client`, without the fields that the cluster of `objects` drops. */
export function droppingFields(Client: typeof HttpKubeClient, objects: readonly KubeObject[]): typeof HttpKubeClient {
  if (!objects.some(showsDrop)) return Client;
  class DroppingClient extends Client {}
  for (const verb of ['create', 'apply', 'mergePatch'] as const) {
    function write(this: HttpKubeClient, ...args: unknown[]): unknown {
      const at = contentAt[verb];
      const sent = isStatefulSet(args[0] as ResourceKind)
        ? args.with(at, withoutField(args[at] as V1StatefulSet))
        : args;
      return Reflect.apply(Client.prototype[verb], this, sent);
    }
    Object.defineProperty(DroppingClient.prototype, verb, { value: write });
  }
  return DroppingClient;
}

/** A server that keeps the field also gives it a default, so a stored object shows the feature gate whatever the version is. */
function showsDrop(object: KubeObject): boolean {
  if (!isStatefulSet(object) || object.metadata.uid === undefined) return false;
  const rollingUpdate = (object as V1StatefulSet).spec?.updateStrategy?.rollingUpdate;
  return rollingUpdate !== undefined && rollingUpdate.maxUnavailable === undefined;
}

function isStatefulSet(kind: Pick<ResourceKind, 'apiVersion' | 'kind'>): boolean {
  return groupKind(kind) === 'StatefulSet.apps';
}

function withoutField(set: V1StatefulSet): V1StatefulSet {
  const copy = JSON.parse(JSON.stringify(set)) as V1StatefulSet;
  Reflect.deleteProperty(copy.spec?.updateStrategy?.rollingUpdate ?? {}, 'maxUnavailable');
  return copy;
}
