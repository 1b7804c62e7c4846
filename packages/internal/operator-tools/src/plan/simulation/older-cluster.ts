/**
 * The copy has two features that a cluster before 1.37 lacks by default. Such a cluster drops a StatefulSet's `maxUnavailable`, and rejects
 * an autoscaler's `minReplicas: 0`. The plan's client does the same, or the plan would report a change that never happens.
 */
import type { V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import type { V2HorizontalPodAutoscaler } from '@k8sop/builders/k8s/autoscaling/v2';
import { type HttpKubeClient, type KubeObject, type ObjectKey, type ResourceKind, StatusError } from '@k8sop/runtime';
import { groupKind, objectId } from '../identity.ts';
import type { Snapshot } from '../input/snapshot.ts';

type Write = [kind: ResourceKind, target: KubeObject | ObjectKey, ...rest: unknown[]];

/** The position of the content among the arguments of each write. */
const contentAt = { create: 1, apply: 1, mergePatch: 2, jsonPatch: 2 } as const;
const autoscalers = 'HorizontalPodAutoscaler.autoscaling';

/** `Client`, without the features that the snapshot's cluster lacks. */
export function asOnOlderCluster(
  Client: typeof HttpKubeClient,
  { objects, serverVersion = '' }: Snapshot,
): typeof HttpKubeClient {
  const dropping = new Set(objects.filter(showsDrop).map(objectId));
  const hasGate = objects.some((object) => groupKind(object) === autoscalers && scalesToZero(object));
  const rejectsZero = Number(serverVersion.split('.')[1]) < 37 && !hasGate;
  class OlderClient extends Client {}
  for (const verb of ['create', 'apply', 'mergePatch', 'jsonPatch'] as const) {
    async function write(this: HttpKubeClient, ...args: Write): Promise<unknown> {
      const [{ apiVersion, kind }, target] = args;
      const metadata = 'metadata' in target ? target.metadata : target;
      const at = contentAt[verb];
      if (rejectsZero && groupKind(args[0]) === autoscalers && scalesToZero(args[at]))
        throw zeroRejection(metadata.name);
      const drops = dropping.has(objectId({ apiVersion, kind, metadata }));
      const sent = drops ? args.with(at, withoutMaxUnavailable(args[at])) : args;
      return await Reflect.apply(Client.prototype[verb], this, sent);
    }
    Object.defineProperty(OlderClient.prototype, verb, { value: write });
  }
  return OlderClient;
}

/** A server that keeps the field also gives it a default, so a stored object shows the feature gate whatever the version is. */
function showsDrop(object: KubeObject): boolean {
  if (groupKind(object) !== 'StatefulSet.apps' || object.metadata.uid === undefined) return false;
  const rollingUpdate = (object as V1StatefulSet).spec?.updateStrategy?.rollingUpdate;
  return rollingUpdate !== undefined && rollingUpdate.maxUnavailable === undefined;
}

/** `content` is a StatefulSet, a merge patch or a JSON patch. */
function withoutMaxUnavailable(content: unknown): unknown {
  if (Array.isArray(content))
    return content.filter(({ path }: { path: string }) => path !== '/spec/updateStrategy/rollingUpdate/maxUnavailable');
  const copy = JSON.parse(JSON.stringify(content)) as V1StatefulSet;
  Reflect.deleteProperty(copy.spec?.updateStrategy?.rollingUpdate ?? {}, 'maxUnavailable');
  return copy;
}

function scalesToZero(autoscaler: unknown): boolean {
  return (autoscaler as V2HorizontalPodAutoscaler).spec?.minReplicas === 0;
}

function zeroRejection(name = ''): StatusError {
  const [field, message] = [
    'spec.minReplicas',
    'Invalid value: 0: must be greater than or equal to 1 before Kubernetes 1.37',
  ];
  const details = { causes: [{ field, message }] };
  return new StatusError(`${autoscalers} "${name}" is invalid: ${field}: ${message}`, {
    code: 422,
    reason: 'Invalid',
    details,
  });
}
