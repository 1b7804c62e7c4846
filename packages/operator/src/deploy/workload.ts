/** The pods of an operator, and what stands around them: Service, budget, network. */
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
import { stopLimitFor } from '@k8sop/runtime';
import type { ElectionNeeds } from '../leader-election/election.ts';
import { certificatesOf } from './certificates.ts';
import type { Deployment } from './deploy-options.ts';

/** The namespace of Prometheus. */
const monitoring = 'monitoring';
const dataPath = '/var/lib/k8sop';
const tlsPath = '/etc/k8sop/tls';
const sameNode = 'kubernetes.io/hostname';

/** Probes speak plain HTTP on a port of their own: the kubelet has no certificate. */
function containerOf(image: string): Container<never> {
  return new Container('operator', image)
    .namedPort('probes', 8081)
    .envFromField('POD_NAME', 'metadata.name')
    .envFromField('POD_NAMESPACE', 'metadata.namespace')
    .env('NODE_ENV', 'production')
    .startupProbe(Probe.http('/healthz', 'probes').period('1s').failureThreshold(60))
    .livenessProbe(Probe.http('/healthz', 'probes').period('10s').timeout('5s').failureThreshold(6))
    .readinessProbe(Probe.http('/readyz', 'probes').period('2s').timeout('2s'));
}

/** One pod may leave at a time, and any that is not ready: it would keep its node from being drained. */
function budgetOf(pods: DeploymentBuilder | StatefulSet): PodDisruptionBudget {
  return PodDisruptionBudget.for(pods).maxUnavailable(1).unhealthyPodEvictionPolicy('AlwaysAllow');
}

/** The process exits on its own `spareSeconds` before the kubelet would kill it. */
function graceOf(drainTimeoutMs: number | undefined, spareSeconds: number): `${number}s` {
  return `${Math.ceil(stopLimitFor(drainTimeoutMs) / 1_000) + spareSeconds}s`;
}

const fromMonitoring = new NetworkPolicyIngress()
  .fromNamespaceSelector({ 'kubernetes.io/metadata.name': monitoring })
  .tcpPort(8081);

/** One pod, or a few that take turns by a Lease. */
export function deploymentOf(
  { name, namespace, replicas, image }: Deployment,
  account: ServiceAccount,
  drainTimeoutMs: number | undefined,
): readonly ManifestsInput[] {
  const pods = new DeploymentBuilder(name)
    .namespace(namespace)
    .replicas(replicas)
    .container(containerOf(image).resources(new Resources().cpuRequest('100m').memory('128Mi', '512Mi')))
    .serviceAccount(account)
    .terminationGracePeriod(drainTimeoutMs === undefined ? undefined : graceOf(drainTimeoutMs, 5)) // Kubernetes' default fits ours
    .restricted({ readOnlyRoot: true });
  const isolation = NetworkPolicy.selecting(pods).allowIngress(fromMonitoring);
  if (replicas === 1) return [pods.strategy('Recreate'), isolation]; // two at once would both write
  // The server's defaults, stated: what nobody owns would forbid a later change to one pod that is recreated.
  const spread = pods
    .rollingUpdate({ maxSurge: '25%', maxUnavailable: '25%' })
    .topologySpread(sameNode, { nodeTaintsPolicy: 'Honor' });
  return [spread, budgetOf(spread), isolation];
}

/** Replicas that elect their leader among themselves. */
export function statefulSetOf(
  { name, namespace, replicas, image, certificates, openshift }: Deployment,
  { service, port, clusterDomain }: Extract<ElectionNeeds, { by: 'raft' }>,
  account: ServiceAccount,
  drainTimeoutMs: number | undefined,
): readonly ManifestsInput[] {
  /** Peers meet before they are ready, so the Service names pods that are not. */
  const peers = new Service(service)
    .namespace(namespace)
    .namedPort('raft', port, 'raft')
    .selector({ app: name })
    .headless()
    .publishNotReadyAddresses();
  const container = containerOf(image)
    .namedPort('raft', port)
    .env('UV_THREADPOOL_SIZE', '16') // synced writes and DNS look-ups share the pool
    .env('K8SOP_RAFT_DATA_DIR', `${dataPath}/raft`)
    .env('K8SOP_RAFT_TLS_DIR', tlsPath)
    // No limit on CPU: a throttled leader misses its heartbeats.
    .resources(new Resources().cpuRequest('250m').memory('256Mi', '512Mi'))
    .volumeMount('data', dataPath)
    .volumeMountReadonly('tls', tlsPath);
  const pods = new StatefulSet(name, peers)
    .namespace(namespace)
    .replicas(replicas)
    // Pods in order: unlike a parallel set, this one updates none while another is not ready. What counts as ready is read every
    // five seconds, hence the wait.
    .minReady('10s')
    .container(container)
    .volume(Volume.secret('tls', `${name}-tls`, { defaultMode: 0o440 }))
    .volumeClaimTemplate(new PersistentVolumeClaim('data', '1Gi'))
    .serviceAccount(account)
    .topologySpread(sameNode, { nodeTaintsPolicy: 'Honor' }) // else a drained node keeps its pod Pending
    .podSecurityContext(openshift ? undefined : new PodSecurityContext().runAsUser(1000).runAsGroup(1000).fsGroup(1000))
    .terminationGracePeriod(graceOf(drainTimeoutMs, 15))
    .restricted({ readOnlyRoot: true });
  /**
   * Only peers reach the Raft port, and only Prometheus the probes; the kubelet of a pod's own node is always let in.
   * Where nothing enforces network policies, mutual TLS alone keeps strangers out.
   */
  const isolation = NetworkPolicy.selecting(pods)
    .allowIngress(new NetworkPolicyIngress().fromPodSelector({ app: name }).tcpPort(port))
    .allowIngress(fromMonitoring);
  const wildcard = `*.${service}.${namespace}.svc.${clusterDomain}`;
  return [
    peers,
    pods,
    budgetOf(pods),
    isolation,
    ...(certificates === 'cert-manager' ? [certificatesOf(name, namespace, [wildcard])] : []),
  ];
}
