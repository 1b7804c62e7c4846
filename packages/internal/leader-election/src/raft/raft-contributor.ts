/** What Raft adds to an operator's manifests: stable names, a disk for each replica, the peers' port and certificates, RBAC and alerts. */
import { PolicyRule, Resources, Service, Volume } from '@k8sop/builders';
import { certificatesOf } from '@k8sop/certificates';
import type { TlsFiles } from '@k8sop/raft-grpc/internal/tls-config';
import { RuntimeError } from '@k8sop/runtime';
import type { Alert, ContributedVolume, Contribution, ContributionTarget, Contributor } from '@k8sop/runtime/internal';
import type { ElectionNeeds } from '../election.ts';

type RaftNeeds = Extract<ElectionNeeds, { by: 'raft' }>;

const dataPath = '/var/lib/k8sop';
const defaultTlsPath = '/etc/k8sop/tls';

export function raftContributor(raft: RaftNeeds): Contributor {
  const { name, namespace, certificates } = raft;
  return {
    defaults: { name, namespace, certificates, replicas: 3 },
    contribute: (target) => contribution(raft, target),
  };
}

function contribution(raft: RaftNeeds, target: ContributionTarget): Contribution {
  const { service, port, tls } = raft;
  const { name, namespace, certificates, clusterDomain = raft.clusterDomain } = target;
  const isManaged = certificates === 'managed';
  if (isManaged && tls !== undefined) {
    const problem = 'certificates "managed" and .tls(…) of RaftConfig exclude each other; omit one of them';
    throw new RuntimeError('OPTION_INVALID', `manifests: ${problem}`);
  }
  const tlsPath = tls?.mode === 'disabled' ? undefined : (directoryOf(tls?.files) ?? defaultTlsPath);
  const wildcard = `*.${service}.${namespace}.svc.${clusterDomain}`;
  return {
    role: 'raft',
    rules: rulesOf(raft, target),
    // Where nothing enforces NetworkPolicies, mTLS alone protects this port.
    ports: [{ name: 'raft', port, forPeers: true }],
    env: {
      UV_THREADPOOL_SIZE: '16', // synced writes and DNS look-ups share the pool
      K8SOP_RAFT_DATA_DIR: `${dataPath}/raft`,
      K8SOP_RAFT_TLS_DIR: tlsPath,
      K8SOP_RAFT_TLS_SECRET: isManaged ? `${name}-tls` : undefined,
      K8SOP_CLUSTER_DOMAIN: target.clusterDomain,
    },
    volumes: [
      { name: 'data', path: dataPath, source: 'claim' },
      ...(tlsPath === undefined ? [] : [tlsVolume(tlsPath, target)]),
    ],
    workload: {
      // Peers connect before they are ready, so the Service publishes unready pods.
      peers: new Service(service)
        .namespace(namespace)
        .namedPort('raft', port, 'raft')
        .selector({ app: name })
        .headless()
        .publishNotReadyAddresses(),
      // No limit on CPU: a throttled leader misses its heartbeats.
      resources: new Resources().cpuRequest('250m').memory('256Mi', '512Mi'),
      readinessPeriod: '1s', // `longestHoldMs` covers three probes of this period
    },
    alerts: (pods) => raftAlerts(target, pods),
    objects:
      tlsPath !== undefined && certificates === 'cert-manager' ? certificatesOf(name, namespace, [wildcard]) : [],
  };
}

/** For the membership ConfigMap, the StatefulSet's replicas, and a managed Secret. */
function rulesOf(raft: RaftNeeds, { name, certificates }: ContributionTarget): readonly PolicyRule[] {
  const configMaps = new PolicyRule().coreApi().resources(['configmaps']);
  const secret = new PolicyRule()
    .coreApi()
    .resources(['secrets'])
    .resourceNames([`${name}-tls`]);
  return [
    configMaps.verbs(['create']),
    configMaps.resourceNames([`raft-${raft.name}`]).verbs(['get', 'patch']),
    new PolicyRule().appsApi().resources(['statefulsets']).resourceNames([name]).verbs(['get']),
    ...(certificates === 'managed' ? [secret.verbs(['get', 'list', 'watch', 'create', 'patch'])] : []),
  ];
}

/** The replicas copy a managed Secret into memory themselves. */
function tlsVolume(path: string, { name, certificates }: ContributionTarget): ContributedVolume {
  return certificates === 'managed'
    ? { name: 'tls', path, source: Volume.emptyDirMemory('tls', { sizeLimit: '1Mi' }) }
    : { name: 'tls', path, source: Volume.secret('tls', `${name}-tls`, { defaultMode: 0o440 }), readOnly: true };
}

/** The directory in which `.tls()` expects the three files of a `kubernetes.io/tls` Secret, if it does. */
function directoryOf(files: TlsFiles | undefined): string | undefined {
  const [, directory] = /^(\/.+)\/tls\.crt$/.exec(files?.certFile ?? '') ?? [];
  return files?.keyFile === `${directory}/tls.key` && files.caFile === `${directory}/ca.crt` ? directory : undefined;
}

/** The alerts on series of kube-state-metrics and the kubelet never fire where those series are missing. */
function raftAlerts({ name, namespace }: ContributionTarget, pods: string): readonly Alert[] {
  const set = `namespace="${namespace}",statefulset="${name}"`;
  const volumes = `namespace="${namespace}",persistentvolumeclaim=~"data-${name}-[0-9]+"`;
  const problems = `k8sop_raft_problems_total{${pods}}`;
  return [
    {
      alert: 'ReplicaMissing',
      expr: `kube_statefulset_status_replicas_ready{${set}} < kube_statefulset_replicas{${set}}`,
      wait: '10m',
      summary: 'a replica is missing; with three, one more failure stops all reconciles',
    },
    {
      alert: 'NeedsAttention',
      // `increase` misses what a process counts before its first scrape. A series is also new after a gap, so ask for the process's age.
      expr: `increase(${problems}[15m]) > 0 or (${problems} > 0 and time() - process_start_time_seconds{${pods}} < 15 * 60)`,
      wait: '0m',
      summary: 'Raft has a problem; the log names the fix',
    },
    {
      alert: 'CertificateEnds',
      expr: `k8sop_raft_certificate_expiry_timestamp_seconds{${pods}} - time() < 14 * 86400`,
      wait: '1h',
      summary: 'a Raft peer certificate expires within two weeks',
    },
    {
      alert: 'VolumeFillsUp',
      expr: `kubelet_volume_stats_available_bytes{${volumes}} < 128 * 1024 * 1024`, // above the reserve at which writes block
      wait: '5m',
      summary: 'a volume is nearly full',
    },
  ];
}
