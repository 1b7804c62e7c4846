/** An operator's workload, with its PodDisruptionBudget and NetworkPolicy, as the contributions ask for it. */
import {
  Container,
  Deployment as DeploymentBuilder,
  type ManifestsInput,
  NetworkPolicy,
  NetworkPolicyIngress,
  PersistentVolumeClaim,
  PodDisruptionBudget,
  PodSecurityContext,
  Probe,
  Resources,
  type Service,
  type ServiceAccount,
  StatefulSet,
} from '@k8sop/builders';
import { type ContributedVolume, stopLimitFor } from '@k8sop/runtime/internal';
import { type Contributions, workloadNeeds } from './contributions.ts';
import { assertVolume, type Deployment } from './deploy-options.ts';
import { applyPodSettings } from './pod-settings.ts';

/** The namespace of Prometheus. */
const monitoring = 'monitoring';
const sameNode = 'kubernetes.io/hostname';

/** @throws RuntimeError `OPTION_INVALID` */
export function workloadOf(
  deployment: Deployment,
  contributions: Contributions,
  account: ServiceAccount,
): readonly ManifestsInput[] {
  const { peers } = workloadNeeds(contributions);
  const hasClaims = volumesOf(contributions).some(({ source }) => source === 'claim');
  assertVolume(deployment, hasClaims);
  return peers === undefined
    ? deploymentOf(deployment, contributions, account)
    : statefulSetOf(deployment, contributions, account, peers);
}

function volumesOf({ all }: Contributions): readonly ContributedVolume[] {
  return all.flatMap(({ volumes = [] }) => volumes);
}

/** Interchangeable pods. */
function deploymentOf(
  deployment: Deployment,
  contributions: Contributions,
  account: ServiceAccount,
): readonly ManifestsInput[] {
  const { name, namespace, replicas, drainTimeoutMs, hostNetwork } = deployment;
  const plain = new DeploymentBuilder(name)
    .namespace(namespace)
    .replicas(replicas)
    .container(containerOf(deployment, contributions))
    .serviceAccount(account)
    .terminationGracePeriod(drainTimeoutMs === undefined ? undefined : graceOf(drainTimeoutMs, 5)) // Kubernetes' default fits ours
    .restricted({ readOnlyRoot: true })
    .edit(({ spec }) => applyPodSettings(deployment, contributions, spec?.template));
  const pods = volumesOf(contributions).reduce(
    (all, { source }) => (source === 'claim' ? all : all.volume(source)),
    plain,
  );
  const isolation = isolationOf(pods, deployment, contributions);
  // The options `hostNetwork` and `extraVolumes` may be exceptions to `.restricted()`, which `from()` does not inherit.
  if (replicas === 1) return [DeploymentBuilder.from(pods.strategy('Recreate').unchecked()), isolation]; // two pods would both reconcile
  // The API server's defaults, set explicitly: as unowned fields they would block a later change to `Recreate`. From four replicas on, 25%
  // stops a pod before its successor is ready. Pods in their node's network cannot share a node, so they must not depend on a spare one.
  const unavailable = workloadNeeds(contributions).staysAvailable === true ? 0 : '25%';
  const spread = pods
    .rollingUpdate({ maxSurge: '25%', maxUnavailable: hostNetwork ? 1 : unavailable })
    .topologySpread(sameNode, { nodeTaintsPolicy: 'Honor' });
  return [DeploymentBuilder.from(spread.unchecked()), budgetOf(spread), isolation];
}

