/** Finds the policies to evaluate for a request: one invocation per matching binding and parameter. */
import type { KubeObject } from '../../store/kube-object.ts';
import type { ServedResource } from '../../rest/resource/served-resource.ts';
import { objectAt, textAt } from '../../store/read-member.ts';
import { type AdmissionRequest, type Cluster, isExempt } from '../match/admission-request.ts';
import { criteriaOfPolicy, matchRequest } from '../match/match-request.ts';
import { MisconfiguredPolicy, parameterResource, parametersOf } from './policy-parameters.ts';

export interface PolicyInvocation {
  readonly policy: KubeObject;
  readonly binding: KubeObject;
  /** The version in which the policy sees the objects. */
  readonly matched: ServedResource;
  readonly parameter: KubeObject | undefined;
}

/** Why a matching policy can't be evaluated. */
export interface PolicyFailure {
  readonly policy: KubeObject;
  readonly binding: KubeObject | undefined;
  readonly problem: string;
}

export interface PolicyPlan {
  readonly invocations: readonly PolicyInvocation[];
  /** Of policies whose failure policy is Fail. */
  readonly failures: readonly PolicyFailure[];
}

const nothing: PolicyPlan = { invocations: [], failures: [] };
const group = 'admissionregistration.k8s.io';

export function planPolicies(cluster: Cluster, request: AdmissionRequest, type: 'validating' | 'mutating'): PolicyPlan {
  const policies = cluster.store.collection(`${type}admissionpolicies.${group}`);
  if (policies.size === 0 || isExempt(request, 'policies')) return nothing;
  const invocations: PolicyInvocation[] = [];
  const failures: PolicyFailure[] = [];
  cluster.store.collection(`${type}admissionpolicybindings.${group}`).forEach(undefined, ({ object: binding }) => {
    const policy = policies.get(textAt(objectAt(binding, 'spec'), 'policyName'))?.object;
    if (policy === undefined) return;
    try {
      invocations.push(...invocationsOf(cluster, request, policy, binding));
    } catch (error) {
      if (!(error instanceof PolicyProblem)) throw error;
      if (isStrict(policy)) failures.push({ policy, binding: error.binding, problem: error.message });
    }
  });
  return { invocations, failures };
}

/** Whether an error in the policy denies the request. */
export function isStrict(policy: KubeObject): boolean {
  return objectAt(policy, 'spec')['failurePolicy'] !== 'Ignore';
}

class PolicyProblem extends Error {
  readonly binding: KubeObject | undefined;
  constructor(message: string, binding?: KubeObject) {
    super(message);
    this.binding = binding;
  }
}

function invocationsOf(
  cluster: Cluster,
  request: AdmissionRequest,
  policy: KubeObject,
  binding: KubeObject,
): PolicyInvocation[] {
  const spec = objectAt(policy, 'spec');
  const bound = objectAt(binding, 'spec');
  const matched = matchRequest(cluster, request, criteriaOfPolicy(objectAt(spec, 'matchConstraints')));
  if (matched === undefined) return [];
  const resource = attempt('policy', undefined, () => parameterResource(cluster, spec));
  if (matchRequest(cluster, request, criteriaOfPolicy(objectAt(bound, 'matchResources'))) === undefined) return [];
  const parameters = attempt('binding', binding, () => parametersOf(resource, bound, request.namespace));
  return parameters.map((parameter) => ({ policy, binding, matched, parameter }));
}

function attempt<T>(subject: 'policy' | 'binding', binding: KubeObject | undefined, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof MisconfiguredPolicy)) throw error;
    throw new PolicyProblem(`failed to configure ${subject}: ${error.message}`, binding);
  }
}
