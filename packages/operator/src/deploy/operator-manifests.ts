/**
 * Everything that `kubectl apply` needs to run an operator, written from the operator itself: definitions, the rights that it
 * uses, its account and its pods. Loaded when it is asked for, never by an operator that runs.
 */
import {
  ClusterRoleBinding,
  type Manifests,
  manifests,
  type ManifestsInput,
  Namespace,
  PolicyRule,
  Role,
  RoleBinding,
  ServiceAccount,
} from '@k8sop/builders';
import { RuntimeError } from '@k8sop/runtime';
import type { ElectionNeeds } from '../leader-election/election.ts';
import type { DeployedSpec } from '../operator-settings.ts';
import { type DeployOptions, resolveDeployment } from './deploy-options.ts';
import { monitoringOf } from './monitoring.ts';
import { rolesOf } from './rbac.ts';
import { deploymentOf, statefulSetOf } from './workload.ts';

export function operatorManifests(
  specs: readonly DeployedSpec[],
  election: ElectionNeeds | undefined,
  options: DeployOptions,
  drainTimeoutMs?: number,
): Manifests {
  const [first] = specs;
  if (first === undefined) {
    throw new RuntimeError('OPTION_INVALID', `manager ${options.name} has nothing to deploy; call .add(operator)`);
  }
  const deployment = resolveDeployment(options, first, election);
  const { name, namespace } = deployment;
  const account = new ServiceAccount(name).namespace(namespace);
  const roles = rolesOf(specs, name);
  return manifests(
    ...(deployment.ownNamespace ? [new Namespace(namespace).podSecurity('restricted')] : []),
    ...definitionsOf(specs),
    account,
    roles,
    roles.map((role) =>
      role instanceof Role
        ? new RoleBinding(name, role).namespace(role.toJSON().metadata.namespace).serviceAccount(account, namespace)
        : new ClusterRoleBinding(name, role).serviceAccount(account, namespace),
    ),
    ...(election === undefined ? [] : electorate(election, name, account, namespace)),
    ...(options.monitoring === true ? monitoringOf(name, namespace, election?.by) : []),
    ...(election?.by === 'raft'
      ? statefulSetOf(deployment, election, account, drainTimeoutMs)
      : deploymentOf(deployment, account, drainTimeoutMs)),
  );
}

/** Those of the kinds that `customResource` made. */
function definitionsOf(specs: readonly DeployedSpec[]): readonly ManifestsInput[] {
  const kinds = specs.flatMap(({ kind, owns, watches }) => [kind, ...[...owns, ...watches].map((other) => other.kind)]);
  const definitions = new Map<string, ManifestsInput>();
  for (const kind of kinds) {
    if (!('crd' in kind) || typeof kind.crd !== 'function') continue;
    definitions.set(`${kind.plural} ${kind.apiVersion}`, (kind.crd as () => ManifestsInput)());
  }
  return [...definitions.values()];
}

/** What the election needs, in the operator's own namespace. */
function electorate(
  election: ElectionNeeds,
  name: string,
  account: ServiceAccount,
  namespace: string,
): readonly ManifestsInput[] {
  const only = (names: readonly string[], verbs: readonly string[]): PolicyRule =>
    new PolicyRule().resourceNames(names).verbs(verbs);
  const role = new Role(`${name}-${election.by}`).namespace(namespace);
  const granted =
    election.by === 'lease'
      ? role
          .rule(new PolicyRule().apiGroups(['coordination.k8s.io']).resources(['leases']).verbs(['create']))
          .rule(
            only([election.name], ['get', 'watch', 'patch']).apiGroups(['coordination.k8s.io']).resources(['leases']),
          )
      : role // the cluster's record, and how many replicas are wanted
          .rule(new PolicyRule().coreApi().resources(['configmaps']).verbs(['create']))
          .rule(
            only([`raft-${election.name}`], ['get', 'patch'])
              .coreApi()
              .resources(['configmaps']),
          )
          .rule(only([name], ['get']).appsApi().resources(['statefulsets']));
  return [
    granted,
    new RoleBinding(`${name}-${election.by}`, granted).namespace(namespace).serviceAccount(account, namespace),
  ];
}