/** Pods with stable names and their own volumes. */
function statefulSetOf(
  deployment: Deployment,
  contributions: Contributions,
  account: ServiceAccount,
  peers: Service<never>,
): readonly ManifestsInput[] {
  const { name, namespace, replicas, openshift, drainTimeoutMs, volumeSize = '1Gi', storageClass } = deployment;
  // Ordered pods: unlike a parallel StatefulSet, this one updates no pod while another is unready.
  const plain = new StatefulSet(name, peers)
    .namespace(namespace)
    .replicas(replicas)
    .container(containerOf(deployment, contributions))
    .serviceAccount(account)
    .topologySpread(sameNode, { nodeTaintsPolicy: 'Honor' }) // else a drained node keeps its pod Pending
    .podSecurityContext(openshift ? undefined : new PodSecurityContext().runAsUser(1000).runAsGroup(1000).fsGroup(1000))
    .terminationGracePeriod(graceOf(drainTimeoutMs, 15))
    .restricted({ readOnlyRoot: true })
    .edit(({ spec }) => applyPodSettings(deployment, contributions, spec?.template));
  const pods = volumesOf(contributions).reduce(
    (all, { name: volume, source }) =>
      source === 'claim'
        ? all.volumeClaimTemplate(new PersistentVolumeClaim(volume, volumeSize).storageClass(storageClass))
        : all.volume(source),
    plain,
  );
  return [peers, StatefulSet.from(pods.unchecked()), budgetOf(pods), isolationOf(pods, deployment, contributions)];
}

/** Probes use plain HTTP on their own port, because the kubelet has no client certificate. */
function containerOf({ image, probePort }: Deployment, contributions: Contributions): Container<never> {
  const { resources = new Resources().cpuRequest('100m').memory('128Mi', '512Mi'), readinessPeriod = '2s' } =
    workloadNeeds(contributions);
  let container = new Container('operator', image)
    .envFromField('POD_NAME', 'metadata.name')
    .envFromField('POD_NAMESPACE', 'metadata.namespace')
    .env('NODE_ENV', 'production')
    .resources(resources);
  if (probePort !== undefined) {
    container = container
      .namedPort('probes', probePort)
      .startupProbe(Probe.http('/healthz', 'probes').period('1s').failureThreshold(60))
      .livenessProbe(Probe.http('/healthz', 'probes').period('10s').timeout('5s').failureThreshold(6))
      .readinessProbe(Probe.http('/readyz', 'probes').period(readinessPeriod).timeout('2s'));
  }
  for (const { name, port } of contributions.all.flatMap(({ ports = [] }) => ports))
    container = container.namedPort(name, port);
  for (const { name, path, readOnly } of volumesOf(contributions))
    container = readOnly === true ? container.volumeMountReadonly(name, path) : container.volumeMount(name, path);
  return container;
}

/** One pod may be evicted at a time. Unready pods always may, or they would block a node drain. */
function budgetOf(pods: DeploymentBuilder | StatefulSet): PodDisruptionBudget {
  return PodDisruptionBudget.for(pods).maxUnavailable(1).unhealthyPodEvictionPolicy('AlwaysAllow');
}

/** The process exits on its own `spareSeconds` before the kubelet would kill it. */
function graceOf(drainTimeoutMs: number | undefined, spareSeconds: number): `${number}s` {
  return `${Math.ceil(stopLimitFor(drainTimeoutMs) / 1_000) + spareSeconds}s`;
}

/** Denies all ingress except the peers and Prometheus. The kubelet of a pod's own node is always admitted. */
function isolationOf(
  pods: DeploymentBuilder | StatefulSet,
  { name, probePort }: Deployment,
  { all }: Contributions,
): NetworkPolicy {
  const peers = new NetworkPolicyIngress().fromPodSelector({ app: name });
  const prometheus = new NetworkPolicyIngress().fromNamespaceSelector({ 'kubernetes.io/metadata.name': monitoring });
  const rules = [
    ...all.flatMap(({ ports = [] }) => ports.filter(({ forPeers }) => forPeers).map(({ port }) => peers.tcpPort(port))),
    ...(probePort === undefined ? [] : [prometheus.tcpPort(probePort)]),
  ];
  const policy = NetworkPolicy.selecting(pods);
  return rules.length === 0 ? policy.denyAllIngress() : rules.reduce((open, rule) => open.allowIngress(rule), policy);
}
