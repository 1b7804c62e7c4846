/** Matches a failed pod against the `podFailurePolicy` of its Job. */
import type { V1Job, V1PodFailurePolicyRule } from '@k8sop/builders/k8s/batch/v1';
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';

export interface FailureMatch {
  /** `Count` when no rule matches. */
  readonly action: string;
  /** Which rule it was, and why. */
  readonly message: string;
}

const counts: FailureMatch = { action: 'Count', message: '' };

/** The first rule that matches decides. */
export function matchFailurePolicy({ spec }: V1Job, pod: V1Pod): FailureMatch {
  for (const [index, rule] of (spec?.podFailurePolicy?.rules ?? []).entries()) {
    const reason = exitCodeReason(pod, rule) ?? conditionReason(pod, rule);
    if (reason === undefined) continue;
    return { action: rule.action, message: `${reason} matching ${rule.action} rule at index ${index}` };
  }
  return counts;
}

function exitCodeReason({ metadata, status }: V1Pod, { onExitCodes }: V1PodFailurePolicyRule): string | undefined {
  if (onExitCodes === undefined) return undefined;
  const { containerName, operator, values } = onExitCodes;
  for (const { name, state } of [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])]) {
    const code = state?.terminated?.exitCode ?? 0;
    if (code === 0 || (containerName !== undefined && containerName !== name)) continue;
    if (values.includes(code) !== (operator === 'In')) continue;
    return `Container ${name} for pod ${metadata.namespace}/${metadata.name} failed with exit code ${code}`;
  }
  return undefined;
}

function conditionReason({ metadata, status }: V1Pod, { onPodConditions }: V1PodFailurePolicyRule): string | undefined {
  for (const { type, status: value = 'True' } of onPodConditions ?? []) {
    const found = status?.conditions?.some((condition) => condition.type === type && condition.status === value);
    if (found === true) return `Pod ${metadata.namespace}/${metadata.name} has condition ${type}`;
  }
  return undefined;
}
