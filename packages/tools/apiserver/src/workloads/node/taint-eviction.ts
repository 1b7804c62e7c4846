/** Evicts pods from nodes with a NoExecute taint, immediately or after their `tolerationSeconds`. */
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { timestamp } from '../../store/clock.ts';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import { toleranceMs } from './node-fit.ts';
import { podsOfNode } from './node-readiness.ts';

const keyOf = ({ metadata }: V1Pod): string => `${metadata.namespace}/${metadata.name}`;

export class TaintEviction implements Controller<'pods'> {
  readonly name = 'node-controller';
  readonly kind = 'pods';
  readonly watches: Controller['watches'] = { nodes: podsOfNode };
  /** When each pod's toleration period began. */
  readonly #since = new Map<string, { readonly uid: string; readonly ms: number }>();

  async reconcile(pod: V1Pod, cluster: Cluster): Promise<number | undefined> {
    const { nodeName } = pod.spec ?? {};
    const node = nodeName === undefined ? undefined : cluster.get('nodes', undefined, nodeName);
    const isDeleted = pod.metadata.deletionTimestamp !== undefined;
    const limitMs = node === undefined || isDeleted ? Infinity : toleranceMs(pod, node);
    if (limitMs === Infinity) {
      this.#since.delete(keyOf(pod));
      return undefined;
    }
    const nowMs = cluster.nowMs();
    const known = this.#since.get(keyOf(pod));
    const { uid = '' } = pod.metadata;
    const since = known?.uid === uid ? known : { uid, ms: nowMs };
    this.#since.set(keyOf(pod), since);
    const leftMs = since.ms + limitMs - nowMs;
    if (leftMs > 0) return leftMs;
    await evict(pod, cluster);
    return undefined;
  }

  async removed(key: string): Promise<void> {
    this.#since.delete(key);
  }

  clearCache(): void {
    this.#since.clear();
  }
}

async function evict(pod: V1Pod, cluster: Cluster): Promise<void> {
  const type = 'DisruptionTarget';
  const message = 'Taint manager: deleting due to NoExecute taint';
  const lastTransitionTime = timestamp(cluster.nowMs());
  const target = { type, status: 'True', lastTransitionTime, reason: 'DeletionByTaintManager', message };
  const others = (pod.status?.conditions ?? []).filter((condition) => condition.type !== type);
  await cluster.event(pod, { reason: 'TaintManagerEviction', message: `Marking for deletion Pod ${keyOf(pod)}` });
  const marked = await cluster.updateStatus('pods', {
    ...pod,
    status: { ...pod.status, conditions: [...others, target] },
  });
  await cluster.delete('pods', marked);
}
