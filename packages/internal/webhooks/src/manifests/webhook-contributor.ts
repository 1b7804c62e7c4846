/** What webhooks add to an operator's manifests: a port, a Service, the configurations, certificates, RBAC and an alert. */
import {
  type KubeObject,
  type ManifestsInput,
  NetworkPolicy,
  NetworkPolicyIngress,
  PolicyRule,
  Service,
} from '@k8sop/builders';
import { groupOf, isCrd } from '@k8sop/builders/internal';
import { caBundlePolicy, certificatesOf } from '@k8sop/certificates';
import { RuntimeError } from '@k8sop/runtime';
import type { Alert, Contribution, ContributionTarget, Contributor } from '@k8sop/runtime/internal';
import { ruleWebhooks } from '../admission/rule-configuration.ts';
import { bundleTargets, convertedScales, crdOf, webhookConfigurations } from '../server/webhook-configurations.ts';
import { webhookPort as defaultPort, webhookHost, webhookSecretName, webhookServiceName } from '../webhook-names.ts';
import { convertedKinds, type WebhookSpec } from '../admission/webhook-needs.ts';
import { assertCanStart } from './startup-rules.ts';
import { addressVariable, firstUnprivilegedPort, webhookPortOf } from './webhook-port.ts';
import { webhookWarnings } from './webhook-warnings.ts';

const read = ['get', 'list', 'watch'];

/** For an operator that has webhooks. `webhookPort` is that option of `.manifests()`. */
export function webhookContributor(specs: readonly WebhookSpec[], webhookPort?: number): Contributor {
  return {
    defaults: { replicas: 2 },
    contribute(target, earlier) {
      assertCanServe(specs, target, earlier);
      for (const warning of webhookWarnings(specs)) target.onWarning?.(warning);
      return contribution(specs, target, webhookPortOf(webhookPort, target, earlier));
    },
  };
}

function assertCanServe(
  specs: readonly WebhookSpec[],
  { namespace, probePort }: ContributionTarget,
  earlier: readonly Contribution[],
): void {
  if (probePort === undefined) {
    const problem = 'webhooks need a readiness probe, or requests reach pods that cannot serve them yet';
    throw new RuntimeError('OPTION_INVALID', `manifests: ${problem}; remove .probes(false) or its loopback host`);
  }
  const hasVolumes = earlier.some(({ volumes = [] }) => volumes.some(({ source }) => source === 'claim'));
  assertCanStart(specs, { namespace, hasVolumes });
}

function contribution(specs: readonly WebhookSpec[], target: ContributionTarget, port: number): Contribution {
  const { name } = target;
  const isExternal = target.certificates === 'cert-manager';
  const secret = new PolicyRule()
    .coreApi()
    .resources(['secrets'])
    .resourceNames([webhookSecretName(name)]);
  return {
    role: 'webhooks',
    rules: [secret.verbs(isExternal ? read : [...read, 'create', 'patch'])],
    clusterRules: clusterRulesOf(specs, name, isExternal),
    ports: [{ name: 'webhooks', port }],
    env: {
      K8SOP_WEBHOOK_NAME: name,
      K8SOP_WEBHOOK_CERTIFICATES: isExternal ? 'external' : undefined,
      [addressVariable]: port === defaultPort ? undefined : `:${port}`,
    },
    workload: {
      staysAvailable: true,
      // The process is not root. Pod Security `restricted` allows this sysctl.
      ...(port < firstUnprivilegedPort ? { sysctls: { 'net.ipv4.ip_unprivileged_port_start': '0' } } : {}),
    },
    alerts: webhookAlerts,
    objects: objectsOf(specs, target, port, isExternal),
  };
}

function objectsOf(
  specs: readonly WebhookSpec[],
  target: ContributionTarget,
  port: number,
  isExternal: boolean,
): readonly ManifestsInput[] {
  const { name, namespace } = target;
  const service = webhookServiceName(name);
  const injected = (object: KubeObject): KubeObject => {
    const from = { 'cert-manager.io/inject-ca-from': `${namespace}/${webhookSecretName(name)}` };
    return { ...object, metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, ...from } } };
  };
  const configurations = webhookConfigurations(specs, target, (path) => ({
    service: { namespace, name: service, path },
  }));
  return [
    // A named port: pods of a release without webhooks never become endpoints.
    new Service(service).namespace(namespace).namedPort('https', 443, 'webhooks').selector({ app: name }),
    // The API server has no pod labels, and its addresses differ from cluster to cluster.
    new NetworkPolicy(service)
      .namespace(namespace)
      .podSelector({ app: name })
      .allowIngress(new NetworkPolicyIngress().fromAnywhere().tcpPort(port)),
    isExternal
      ? certificatesOf(service, namespace, [webhookHost(name, namespace)])
      : caBundlePolicy(service, `system:serviceaccount:${namespace}:${name}`, bundleTargets(specs, name)),
    isExternal ? configurations.map(injected) : configurations,
  ];
}

function clusterRulesOf(specs: readonly WebhookSpec[], name: string, isExternal: boolean): readonly PolicyRule[] {
  const rules = bundleTargets(specs, name)
    .filter(({ kind }) => !isExternal || isCrd(kind))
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
  if (specs.flatMap(ruleWebhooks).some(({ namespaceSelector }) => namespaceSelector))
    rules.push(new PolicyRule().coreApi().resources(['namespaces']).verbs(['get']));
  return rules;
}

function webhookAlerts(pods: string): readonly Alert[] {
  return [
    {
      alert: 'WebhookCertificateExpires',
      expr: `k8sop_webhook_certificate_expiry_timestamp_seconds{${pods}} - time() < 14 * 86400`, // it rotates 30 days before
      wait: '1h',
      summary: "the webhooks' certificate was not rotated, and expires within two weeks",
    },
  ];
}
