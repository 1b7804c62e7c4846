/** An operator's workload, with its Service, PodDisruptionBudget and NetworkPolicy. */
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
  Service,
  type ServiceAccount,
  StatefulSet,
  Volume,
} from '@k8sop/builders';
import type { TlsFiles } from '@k8sop/raft-grpc/tls-config';
import { stopLimitFor } from '@k8sop/runtime';
import type { ElectionNeeds } from '../leader-election/election.ts';
import { certificatesOf } from './certificates.ts';
import type { Deployment } from './deploy-options.ts';
import { applyPodSettings } from './pod-settings.ts';

/** The namespace of Prometheus. */
const monitoring = 'monitoring';
const dataPath = '/var/lib/k8sop';
const defaultTlsPath = '/etc/k8sop/tls';
const sameNode = 'kubernetes.io/hostname';

/** Probes use plain HTTP on their own port, because the kubelet has no client certificate. */
function containerOf({ image, probePort }: Deployment, readinessPeriod: `${number}s` = '2s'): Container<never> {
  const container = new Container('operator', image)
    .envFromField('POD_NAME', 'metadata.name')
    .envFromField('POD_NAMESPACE', 'metadata.namespace')
    .env('NODE_ENV', 'production');
  if (probePort === undefined) return container;
  return container
    .namedPort('probes', probePort)
    .startupProbe(Probe.http('/healthz', 'probes').period('1s').failureThreshold(60))
    .livenessProbe(Probe.http('/healthz', 'probes').period('10s').timeout('5s').failureThreshold(6))
    .readinessProbe(Probe.http('/readyz', 'probes').period(readinessPeriod).timeout('2s'));
}

/** One pod may be evicted at a time. Unready pods always may, or they would block a node drain. */
function budgetOf(pods: DeploymentBuilder | StatefulSet): PodDisruptionBudget {
  return PodDisruptionBudget.for(pods).maxUnavailable(1).unhealthyPodEvictionPolicy('AlwaysAllow');
}

/** The process exits on its own `spareSeconds` before the kubelet would kill it. */
function graceOf(drainTimeoutMs: number | undefined, spareSeconds: number): `${number}s` {
  return `${Math.ceil(stopLimitFor(drainTimeoutMs) / 1_000) + spareSeconds}s`;
}

/** Denies all ingress except Prometheus. The kubelet of a pod's own node is always admitted. */
function isolationOf(
  pods: DeploymentBuilder | StatefulSet,
  { probePort }: Deployment,
  peers?: NetworkPolicyIngress,
): NetworkPolicy {
  const prometheus = new NetworkPolicyIngress().fromNamespaceSelector({ 'kubernetes.io/metadata.name': monitoring });
  const rules = [peers, probePort === undefined ? undefined : prometheus.tcpPort(probePort)].filter(
    (rule) => rule !== undefined,
  );
  const policy = NetworkPolicy.selecting(pods);
  return rules.length === 0 ? policy.denyAllIngress() : rules.reduce((all, rule) => all.allowIngress(rule), policy);
}

/** One pod, or several that elect a leader through a Lease. */
export function deploymentOf(deployment: Deployment, account: ServiceAccount): readonly ManifestsInput[] {
  const { name, namespace, replicas, drainTimeoutMs } = deployment;
  const pods = new DeploymentBuilder(name)
    .namespace(namespace)
    .replicas(replicas)
    .container(containerOf(deployment).resources(new Resources().cpuRequest('100m').memory('128Mi', '512Mi')))
    .serviceAccount(account)
    .terminationGracePeriod(drainTimeoutMs === undefined ? undefined : graceOf(drainTimeoutMs, 5)) // Kubernetes' default fits ours
    .restricted({ readOnlyRoot: true })
    .edit(({ spec }) => applyPodSettings(deployment, spec?.template));
  const isolation = isolationOf(pods, deployment);
  if (replicas === 1) return [pods.strategy('Recreate'), isolation]; // two pods would both reconcile
  // The API server's defaults, set explicitly: as unowned fields they would block a later change to `Recreate`.
  // Pods in their node's network cannot share a node, so an update must not depend on a spare one.
  const spread = pods
    .rollingUpdate({ maxSurge: '25%', maxUnavailable: deployment.hostNetwork ? 1 : '25%' })
    .topologySpread(sameNode, { nodeTaintsPolicy: 'Honor' });
  return [spread, budgetOf(spread), isolation];
}

