/** Assigns each pod to a node: of those that fit, the one with the fewest pods. */
import type { V1Node, V1PersistentVolumeClaim, V1Pod, V1PodCondition } from '@k8sop/builders/k8s/core/v1';
import { timestamp } from '../../store/clock.ts';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import { podCondition } from '../pod-state.ts';
import { selectedNode } from '../storage/claims.ts';
import { classOf } from '../storage/class-of.ts';
import { unfitReason } from './node-fit.ts';
import { NodeLoads } from './node-loads.ts';

/** Unschedulable pods are retried when a node changes, and after this time in case other pods have freed resources. */
const retryMs = 1000;

export class Scheduler implements Controller<'pods'> {
  readonly name = 'default-scheduler';
  readonly kind = 'pods';
  readonly watches: Controller['watches'] = {
    nodes: (_node, cluster) => cluster.list('pods').filter(isWaiting).map(keyOf),
    persistentvolumeclaims: ({ metadata }, cluster) =>
      cluster.list('pods', metadata.namespace).filter(isWaiting).map(keyOf),
  };
  readonly #loads = new NodeLoads();

  async reconcile(pod: V1Pod, cluster: Cluster): Promise<number | undefined> {
    this.#loads.note(keyOf(pod), pod);
    if (!isWaiting(pod)) return undefined;
    const claims = claimsOf(pod, cluster);
    const choice = claimsProblem(claims, cluster) ?? chooseNode(pod, cluster.list('nodes'), this.#loads);
    if (typeof choice === 'string') {
      await markUnschedulable(pod, choice, cluster);
      return retryMs;
    }
    if (await awaitsVolumes(claims, choice, cluster)) return undefined;
    const { name = '', namespace } = pod.metadata;
    const node = choice.metadata.name ?? '';
    await cluster.bind(pod, node);
    this.#loads.note(keyOf(pod), { ...pod, spec: { containers: [], ...pod.spec, nodeName: node } });
    await cluster.event(pod, { reason: 'Scheduled', message: `Successfully assigned ${namespace}/${name} to ${node}` });
    return undefined;
  }

  async removed(key: string): Promise<void> {
    this.#loads.remove(key);
  }

  clearCache(): void {
    this.#loads.clear();
  }
}

function keyOf({ metadata }: V1Pod): string {
  return `${metadata.namespace}/${metadata.name}`;
}

function isWaiting({ metadata, spec }: V1Pod): boolean {
  const { nodeName, schedulingGates = [], schedulerName } = spec ?? {};
  const isOurs = schedulerName === undefined || schedulerName === 'default-scheduler';
  return isOurs && nodeName === undefined && schedulingGates.length === 0 && metadata.deletionTimestamp === undefined;
}

/** The claims that the pod mounts, by name. */
function claimsOf({ metadata, spec }: V1Pod, cluster: Cluster): Map<string, V1PersistentVolumeClaim | undefined> {
  const names = (spec?.volumes ?? []).flatMap(({ name, persistentVolumeClaim, ephemeral }) => {
    if (ephemeral !== undefined) return [`${metadata.name}-${name}`];
    return persistentVolumeClaim === undefined ? [] : [persistentVolumeClaim.claimName];
  });
  return new Map(names.map((name) => [name, cluster.get('persistentvolumeclaims', metadata.namespace, name)]));
}

type Claims = ReturnType<typeof claimsOf>;

function claimsProblem(claims: Claims, cluster: Cluster): string | undefined {
  for (const [name, claim] of claims) {
    if (claim === undefined) return `persistentvolumeclaim "${name}" not found`;
    if (claim.metadata.deletionTimestamp !== undefined) return `persistentvolumeclaim "${name}" is being deleted`;
    if (!isBound(claim) && !waitsForPod(claim, cluster)) return 'pod has unbound immediate PersistentVolumeClaims';
  }
  return undefined;
}

function isBound({ status }: V1PersistentVolumeClaim): boolean {
  return status?.phase === 'Bound';
}

function waitsForPod(claim: V1PersistentVolumeClaim, cluster: Cluster): boolean {
  const found = cluster.get('storageclasses.storage.k8s.io', undefined, classOf(claim));
  return found?.volumeBindingMode === 'WaitForFirstConsumer';
}

/** Sets the selected node on WaitForFirstConsumer claims, so that their volumes are provisioned. */
async function awaitsVolumes(claims: Claims, node: V1Node, cluster: Cluster): Promise<boolean> {
  const unbound = [...claims.values()].filter((claim) => claim !== undefined).filter((claim) => !isBound(claim));
  for (const claim of unbound) {
    const annotations = { ...claim.metadata.annotations, [selectedNode]: node.metadata.name ?? '' };
    if (claim.metadata.annotations?.[selectedNode] !== undefined) continue;
    await cluster.update('persistentvolumeclaims', { ...claim, metadata: { ...claim.metadata, annotations } });
  }
  return unbound.length > 0;
}

/** A node, or why there is none. */
export function chooseNode(pod: V1Pod, nodes: readonly V1Node[], loads: NodeLoads): V1Node | string {
  if (nodes.length === 0) return 'no nodes available to schedule pods';
  const counts = new Map<string, number>();
  let best: { node: V1Node; pods: number } | undefined;
  for (const node of nodes) {
    const load = loads.of(node.metadata.name ?? '');
    const unfit = unfitReason(pod, node, load);
    if (unfit !== undefined) counts.set(unfit, (counts.get(unfit) ?? 0) + 1);
    else if (best === undefined || load.pods < best.pods) best = { node, pods: load.pods };
  }
  if (best !== undefined) return best.node;
  const reasons = [...counts].map(([reason, count]) => `${count} ${reason}`).toSorted();
  return `0/${nodes.length} nodes are available: ${reasons.join(', ')}.`;
}

async function markUnschedulable(pod: V1Pod, message: string, cluster: Cluster): Promise<void> {
  const known = podCondition(pod, 'PodScheduled');
  if (known?.status === 'False' && known.message === message) return;
  const lastTransitionTime = known?.status === 'False' ? known.lastTransitionTime : timestamp(cluster.nowMs());
  const condition: V1PodCondition = {
    type: 'PodScheduled',
    status: 'False',
    ...(lastTransitionTime !== undefined && { lastTransitionTime }),
    reason: 'Unschedulable',
    message,
  };
  const others = (pod.status?.conditions ?? []).filter(({ type }) => type !== 'PodScheduled');
  await cluster.updateStatus('pods', { ...pod, status: { ...pod.status, conditions: [...others, condition] } });
  await cluster.event(pod, { type: 'Warning', reason: 'FailedScheduling', message });
}
