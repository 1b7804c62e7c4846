/** The operator's pods during a rollout: whether they are ready, and why not. */
import type { KubeObject } from '@k8sop/builders';
import type { V1Deployment, V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { Event, Pod as PodKind, ReplicaSet } from '@k8sop/builders/kinds';
import { messageOf } from '../command.ts';
import { printable } from '../terminal.ts';
import { readableLine } from '../readable-line.ts';
import { type Cluster, ignoring, keyOf } from './cluster.ts';

export type Pod = V1Pod & KubeObject;
type Workload = (V1Deployment | V1StatefulSet) & KubeObject;

/** The reasons of a waiting container that do not pass with time. */
const lastingReason =
  /^(ImagePullBackOff|ErrImageNeverPull|InvalidImageName|CrashLoopBackOff|(Create|Run)Container\w*Error)$/;

function scopeOf({ metadata: { name, namespace = '' } }: KubeObject): { namespace: string; labelSelector: string } {
  return { namespace, labelSelector: `app=${name},app.kubernetes.io/component=operator` };
}

/** The pods that may still run, including terminating ones. */
export async function podsOf(workload: KubeObject, cluster: Cluster): Promise<readonly Pod[]> {
  const pods = await cluster.list(PodKind, scopeOf(workload));
  return pods.filter(({ status }) => status?.phase !== 'Failed' && status?.phase !== 'Succeeded');
}

export function isReady({ metadata, status }: Pod): boolean {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status === 'True' && metadata.deletionTimestamp === undefined;
}

/** Why the pod cannot start, such as `ImagePullBackOff: …`. */
export function problemOf({ metadata, status }: Pod): string | undefined {
  const waiting = status?.containerStatuses
    ?.map(({ state }) => state?.waiting)
    .find((one) => lastingReason.test(one?.reason ?? ''));
  if (waiting === undefined || metadata.deletionTimestamp !== undefined) return undefined;
  return [waiting.reason, waiting.message].filter(Boolean).join(': ');
}

/** What the rollout waits for; undefined once all pods are new and ready. @throws Error if a new pod cannot start */
export async function pendingRollout(manifest: KubeObject, cluster: Cluster): Promise<string | undefined> {
  const workload = await cluster.get(manifest as Workload);
  if (workload === undefined) throw new Error(`the ${manifest.kind} was deleted meanwhile`);
  const { metadata, spec, status } = workload;
  if ((status?.observedGeneration ?? 0) < (metadata.generation ?? 0))
    return `the ${manifest.kind} controller has not started the rollout`;
  const revision = await revisionOf(workload, cluster);
  const pods = await podsOf(workload, cluster);
  const fresh = pods.filter(
    ({ metadata: { labels = {} } }) => (labels['pod-template-hash'] ?? labels['controller-revision-hash']) === revision,
  );
  const failed = fresh.find((pod) => problemOf(pod) !== undefined);
  if (failed !== undefined)
    throw new Error(
      `the pod ${failed.metadata.name} cannot start: ${printable(problemOf(failed) ?? '')}${await logOf(failed, cluster)}`,
    );
  const ready = fresh.filter(isReady).length;
  if ([ready, pods.length, status?.availableReplicas].every((count) => count === spec?.replicas)) return undefined;
  const old = pods.length - fresh.length;
  return `${ready} of ${spec?.replicas} new pods are ready${old === 0 ? '' : `, and ${old} old ${old === 1 ? 'pod remains' : 'pods remain'}`}`;
}

/** The hash by which the pods of the newest template are labelled. */
async function revisionOf(workload: Workload, cluster: Cluster): Promise<string | undefined> {
  if (workload.kind === 'StatefulSet') return (workload as V1StatefulSet).status?.updateRevision;
  // With `Recreate`, the Deployment names the old revision until the old pods are gone.
  if (!workload.status?.updatedReplicas) return undefined;
  const numberOf = ({ metadata }: KubeObject): unknown => metadata.annotations?.['deployment.kubernetes.io/revision'];
  const sets = await cluster.list(ReplicaSet, { ...scopeOf(workload), metadataOnly: true });
  const own = sets.filter(({ metadata }) => metadata.ownerReferences?.[0]?.uid === workload.metadata.uid);
  return own.find((set) => numberOf(set) === numberOf(workload))?.metadata.labels?.['pod-template-hash'];
}

/** Lines for a timeout: the latest warning event of the workload or its pods, and the log of an unready pod. */
export async function cluesOf(workload: KubeObject, cluster: Cluster): Promise<string> {
  const { name, namespace = '' } = workload.metadata;
  const events = (await cluster.list(Event, { namespace, fieldSelector: 'type=Warning' }).catch(ignoring(403))) ?? [];
  const event = events
    .filter(({ involvedObject }) => `${involvedObject.name}-`.startsWith(`${name}-`))
    .toSorted((a, b) => (a.lastTimestamp ?? a.eventTime ?? '').localeCompare(b.lastTimestamp ?? b.eventTime ?? ''))
    .at(-1);
  const warning =
    event && `\nthe last warning of ${event.involvedObject.name}: ${printable(`${event.reason}: ${event.message}`)}`;
  const unready = (await podsOf(workload, cluster)).find((pod) => !isReady(pod) && pod.status?.phase === 'Running');
  return (warning ?? '') + (unready === undefined ? '' : await logOf(unready, cluster));
}

async function logOf(pod: Pod, { client, signal }: Cluster): Promise<string> {
  const container = pod.status?.containerStatuses?.find(({ ready }) => !ready);
  if (container === undefined || (container.state?.waiting !== undefined && container.restartCount === 0)) return '';
  const log = await client
    .podLog(keyOf(pod), { container: container.name, tailLines: 15, signal })
    .catch((error: unknown) => `(${messageOf(error)})`);
  const lines = log
    .split('\n')
    .filter(Boolean)
    .flatMap((line) => readableLine(line).split('\n'));
  const code = container.lastState?.terminated?.exitCode;
  const title = `the log of ${pod.metadata.name}${code === undefined ? '' : `, which exited with code ${code},`} ends with:`;
  return `\n${title}${lines.map((line) => `\n  ${printable(line)}`).join('')}`;
}
