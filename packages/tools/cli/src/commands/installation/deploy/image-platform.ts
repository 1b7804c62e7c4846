/** The platforms that an image needs: those of the nodes on which its pods can be scheduled. */
import type { V1Node, V1NodeSelectorTerm, V1PodSpec, V1Taint } from '@k8sop/builders/k8s/core/v1';
import { Node } from '@k8sop/builders/kinds';
import { matchesSelector } from '@k8sop/builders/internal/syntax';
import { CommandError } from '../../command-error.ts';
import { type Cluster, ignoring } from '../cluster.ts';

type Scheduling = Pick<V1PodSpec, 'nodeSelector' | 'affinity' | 'tolerations'>;

const architectureLabel = 'kubernetes.io/arch';
/** Kubernetes sets these while a node starts, is cordoned or is unhealthy. The node may get a pod later. */
const temporaryTaint = /^node\.(cloudprovider\.)?kubernetes\.io\//;

/** Such as `linux/amd64,linux/arm64`. @throws CommandError `PLATFORM_UNKNOWN` */
export async function platformOfNodes(cluster: Cluster, pod: Scheduling): Promise<string> {
  const selected = pod.nodeSelector?.[architectureLabel];
  if (selected !== undefined) return `linux/${selected}`;
  const nodes = await cluster.list(Node, { labelSelector: 'kubernetes.io/os=linux' }).catch(ignoring(403));
  const eligible = nodes?.filter((node) => isEligible(node, pod)) ?? [];
  const architectures = eligible.length > 0 ? architecturesOf(eligible) : namedArchitectures(nodes ?? [], pod);
  const platform = [...new Set(architectures.map((name) => `linux/${name}`))].sort().join();
  if (platform === '') {
    const why = nodes === undefined ? 'you may not list nodes' : 'the cluster has no Linux node for the pods';
    throw new CommandError(
      'PLATFORM_UNKNOWN',
      `the image's architecture is unknown, because ${why}; pass it, as in --platform linux/amd64, or set platform in k8sop.config.ts`,
    );
  }
  return platform;
}

function architecturesOf(nodes: readonly V1Node[]): readonly string[] {
  return nodes.flatMap(({ metadata }) => metadata.labels?.[architectureLabel] ?? []);
}

/**
 * No node is eligible while an autoscaler keeps the pods' node pool at zero. Only an affinity then says which architectures are
 * possible. The other nodes count first, because it often lists more architectures than the cluster has or the engine can build.
 */
function namedArchitectures(nodes: readonly V1Node[], pod: Scheduling): readonly string[] {
  const terms = termsOf(pod).map(({ matchExpressions = [] }) =>
    matchExpressions.filter(({ key }) => key === architectureLabel),
  );
  if (terms.flat().length === 0) return [];
  const isAllowed = (name: string): boolean =>
    terms.some((matchExpressions) => matchesSelector({ matchExpressions }, { [architectureLabel]: name }));
  const present = architecturesOf(nodes).filter(isAllowed);
  const named = terms.flat().flatMap(({ operator, values = [] }) => (operator === 'In' ? values : []));
  return present.length > 0 ? present : named.filter(isAllowed);
}

function termsOf({ affinity }: Scheduling): readonly V1NodeSelectorTerm[] {
  return affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [{}];
}

function isEligible({ metadata, spec }: V1Node, pod: Scheduling): boolean {
  const { nodeSelector = {}, tolerations = [] } = pod;
  const { name = '', labels = {} } = metadata ?? {};
  const isTolerated = (taint: V1Taint): boolean =>
    tolerations.some(
      ({ key, operator, value = '', effect }) =>
        (!key || key === taint.key) &&
        (!effect || effect === taint.effect) &&
        (operator === 'Exists' || value === (taint.value ?? '')),
    );
  return (
    matchesSelector({ matchLabels: nodeSelector }, labels) &&
    termsOf(pod).some(
      ({ matchExpressions = [], matchFields = [] }) =>
        matchesSelector({ matchExpressions }, labels) &&
        matchesSelector({ matchExpressions: matchFields }, { 'metadata.name': name }),
    ) &&
    (spec?.taints ?? []).every(
      (taint) => taint.effect === 'PreferNoSchedule' || temporaryTaint.test(taint.key) || isTolerated(taint),
    )
  );
}
