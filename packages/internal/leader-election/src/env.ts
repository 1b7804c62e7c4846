/** The elections' only reader of `process.env`: everything that the environment decides is named here. */
import { hostname } from 'node:os';
import { type ClusterEnvironment, RuntimeError } from '@k8sop/runtime';
import { clusterEnvironmentOf, podFileText, podNamespaceOf, portOf } from '@k8sop/runtime/internal';

export function readClusterEnvironment(): ClusterEnvironment {
  return clusterEnvironmentOf(process.env);
}

/** `K8SOP_PROBE_PORT`, at which `k8sop-raft status` finds the node of its own pod. */
export function readProbePort(env: NodeJS.ProcessEnv = process.env): number | undefined {
  return portOf(env['K8SOP_PROBE_PORT'], 'K8SOP_PROBE_PORT');
}

/** The pod in which an election runs. */
interface PodEnvironment {
  /** `POD_NAME`, else the host's name: `<set>-<ordinal>`. */
  readonly hostname: string;
  /** `POD_NAMESPACE`, else the service account's, else `default`. */
  readonly namespace: string;
}

export function readPodEnvironment(env: NodeJS.ProcessEnv = process.env): PodEnvironment {
  return { hostname: env['POD_NAME'] ?? hostname(), namespace: podNamespaceOf(env) };
}

/** What a Raft node reads from its environment. */
export interface RaftEnvironment extends PodEnvironment {
  /** The content of `/etc/resolv.conf`; empty if the file is missing. */
  readonly resolvConf: string;
  /** `K8SOP_CLUSTER_DOMAIN`, as in `cluster.local`. */
  readonly clusterDomain: string | undefined;
  /** `K8SOP_RAFT_PEERS`, as in `0=127.0.0.1:7000,1=127.0.0.1:7001`. */
  readonly peers: Readonly<Record<number, string>> | undefined;
  /** `K8SOP_RAFT_PORT`. */
  readonly port: number | undefined;
  /** `K8SOP_RAFT_DATA_DIR`. */
  readonly dataDir: string | undefined;
  /** `K8SOP_RAFT_TLS_DIR`: a mounted Secret with `tls.crt`, `tls.key` and `ca.crt`; turns mTLS on. */
  readonly tlsDir: string | undefined;
  /** `K8SOP_RAFT_TLS_SECRET`: the Secret that the replicas manage, and copy into `tlsDir`. */
  readonly tlsSecret: string | undefined;
}

/** @throws RuntimeError `OPTION_INVALID` naming the variable. */
export function readRaftEnvironment(env: NodeJS.ProcessEnv = process.env): RaftEnvironment {
  return {
    ...readPodEnvironment(env),
    resolvConf: podFileText('/etc/resolv.conf'),
    clusterDomain: env['K8SOP_CLUSTER_DOMAIN'] || undefined,
    peers: peersOf(env['K8SOP_RAFT_PEERS']),
    port: portOf(env['K8SOP_RAFT_PORT'], 'K8SOP_RAFT_PORT'),
    dataDir: env['K8SOP_RAFT_DATA_DIR'] || undefined,
    tlsDir: env['K8SOP_RAFT_TLS_DIR'] || undefined,
    tlsSecret: env['K8SOP_RAFT_TLS_SECRET'] || undefined,
  };
}

function peersOf(text: string | undefined): Readonly<Record<number, string>> | undefined {
  if (text === undefined || text === '') return undefined;
  const peers: Record<number, string> = {};
  for (const part of text.split(',')) {
    const [, ordinal, address] = /^(\d+)=(\S+:\d+)$/.exec(part.trim()) ?? [];
    if (ordinal === undefined || address === undefined) {
      throw new RuntimeError(
        'OPTION_INVALID',
        `K8SOP_RAFT_PEERS: ${JSON.stringify(part)} is not ordinal=host:port, as in 0=127.0.0.1:7000,1=127.0.0.1:7001`,
      );
    }
    peers[Number(ordinal)] = address;
  }
  return peers;
}
