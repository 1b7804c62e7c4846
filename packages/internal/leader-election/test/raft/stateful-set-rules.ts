/**
 * The next action of the StatefulSet controller, by its documented rules: it creates missing pods in ascending order,
 * and replaces outdated ones in descending order. With `OrderedReady` it stops at the first pod that is not ready.
 *
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#deployment-and-scaling-guarantees
 */
export interface PodState {
  readonly revision: string;
  readonly ready: boolean;
}

export interface SetState {
  readonly replicas: number;
  readonly policy: 'OrderedReady' | 'Parallel';
  readonly revision: string;
  /** By ordinal; undefined: does not exist. */
  readonly pods: readonly (PodState | undefined)[];
}

export type Step = { readonly create: number } | { readonly remove: number } | 'waits';

export function nextStep({ replicas, policy, revision, pods }: SetState): Step {
  for (let ordinal = 0; ordinal < replicas; ordinal++) {
    const pod = pods[ordinal];
    if (pod === undefined) return { create: ordinal };
    if (policy === 'OrderedReady' && !pod.ready) return 'waits';
  }
  for (let ordinal = replicas - 1; ordinal >= 0; ordinal--) {
    const pod = pods[ordinal];
    if (pod?.revision !== revision) return { remove: ordinal };
    if (!pod.ready) return 'waits';
  }
  return 'waits';
}