/** Replicas that elect their leader among themselves. */
export function statefulSetOf(
  deployment: Deployment,
  election: Extract<ElectionNeeds, { by: 'raft' }>,
  account: ServiceAccount,
): readonly ManifestsInput[] {
  const { name, namespace, replicas, certificates, openshift, drainTimeoutMs } = deployment;
  const { service, port, tls } = election;
  const { clusterDomain = election.clusterDomain, volumeSize = '1Gi', storageClass } = deployment;
  const hasTls = tls?.mode !== 'disabled';
  const isManaged = certificates === 'managed';
  const tlsPath = (tls?.mode === 'disabled' ? undefined : directoryOf(tls?.files)) ?? defaultTlsPath;
  /** Peers connect before they are ready, so the Service publishes unready pods. */
  const peers = new Service(service)
    .namespace(namespace)
    .namedPort('raft', port, 'raft')
    .selector({ app: name })
    .headless()
    .publishNotReadyAddresses();
  // `longestHoldMs` covers three readiness probes of this period.
  const container = containerOf(deployment, '1s')
    .namedPort('raft', port)
    .env('UV_THREADPOOL_SIZE', '16') // synced writes and DNS look-ups share the pool
    .env('K8SOP_RAFT_DATA_DIR', `${dataPath}/raft`)
    .env('K8SOP_RAFT_TLS_DIR', hasTls ? tlsPath : undefined)
    .env('K8SOP_RAFT_TLS_SECRET', isManaged ? `${name}-tls` : undefined)
    .env('K8SOP_CLUSTER_DOMAIN', deployment.clusterDomain)
    // No limit on CPU: a throttled leader misses its heartbeats.
    .resources(new Resources().cpuRequest('250m').memory('256Mi', '512Mi'))
    .volumeMount('data', dataPath)
    .when(hasTls, (plain) =>
      isManaged ? plain.volumeMount('tls', tlsPath) : plain.volumeMountReadonly('tls', tlsPath),
    );
  // The replicas copy a managed Secret into memory themselves.
  const tlsVolume = isManaged
    ? Volume.emptyDirMemory('tls', { sizeLimit: '1Mi' })
    : Volume.secret('tls', `${name}-tls`, { defaultMode: 0o440 });
  // Ordered pods: unlike a parallel StatefulSet, this one updates no pod while another is unready.
  const pods = new StatefulSet(name, peers)
    .namespace(namespace)
    .replicas(replicas)
    .container(container)
    .volume(hasTls ? tlsVolume : undefined)
    .volumeClaimTemplate(new PersistentVolumeClaim('data', volumeSize).storageClass(storageClass))
    .serviceAccount(account)
    .topologySpread(sameNode, { nodeTaintsPolicy: 'Honor' }) // else a drained node keeps its pod Pending
    .podSecurityContext(openshift ? undefined : new PodSecurityContext().runAsUser(1000).runAsGroup(1000).fsGroup(1000))
    .terminationGracePeriod(graceOf(drainTimeoutMs, 15))
    .restricted({ readOnlyRoot: true })
    .edit(({ spec }) => applyPodSettings(deployment, spec?.template));
  // Where nothing enforces NetworkPolicies, mTLS alone protects the Raft port.
  const isolation = isolationOf(
    pods,
    deployment,
    new NetworkPolicyIngress().fromPodSelector({ app: name }).tcpPort(port),
  );
  const wildcard = `*.${service}.${namespace}.svc.${clusterDomain}`;
  return [
    peers,
    pods,
    budgetOf(pods),
    isolation,
    ...(hasTls && certificates === 'cert-manager' ? [certificatesOf(name, namespace, [wildcard])] : []),
  ];
}

/** The directory in which `.tls()` expects the three files of a `kubernetes.io/tls` Secret, if it does. */
function directoryOf(files: TlsFiles | undefined): string | undefined {
  const [, directory] = /^(\/.+)\/tls\.crt$/.exec(files?.certFile ?? '') ?? [];
  return files?.keyFile === `${directory}/tls.key` && files.caFile === `${directory}/ca.crt` ? directory : undefined;
}
