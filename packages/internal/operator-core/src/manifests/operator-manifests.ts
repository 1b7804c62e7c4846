/**
 * Everything that `kubectl apply` needs to run an operator, derived from the operator itself: CRDs, RBAC, the service account and
 * the workload. A running operator never loads this module.
 */
import {
  ClusterRoleBinding,
  type KubeObject,
  type Manifests,
  manifests,
  Namespace,
  Role,
  RoleBinding,
  ServiceAccount,
} from '@k8sop/builders';
import { isCustom } from '@k8sop/builders/internal';
import { needsOf } from '@k8sop/leader-election';
import { contributorOf } from '@k8sop/leader-election/tools';
import { type Contributor, controllerName, definedKinds } from '@k8sop/runtime/internal';
import { RuntimeError } from '@k8sop/runtime';
import { hasWebhooks } from '@k8sop/webhooks';
import { webhookContributor } from '@k8sop/webhooks/tools';
import type { DeployedSpec, ProcessSettings } from '../operator-settings.ts';
import { impliesLease, reconciles } from '../operator-spec.ts';
import { defaultName } from '../workload-name.ts';
import { contributionsTo, rbacOf } from './contributions.ts';
import { type DeployOptions, resolveDeployment } from './deploy-options.ts';
import { groupWarnings } from './group-warnings.ts';
import { monitoringOf } from './monitoring.ts';
import { ownCrds } from './own-crds.ts';
import { rolesOf } from './rbac.ts';
import { withRecommendedLabels } from './recommended-labels.ts';
import { withScopeAnnotations } from './scope-annotations.ts';
import { workloadOf } from './workload.ts';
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
  checkLimits(specs);
  const hasImpliedLease = impliesLease(specs, settings.election);
  const others = hasWebhooks(specs) ? [webhookContributor(specs, options.webhookPort)] : [];
  // Without webhooks it stays one pod with `Recreate`, so that an installed pod without a Lease stops first.
  const isSingle = hasImpliedLease && others.length === 0;
  const election = contributorOf(
    hasImpliedLease
      ? { by: 'lease', name: options.name ?? defaultName(first), namespace: undefined }
      : needsOf(settings.election),
  );
  const ofReplicas = isSingle ? undefined : election;
  const deployment = resolveDeployment(options, first, ofReplicas, others, settings, specs.some(reconciles));
  const { name, namespace } = deployment;
  for (const crd of missingCrds(specs)) options.onWarning?.(missingCrd(crd));
  for (const warning of specs.flatMap(groupWarnings)) options.onWarning?.(warning);
  const contributions = contributionsTo(deployment, isSingle && election ? namingLease(election) : election, others);
  const podSecurity = deployment.hostNetwork ? 'privileged' : 'restricted';
  const account = new ServiceAccount(name).namespace(namespace).annotations(options.serviceAccountAnnotations ?? {});
  const roles = rolesOf(specs, name);
  const generated = manifests(
    ...(deployment.ownNamespace ? [new Namespace(namespace).podSecurity(podSecurity)] : []),
    ...ownCrds(specs),
    account,
    roles,
    roles.map((role) =>
      role instanceof Role
        ? new RoleBinding(name, role).namespace(role.toJSON().metadata.namespace).serviceAccount(account, namespace)
        : new ClusterRoleBinding(name, role).serviceAccount(account, namespace),
    ),
    contributions.all.map((contribution) => rbacOf(contribution, deployment, account)),
    deployment.monitoring ? monitoringOf(deployment, contributions) : [],
    workloadOf(deployment, contributions, account),
  );
  const added = manifests(contributions.all.map(({ objects = [] }) => objects));
  const isKept = ({ kind, metadata }: KubeObject): boolean =>
    !added.objects.some((other) => other.kind === kind && other.metadata.name === metadata.name);
  const bundle = manifests(withScopeAnnotations(generated, specs).objects.filter(isKept), added);
  return withRecommendedLabels(bundle, deployment);
}

/** Only the variable makes a pod acquire the Lease: the pods of other manifests may lack the permission, or may all have to reconcile. */
function namingLease(lease: Contributor): Contributor {
  return {
    contribute: (target, earlier) => ({ ...lease.contribute(target, earlier), env: { K8SOP_LEASE: target.name } }),
  };
}

function missingCrd(name: string): string {
  return `the manifests lack the CRD ${name}; unless another program installs it, generate the kind with k8sop-manifests types --own`;
}

/** The names of the CRDs that the operator needs in order to reconcile, and does not install. */
function missingCrds(specs: readonly DeployedSpec[]): ReadonlySet<string> {
  const own = definedKinds(specs).map((kind) => controllerName(kind));
  const custom = specs.filter((spec) => reconciles(spec) && isCustom(spec.kind));
  return new Set(custom.map(({ kind }) => controllerName(kind)).filter((name) => !own.includes(name)));
}
