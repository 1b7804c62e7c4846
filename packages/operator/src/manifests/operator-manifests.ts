/**
 * Everything that `kubectl apply` needs to run an operator, derived from the operator itself: CRDs, RBAC, the service account and
 * the workload. A running operator never loads this module.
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
import { kindOf } from '@k8sop/builders/kinds';
import { controllerName, RuntimeError } from '@k8sop/runtime';
import { type ElectionNeeds, needsOf } from '../leader-election/election.ts';
import type { DeployedSpec, ProcessSettings } from '../operator-settings.ts';
import { hasWebhooks, reconciles } from '../webhooks/webhook-needs.ts';
import { definedKinds } from '../webhooks/defined-kind.ts';
import { type Deployment, type DeployOptions, defaultName, resolveDeployment } from './deploy-options.ts';
import { groupWarnings } from './group-warnings.ts';
import { monitoringOf } from './monitoring.ts';
import { rolesOf } from './rbac.ts';
import { withRecommendedLabels } from './recommended-labels.ts';
import { withScopeAnnotations } from './scope-annotations.ts';
import { withWebhooks } from './webhooks.ts';
import { deploymentOf, statefulSetOf } from './workload.ts';
import { warnOfDiscardedCalls } from '../discarded-calls.ts';
import { checkLimits } from '../operator-limits.ts';

export function operatorManifests(
  specs: readonly DeployedSpec[],
  settings: ProcessSettings,
  options: DeployOptions,
): Manifests {
  const [first] = specs;
  if (first === undefined) {
    throw new RuntimeError('OPTION_INVALID', `manager ${options.name} has nothing to deploy; call .add(operator)`);
  }
  warnOfDiscardedCalls(specs, settings);
  checkLimits(specs);
  // Webhooks need two replicas, and those need an election if they reconcile. The running operator derives the same Lease.
  const election: ElectionNeeds | undefined =
    settings.election === undefined && hasWebhooks(specs) && specs.some(reconciles)
      ? { by: 'lease', name: options.name ?? defaultName(first), namespace: undefined }
      : needsOf(settings.election);
  const deployment = resolveDeployment(options, first, election, settings, specs.some(reconciles));
  const { name, namespace } = deployment;
  if (settings.election === undefined && election !== undefined) options.onWarning?.(impliedLease(name, namespace));
  for (const crd of missingCrds(specs)) options.onWarning?.(missingCrd(crd));
  for (const warning of specs.flatMap(groupWarnings)) options.onWarning?.(warning);
  const podSecurity = deployment.hostNetwork ? 'privileged' : 'restricted';
  const account = new ServiceAccount(name).namespace(namespace).annotations(options.serviceAccountAnnotations ?? {});
  const roles = rolesOf(specs, name);
  const bundle = manifests(
    ...(deployment.ownNamespace ? [new Namespace(namespace).podSecurity(podSecurity)] : []),
    ...crdsOf(specs),
    account,
    roles,
    roles.map((role) =>
      role instanceof Role
        ? new RoleBinding(name, role).namespace(role.toJSON().metadata.namespace).serviceAccount(account, namespace)
        : new ClusterRoleBinding(name, role).serviceAccount(account, namespace),
    ),
    ...(election === undefined ? [] : electionRbac(election, deployment, account)),
    ...(deployment.monitoring ? monitoringOf(deployment, { by: election?.by, webhooks: hasWebhooks(specs) }) : []),
    ...(election?.by === 'raft' ? statefulSetOf(deployment, election, account) : deploymentOf(deployment, account)),
  );
  return withRecommendedLabels(
    withWebhooks(withScopeAnnotations(bundle, specs), specs, deployment, account, options.onWarning),
    deployment,
  );
}

/** Kubernetes scales the old ReplicaSet to two pods before it starts the update, and pods without an election ignore the Lease. */
function impliedLease(name: string, namespace: string): string {
  return `webhooks add a Lease and a second replica. If ${name} is deployed without leader election, old and new pods would reconcile concurrently, so run this first:
  kubectl delete deployment ${name} --namespace ${namespace} --cascade=foreground
Then call .withLeaderElection(new LeaseElection('${name}')), which keeps this Lease and removes this warning.`;
}

function missingCrd(name: string): string {
  return `the manifests lack the CRD ${name}; unless another program installs it, generate the kind with k8sop-manifests types --own`;
}

/** The names of the CRDs that the operator needs in order to reconcile, and does not install. */
function missingCrds(specs: readonly DeployedSpec[]): ReadonlySet<string> {
  const own = definedKinds(specs).map((kind) => controllerName(kind));
  const custom = specs.filter((spec) => reconciles(spec) && kindOf(spec.kind.apiVersion, spec.kind.kind) === undefined);
  return new Set(custom.map(({ kind }) => controllerName(kind)).filter((name) => !own.includes(name)));
}

/** The CRDs that the kinds carry, each once. */
function crdsOf(specs: readonly DeployedSpec[]): readonly ManifestsInput[] {
  const byName = new Map(definedKinds(specs).map((kind) => [controllerName(kind), kind.crd()]));
  return [...byName.values()] as unknown as ManifestsInput[];
}

/** The permissions of the leader election, in the operator's own namespace. */
function electionRbac(
  election: ElectionNeeds,
  { name, namespace, certificates }: Deployment,
  account: ServiceAccount,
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
      : role // the membership ConfigMap, and the StatefulSet's replicas
          .rule(new PolicyRule().coreApi().resources(['configmaps']).verbs(['create']))
          .rule(
            only([`raft-${election.name}`], ['get', 'patch'])
              .coreApi()
              .resources(['configmaps']),
          )
          .rule(only([name], ['get']).appsApi().resources(['statefulsets']))
          .when(certificates === 'managed', (raft) =>
            raft.rule(
              only([`${name}-tls`], ['get', 'list', 'watch', 'create', 'patch'])
                .coreApi()
                .resources(['secrets']),
            ),
          );
  return [
    granted,
    new RoleBinding(`${name}-${election.by}`, granted).namespace(namespace).serviceAccount(account, namespace),
  ];
}
