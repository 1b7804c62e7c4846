/**
 * Reports the replica count of its target in the status of each HorizontalPodAutoscaler. There are no metrics to scale
 * by.
 */
import type {
  V2HorizontalPodAutoscaler,
  V2HorizontalPodAutoscalerCondition,
  V2HorizontalPodAutoscalerStatus,
} from '@k8sop/builders/k8s/autoscaling/v2';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { timestamp } from '../store/clock.ts';
import type { KubeObject } from '../store/kube-object.ts';
import type { Cluster } from './cluster.ts';
import type { Controller } from './controller.ts';

const kind = 'horizontalpodautoscalers.autoscaling';

/** Changes to other kinds of targets are noticed at the next resync. */
const resyncMs = 15_000;

function ofTarget({ kind: targetKind, metadata }: KubeObject, cluster: Cluster): string[] {
  return cluster
    .list(kind, metadata.namespace)
    .filter(({ spec }) => spec?.scaleTargetRef.kind === targetKind && spec.scaleTargetRef.name === metadata.name)
    .map((autoscaler) => `${metadata.namespace}/${autoscaler.metadata.name}`);
}

export const autoscalers: Controller<typeof kind> = {
  name: 'horizontal-pod-autoscaler-controller',
  kind,
  watches: {
    'deployments.apps': ofTarget,
    'replicasets.apps': ofTarget,
    'statefulsets.apps': ofTarget,
    replicationcontrollers: ofTarget,
  },
  async reconcile(autoscaler, cluster) {
    const { apiVersion = 'v1', ...named } = autoscaler.spec?.scaleTargetRef ?? { kind: '', name: '' };
    const target = await cluster.replicasOf({ apiVersion, ...named }, autoscaler.metadata.namespace);
    const status = autoscalerStatus(autoscaler, target?.current ?? 0, target !== undefined, cluster.nowMs());
    if (!sameJson(status, autoscaler.status)) await cluster.updateStatus(kind, { ...autoscaler, status });
    return resyncMs;
  },
};

type ConditionUpdate = Omit<V2HorizontalPodAutoscalerCondition, 'lastTransitionTime'>;

export function autoscalerStatus(
  { metadata, spec, status }: V2HorizontalPodAutoscaler,
  replicas: number,
  hasTarget: boolean,
  nowMs: number,
): V2HorizontalPodAutoscalerStatus {
  const name = `${spec?.scaleTargetRef.kind} ${spec?.scaleTargetRef.name}`;
  const conditions: ConditionUpdate[] = hasTarget
    ? [
        {
          type: 'AbleToScale',
          status: 'True',
          reason: 'SucceededGetScale',
          message: "the HPA controller was able to get the target's current scale",
        },
        {
          type: 'ScalingActive',
          status: 'False',
          reason: 'FailedGetResourceMetric',
          message: 'the HPA was unable to compute the replica count: this cluster has no metrics',
        },
      ]
    : [
        {
          type: 'AbleToScale',
          status: 'False',
          reason: 'FailedGetScale',
          message: `the HPA controller was unable to get the target's current scale: ${name} not found`,
        },
      ];
  return {
    observedGeneration: metadata.generation ?? 1,
    ...(replicas > 0 && { currentReplicas: replicas }),
    desiredReplicas: replicas,
    conditions: conditions.map((update) => {
      const known = status?.conditions?.find(({ type }) => type === update.type);
      const since = known?.status === update.status ? known.lastTransitionTime : undefined;
      return { ...update, lastTransitionTime: since ?? timestamp(nowMs) };
    }),
  };
}
