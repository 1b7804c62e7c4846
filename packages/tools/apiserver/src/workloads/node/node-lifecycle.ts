/** Taints nodes according to their conditions, and deletes the pods of deleted nodes. */
import type { V1Node } from '@k8sop/builders/k8s/core/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { timestamp } from '../../store/clock.ts';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import type { NewEvent } from '../event-recorder.ts';
import { isReady } from '../pod-state.ts';
import { readinessOf } from './node-readiness.ts';

const notReady = 'node.kubernetes.io/not-ready';
const unreachable = 'node.kubernetes.io/unreachable';
const unschedulable = 'node.kubernetes.io/unschedulable';

/** Which taint a node gets when a condition has this status. */
const taintKeys: ReadonlyMap<string, string> = new Map([
  ['Ready False', notReady],
  ['Ready Unknown', unreachable],
  ['MemoryPressure True', 'node.kubernetes.io/memory-pressure'],
  ['DiskPressure True', 'node.kubernetes.io/disk-pressure'],
  ['PIDPressure True', 'node.kubernetes.io/pid-pressure'],
  ['NetworkUnavailable True', 'node.kubernetes.io/network-unavailable'],
]);
const ownKeys = new Set([...taintKeys.values(), unschedulable]);

type Taints = NonNullable<NonNullable<V1Node['spec']>['taints']>;

export const nodeLifecycle: Controller<'nodes'> = {
  name: 'node-controller',
  kind: 'nodes',
  watches: {},
  async reconcile(node, cluster) {
    const { spec, metadata } = node;
    const ready = readinessOf(node);
    if (ready === undefined) return undefined;
    if (ready === 'Unknown') await markUnready(metadata.name, cluster);
    const before = spec?.taints ?? [];
    const taints = [...before.filter(({ key }) => !ownKeys.has(key)), ...taintsOf(node)];
    if (sameJson(taints, before)) return undefined;
    await cluster.update('nodes', { ...node, spec: { ...spec, taints } });
    const event = eventOf(node, ready === 'True');
    if (event !== undefined) await cluster.event(node, event);
    return undefined;
  },
  async removed(name, cluster) {
    const lost = cluster.list('pods').filter(({ spec }) => spec?.nodeName === name);
    for (const pod of lost) await cluster.delete('pods', pod, { gracePeriodSeconds: 0 });
  },
};

function taintsOf({ spec, status }: V1Node): Taints {
  const keys = (status?.conditions ?? []).map((condition) => taintKeys.get(`${condition.type} ${condition.status}`));
  const taints = keys
    .filter((key) => key !== undefined)
    .flatMap((key) => {
      const effects = key === notReady || key === unreachable ? ['NoSchedule', 'NoExecute'] : ['NoSchedule'];
      return effects.map((effect) => ({ key, effect }));
    });
  return spec?.unschedulable === true ? [...taints, { key: unschedulable, effect: 'NoSchedule' }] : taints;
}

/** The Event for the change, derived from the node's previous taints. */
function eventOf({ metadata: { name }, spec }: V1Node, isReadyNow: boolean): NewEvent | undefined {
  const before = spec?.taints ?? [];
  const wasLost = before.some(({ key, effect }) => effect === 'NoExecute' && ownKeys.has(key));
  if (!isReadyNow)
    return wasLost ? undefined : { reason: 'NodeNotReady', message: `Node ${name} status is now: NodeNotReady` };
  if (wasLost || !before.some(({ key }) => key === notReady)) return undefined;
  return { reason: 'RegisteredNode', message: `Node ${name} event: Registered Node ${name} in Controller` };
}

/** Marks the pods of an unreachable node as not ready, so that they get no traffic. */
async function markUnready(node: string | undefined, cluster: Cluster): Promise<void> {
  const since = { status: 'False', lastTransitionTime: timestamp(cluster.nowMs()) };
  for (const pod of cluster.list('pods').filter(({ spec }) => spec?.nodeName === node)) {
    if (!isReady(pod)) continue;
    const conditions = (pod.status?.conditions ?? []).map((one) => (one.type === 'Ready' ? { ...one, ...since } : one));
    await cluster.updateStatus('pods', { ...pod, status: { ...pod.status, conditions } });
  }
}
