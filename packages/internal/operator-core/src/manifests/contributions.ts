/** Collects what the election and the webhooks add to the manifests, and grants their permissions. It knows neither of them. */
import {
  ClusterRole,
  ClusterRoleBinding,
  type ManifestsInput,
  Role,
  RoleBinding,
  type ServiceAccount,
} from '@k8sop/builders';
import type { ContributedWorkload, Contribution, ContributionTarget, Contributor } from '@k8sop/runtime/internal';

export interface Contributions {
  readonly election: Contribution | undefined;
  readonly others: readonly Contribution[];
  /** The election's, then the others. */
  readonly all: readonly Contribution[];
}

/** @throws RuntimeError `OPTION_INVALID` */
export function contributionsTo(
  target: ContributionTarget,
  election: Contributor | undefined,
  others: readonly Contributor[],
): Contributions {
  const first = election?.contribute(target, []);
  const all = first === undefined ? [] : [first];
  for (const other of others) all.push(other.contribute(target, [...all]));
  return { election: first, others: all.filter((one) => one !== first), all };
}

export function workloadNeeds({ all }: Contributions): ContributedWorkload {
  return all.reduce<ContributedWorkload>((needs, { workload }) => ({ ...needs, ...workload }), {});
}

/** The roles of one part, and their bindings. */
export function rbacOf(
  { role, rules, clusterRules = [] }: Contribution,
  target: ContributionTarget,
  account: ServiceAccount,
): readonly ManifestsInput[] {
  const { namespace } = target;
  const name = `${target.name}-${role}`;
  const local = rules.reduce((all, rule) => all.rule(rule), new Role(name).namespace(namespace));
  const global = clusterRules.reduce((all, rule) => all.rule(rule), new ClusterRole(name));
  return [
    local,
    new RoleBinding(name, local).namespace(namespace).serviceAccount(account, namespace),
    clusterRules.length === 0 ? [] : [global, new ClusterRoleBinding(name, global).serviceAccount(account, namespace)],
  ];
}
