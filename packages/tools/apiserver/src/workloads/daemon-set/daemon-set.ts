/**
 * DaemonSets: one pod on each eligible node.
 *
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/daemonset/
 */
import type { V1ControllerRevision, V1DaemonSet } from '@k8sop/builders/k8s/apps/v1';
import type { V1Node, V1Pod } from '@k8sop/builders/k8s/core/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import { truncateHistory, syncRevisions } from '../controller-revisions.ts';
import { claim, controllerOf, controllerOrAdopters } from '../owners.ts';
import { deletePods, createPods } from '../pod-control.ts';
import { podFromTemplate } from '../pod-template.ts';
import { nextAvailableInMs } from '../replica-set.ts';
import { daemonSpec, revisionLabel } from './daemon-nodes.ts';
import { planDaemonSet } from './daemon-set-plan.ts';
import { daemonSetStatus } from './daemon-set-status.ts';

export const daemonSets: Controller<'daemonsets.apps'> = {
  name: 'daemonset-controller',
  kind: 'daemonsets.apps',
  watches: {
    pods: controllerOrAdopters('daemonsets.apps', 'DaemonSet'),
    nodes: (_node, cluster) =>
      cluster.list('daemonsets.apps').map(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
  },
  async reconcile(set, cluster) {
    const pods = await claim(cluster, set, set.spec?.selector, 'pods');
    if (set.metadata.deletionTimestamp !== undefined) return undefined;
    const revisions = await syncRevisions(set, revisionLabel, cluster);
    const hash = revisions.latest.metadata.labels?.[revisionLabel] ?? '';
    const nodes = cluster.list('nodes');
    const { starts, ends } = planDaemonSet(set, pods, nodes, hash, cluster.nowMs());
    await deletePods(set, ends, cluster);
    const added = starts.map((node) => daemonPod(set, node, hash));
    const failure = await createPods(set, added, cluster);
    const left = ownPods(set, cluster);
    const status = daemonSetStatus(set, left, nodes, hash, cluster.nowMs());
    if (!sameJson(status, set.status)) await cluster.updateStatus('daemonsets.apps', { ...set, status });
    const isLive = ({ metadata }: V1ControllerRevision): boolean =>
      left.some((pod) => pod.metadata.labels?.[revisionLabel] === metadata.labels?.[revisionLabel]);
    await truncateHistory(revisions, isLive, set.spec?.revisionHistoryLimit ?? 10, cluster);
    if (failure !== undefined) throw failure; // to be retried
    return nextAvailableInMs(left, set.spec?.minReadySeconds ?? 0, cluster.nowMs());
  },
};

function ownPods({ metadata }: V1DaemonSet, cluster: Cluster): V1Pod[] {
  return cluster.list('pods', metadata.namespace).filter((pod) => controllerOf(pod.metadata)?.uid === metadata.uid);
}

/** A pod whose node affinity selects only that node. */
function daemonPod(set: V1DaemonSet, { metadata }: V1Node, hash: string): V1Pod {
  const pod = podFromTemplate(set, set.spec?.template);
  const spec = daemonSpec(set);
  const generation = set.metadata.annotations?.['deprecated.daemonset.template.generation'];
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: [metadata.name ?? ''] }];
  const nodeAffinity = {
    ...spec.affinity?.nodeAffinity,
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchFields }] },
  };
  const labels = {
    ...pod.metadata.labels,
    [revisionLabel]: hash,
    ...(generation !== undefined && { 'pod-template-generation': generation }),
  };
  return {
    ...pod,
    metadata: { ...pod.metadata, labels },
    spec: { ...spec, affinity: { ...spec.affinity, nodeAffinity } },
  };
}
