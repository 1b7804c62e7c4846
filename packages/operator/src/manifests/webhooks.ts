/** Adds to an operator's manifests what its webhooks need: a port, a Service, the configurations, and permissions for certificates. */
import {
  ClusterRole,
  ClusterRoleBinding,
  type KubeObject,
  type Manifests,
  manifests,
  type ManifestsInput,
  NetworkPolicy,
  NetworkPolicyIngress,
  PolicyRule,
  Role,
  RoleBinding,
  Service,
  type ServiceAccount,
} from '@k8sop/builders';
import { groupOf } from '@k8sop/builders/internal';
import { RuntimeError } from '@k8sop/runtime';
import { ruleWebhooks } from '../webhooks/admission/rule-configuration.ts';
import {
  bundleTargets,
  convertedScales,
  crdOf,
  webhookConfigurations,
} from '../webhooks/server/webhook-configurations.ts';
import { webhookHost, webhookSecretName, webhookServiceName } from '../webhooks/webhook-names.ts';
import { hasWebhooks, type WebhookSpec } from '../webhooks/webhook-needs.ts';
import { convertedKinds } from '../webhooks/defined-kind.ts';
import { caBundlePolicy } from './ca-bundle-policy.ts';
import { certificatesOf } from './certificates.ts';
import type { Deployment } from './deploy-options.ts';
import { assertCanStart } from './startup-rules.ts';
import { servingWebhooks, webhookPortOf } from './webhook-pods.ts';
import { webhookWarnings } from './webhook-warnings.ts';

/** Returns `bundle` itself for an operator without webhooks. @throws RuntimeError `OPTION_INVALID` */
export function withWebhooks(
  bundle: Manifests,
  specs: readonly WebhookSpec[],
  deployment: Deployment,
  account: ServiceAccount,
  onWarning: (message: string) => void = () => {},
): Manifests {
  if (!hasWebhooks(specs)) return bundle;
  const { name, namespace, certificates, probePort } = deployment;
  if (probePort === undefined) {
    const problem = 'webhooks need a readiness probe, or requests reach pods that cannot serve them yet';
    throw new RuntimeError('OPTION_INVALID', `manifests: ${problem}; remove .probes(false) or its loopback host`);
  }
  assertCanStart(specs, { namespace, hasVolumes: bundle.objects.some(({ kind }) => kind === 'StatefulSet') });
  for (const warning of webhookWarnings(specs)) onWarning(warning);
  const isExternal = certificates === 'cert-manager';
  const service = webhookServiceName(name);
  const injected = (object: KubeObject): KubeObject => {
    const from = { 'cert-manager.io/inject-ca-from': `${namespace}/${webhookSecretName(name)}` };
    return { ...object, metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, ...from } } };
  };
  const configurations = webhookConfigurations(specs, deployment, (path) => ({
    service: { namespace, name: service, path },
  }));
  const isReplaced = ({ kind, metadata }: KubeObject): boolean =>
    configurations.some((other) => other.kind === kind && other.metadata.name === metadata.name);
  return manifests(
    bundle.objects.filter((object) => !isReplaced(object)).map((object) => servingWebhooks(object, deployment)),
    // A named port: pods of a release without webhooks never become endpoints.
    new Service(service).namespace(namespace).namedPort('https', 443, 'webhooks').selector({ app: name }),
    // The API server has no pod labels, and its addresses differ from cluster to cluster.
    new NetworkPolicy(service)
      .namespace(namespace)
      .podSelector({ app: name })
      .allowIngress(new NetworkPolicyIngress().fromAnywhere().tcpPort(webhookPortOf(deployment))),
    rbacOf(specs, deployment, account, isExternal),
    isExternal
      ? certificatesOf(service, namespace, [webhookHost(name, namespace)])
      : caBundlePolicy(service, `system:serviceaccount:${namespace}:${name}`, bundleTargets(specs, name)),
    isExternal ? configurations.map(injected) : configurations,
  );
}

function rbacOf(
  specs: readonly WebhookSpec[],
  { name, namespace }: Deployment,
  account: ServiceAccount,
  isExternal: boolean,
): readonly ManifestsInput[] {
  const roleName = webhookServiceName(name);
  const read = ['get', 'list', 'watch'];
  const secret = new PolicyRule()
    .coreApi()
    .resources(['secrets'])
    .resourceNames([webhookSecretName(name)]);
  const role = new Role(roleName)
    .namespace(namespace)
    .rule(secret.verbs(isExternal ? read : [...read, 'create', 'patch']));
  const rules = bundleTargets(specs, name)
    .filter(({ kind }) => !isExternal || kind.kind === 'CustomResourceDefinition')
    .map((target) =>
      new PolicyRule()
        .apiGroups([groupOf(target.kind.apiVersion)])
        .resources([target.kind.plural])
        .resourceNames([target.name])
        .verbs(isExternal ? read : [...read, 'patch']),
    );
  for (const kind of convertedKinds(specs).filter((converted) => convertedScales(crdOf(converted)).length > 0)) {
    rules.push(
      new PolicyRule()
        .apiGroups([groupOf(kind.apiVersion)])
        .resources([kind.plural])
        .verbs(['get']),
    );
  }
  // Under the configuration of another release, a pod evaluates the selector itself.
  if (specs.flatMap(ruleWebhooks).some(({ kind, namespaceSelector }) => kind.namespaced && namespaceSelector))
    rules.push(new PolicyRule().coreApi().resources(['namespaces']).verbs(['get']));
  const clusterRole = rules.reduce((granted, rule) => granted.rule(rule), new ClusterRole(roleName));
  return [
    role,
    new RoleBinding(roleName, role).namespace(namespace).serviceAccount(account, namespace),
    rules.length === 0
      ? []
      : [clusterRole, new ClusterRoleBinding(roleName, clusterRole).serviceAccount(account, namespace)],
  ];
}
