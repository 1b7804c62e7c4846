/** The operator's pods: which they are, whether they are ready, and why not. */
import type { KubeObject } from '@k8sop/builders';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { Event, Node, Pod as PodKind } from '@k8sop/builders/kinds';
import { messageOf } from '../command.ts';
import { readableLine } from '../readable-line.ts';
import { printable } from '../terminal.ts';
import { type Cluster, ignoring, keyOf } from './cluster.ts';
import { explainClaim } from './volume-claims.ts';

export type Pod = V1Pod & KubeObject;

/** The reasons of a waiting container that do not pass with time. */
const lastingReason =
  /^(ImagePullBackOff|ErrImageNeverPull|InvalidImageName|CrashLoopBackOff|(Create|Run)Container\w*Error)$/;

export function scopeOf({ metadata: { name, namespace = '' } }: Pick<KubeObject, 'metadata'>): {
  namespace: string;
  labelSelector: string;
} {
  return { namespace, labelSelector: `app=${name},app.kubernetes.io/component=operator` };
}

/** The pods that may still run, including terminating ones. The pods of a copied workload have the same labels, but another name. */
export async function podsOf(workload: Pick<KubeObject, 'metadata'>, cluster: Cluster): Promise<readonly Pod[]> {
  const pods = await cluster.list(PodKind, scopeOf(workload));
  return pods.filter(({ metadata: { name = '', generateName, labels }, status }) => {
    const prefix = [workload.metadata.name, labels?.['pod-template-hash'], ''].filter((part) => part !== undefined);
    const isOwn = (generateName ?? name.replace(/\d+$/, '')) === prefix.join('-');
    return isOwn && status?.phase !== 'Failed' && status?.phase !== 'Succeeded';
  });
}

export function readinessOf({
  status,
}: Pod): { readonly status: string; readonly lastTransitionTime?: string } | undefined {
  return status?.conditions?.find(({ type }) => type === 'Ready');
}

export function isReady(pod: Pod): boolean {
  return readinessOf(pod)?.status === 'True' && pod.metadata.deletionTimestamp === undefined;
}

/** Whether the pod has outlived its StatefulSet, as after `kubectl delete --cascade=orphan`. */
export function isOrphan({ metadata }: Pod): boolean {
  return !metadata.ownerReferences?.length && metadata.deletionTimestamp === undefined;
}

export function restartsOf({ status }: Pod): number {
  return (status?.containerStatuses ?? []).reduce((sum, { restartCount }) => sum + restartCount, 0);
}

/** Why the pod cannot start, such as `ImagePullBackOff: …`. */
export function problemOf({ metadata, status }: Pod): string | undefined {
  const waiting = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])]
    .map(({ state }) => state?.waiting)
    .find((one) => lastingReason.test(one?.reason ?? ''));
  if (waiting === undefined || metadata.deletionTimestamp !== undefined) return undefined;
  return [waiting.reason, waiting.message].filter(Boolean).join(': ');
}

/** Whether the kubelet of the pod's node has stopped reporting. False if the user may not read nodes. */
export async function isOnLostNode({ spec }: Pod, cluster: Cluster): Promise<boolean> {
  const node = spec?.nodeName ? await cluster.get(Node.manifest(spec.nodeName)).catch(ignoring(403)) : undefined;
  return node?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'Unknown') === true;
}

/** Lines that say why a command waits for this pod. */
export async function explainPod(pod: Pod, cluster: Cluster): Promise<string> {
  const { metadata, spec, status } = pod;
  const isTerminating = metadata.deletionTimestamp !== undefined;
  const unscheduled = status?.conditions?.find(({ type, status }) => type === 'PodScheduled' && status === 'False');
  const state = isTerminating ? 'terminating' : status?.phase === 'Running' ? 'not ready' : 'pending';
  const node = spec?.nodeName === undefined ? '' : ` on the node ${spec.nodeName}`;
  const reason = (await isOnLostNode(pod, cluster))
    ? `, which is unreachable; a forced deletion could run the pod twice, so only if the node is powered off, run ${cluster.kubectl('delete', pod, '--force')}`
    : isTerminating && metadata.finalizers !== undefined
      ? `, and has the finalizers ${metadata.finalizers.join(', ')}`
      : unscheduled?.message && `: ${unscheduled.message}`;
  const line = `\n${printable(`the pod ${metadata.name} is ${state}${node}${reason ?? ''}`)}`;
  if (unscheduled?.message?.includes('PersistentVolumeClaim')) return line + (await explainClaim(pod, cluster));
  return reason || isTerminating ? line : line + (await lastWarning([pod], cluster)) + (await logOf(pod, cluster));
}

/** A line with the latest warning event of these objects, which share a namespace. */
export async function lastWarning(objects: readonly KubeObject[], cluster: Cluster): Promise<string> {
  const query = { namespace: objects[0]?.metadata.namespace ?? '', fieldSelector: 'type=Warning' };
  const event = ((await cluster.list(Event, query).catch(ignoring(403))) ?? [])
    .filter(({ involvedObject: { kind, name, uid } }) =>
      objects.some(
        (one) => one.kind === kind && one.metadata.name === name && (uid ?? one.metadata.uid) === one.metadata.uid,
      ),
    )
    .toSorted((a, b) => (a.lastTimestamp ?? a.eventTime ?? '').localeCompare(b.lastTimestamp ?? b.eventTime ?? ''))
    .at(-1);
  if (event === undefined) return '';
  return `\nthe last warning of ${event.involvedObject.name}: ${printable(`${event.reason}: ${event.message}`)}`;
}

/** The kubelet removes a container once its successor has exited too, and then responds with 200 and this text instead of its log. */
const removedLog = /^(unable to retrieve container logs|failed to try resolving symlinks)/;

/** Lines with the end of the log of a container that has restarted or is not ready. */
export async function logOf(pod: Pod, { client, signal }: Cluster): Promise<string> {
  const containers = pod.status?.containerStatuses ?? [];
  const container = containers.find(({ restartCount }) => restartCount > 0) ?? containers.find(({ ready }) => !ready);
  if (container === undefined || (container.state?.waiting !== undefined && container.restartCount === 0)) return '';
  const exit = container.state?.terminated ?? container.lastState?.terminated;
  const read = (previous: boolean): Promise<string> =>
    client
      .podLog(keyOf(pod), { container: container.name, tailLines: 15, previous, signal })
      .catch((error: unknown) => `(${messageOf(error)})`);
  const first = await read(exit !== undefined && container.state?.running !== undefined);
  const log = removedLog.test(first) ? await read(false) : first;
  const lines = log
    .split('\n')
    .filter(Boolean)
    .flatMap((line) => readableLine(line).split('\n'));
  const exited =
    exit && `, which exited with code ${exit.exitCode}${exit.reason === 'OOMKilled' ? ' (OOMKilled)' : ''},`;
  return `\nthe log of ${pod.metadata.name}${exited ?? ''} ends with:${lines.map((line) => `\n  ${printable(line)}`).join('')}`;
}
