/** Simulates the kubelets of all nodes. It only writes pod status; no processes run. */
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { timestamp } from '../../store/clock.ts';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import { isActive, isReady } from '../pod-state.ts';
import type { ContainerBehaviours } from './container-behaviour.ts';
import { podsOfNode, readinessOf } from './node-readiness.ts';
import { summarised } from './pod-conditions.ts';
import { acceptedStatus, type PodStep, podSteps } from './pod-steps.ts';
import { addressOf } from './simulated-node.ts';

export class Kubelet implements Controller<'pods'> {
  readonly name = 'kubelet';
  readonly kind = 'pods';
  readonly watches: Controller['watches'] = { nodes: podsOfNode };
  readonly #behaviours: ContainerBehaviours;
  /** When the next steps of each pod are due. */
  readonly #due = new Map<string, { readonly uid: string; readonly steps: ReadonlyMap<string, number> }>();
  #lastAddress: number;

  constructor(behaviours: ContainerBehaviours, skippedAddresses: number) {
    this.#lastAddress = skippedAddresses;
    this.#behaviours = behaviours;
  }

  async reconcile(pod: V1Pod, cluster: Cluster): Promise<number | undefined> {
    if (pod.spec?.nodeName === undefined) return undefined;
    const node = cluster.get('nodes', undefined, pod.spec.nodeName);
    if (readinessOf(node) === 'Unknown') return undefined; // unreachable
    const now = timestamp(cluster.nowMs());
    if (pod.status?.startTime === undefined && pod.metadata.deletionTimestamp === undefined) {
      const hostIP = addressOf(node);
      const podIP = pod.spec?.hostNetwork === true ? hostIP : this.#newAddress();
      await cluster.updateStatus('pods', { ...pod, status: acceptedStatus(pod, { hostIP, podIP }, now) });
      return undefined;
    }
    const steps = podSteps(pod, (container) => this.#behaviours.of(pod, container));
    const waitMs = this.#plan(pod, steps, cluster.nowMs());
    const isDue = (step: PodStep): boolean => waitMs.get(step) === 0;
    if (steps.some(isDue)) {
      await take(pod, steps.filter(isDue), cluster);
      return undefined;
    }
    const status = summarised(pod, pod.status ?? {}, now);
    if (isActive(pod) && isReady({ ...pod, status }) !== isReady(pod)) {
      // a readiness gate has changed, or the node is reachable again
      await cluster.updateStatus('pods', { ...pod, status });
    }
    return steps.length === 0 ? undefined : Math.min(...waitMs.values());
  }

  async removed(key: string): Promise<void> {
    this.#due.delete(key);
  }

  clearCache(): void {
    this.#due.clear();
  }

  /** The remaining delay of each step. A step that was planned before keeps its due time. */
  #plan({ metadata }: V1Pod, steps: readonly PodStep[], nowMs: number): Map<PodStep, number> {
    const { namespace, name, uid = '' } = metadata;
    const known = this.#due.get(`${namespace}/${name}`);
    const before = known?.uid === uid ? known.steps : undefined;
    const idOf = ({ id, afterMs }: PodStep): string => `${id}+${afterMs}`;
    const due = new Map(steps.map((step) => [idOf(step), before?.get(idOf(step)) ?? nowMs + step.afterMs]));
    this.#due.set(`${namespace}/${name}`, { uid, steps: due });
    return new Map(steps.map((step) => [step, Math.max((due.get(idOf(step)) ?? 0) - nowMs, 0)]));
  }

  /** 10.244.0.1 and up. */
  #newAddress(): string {
    this.#lastAddress = (this.#lastAddress % 65_534) + 1;
    return `10.244.${this.#lastAddress >> 8}.${this.#lastAddress & 255}`;
  }
}

async function take(pod: V1Pod, steps: readonly PodStep[], cluster: Cluster): Promise<void> {
  let status = pod.status ?? {};
  for (const { next, events } of steps) {
    for (const event of events) await cluster.event(pod, event);
    if (next === 'remove') return await cluster.delete('pods', pod, { gracePeriodSeconds: 0 });
    status = next(status, timestamp(cluster.nowMs()));
  }
  await cluster.updateStatus('pods', { ...pod, status });
}
