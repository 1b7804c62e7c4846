/**
 * This package's only reader of `process.env`: everything that the environment decides is named here.
 */

import { readFileSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { type ClusterEnvironment, RuntimeError } from '@k8sop/runtime';

export interface OperatorEnvironment {
  /** Where the cluster is: `KUBECONFIG`, the pod's service account, or `~/.kube/config`. */
  readonly cluster: ClusterEnvironment;
  /** `K8SOP_PROBE_PORT`; wins over `.probes()`. */
  readonly probePort: number | undefined;
  /** `K8SOP_LOG_LEVEL`: debug, info, warn, error. @default 'info' */
  readonly logLevel: string;
  /** `POD_NAME`, else the host's name: names this process in events. */
  readonly instance: string;
  /** `NODE_ENV` is `production`: cached objects are not frozen. */
  readonly production: boolean;
}

/** @throws RuntimeError `OPTION_INVALID` naming the variable. */
export function readEnvironment(env: NodeJS.ProcessEnv = process.env): OperatorEnvironment {
  return {
    cluster: {
      kubeconfig: env['KUBECONFIG'],
      home: env['HOME'] ?? homedir(),
      serviceHost: env['KUBERNETES_SERVICE_HOST'],
      servicePort: env['KUBERNETES_SERVICE_PORT'],
      proxies: {
        httpsProxy: env['HTTPS_PROXY'] || env['https_proxy'],
        httpProxy: env['HTTP_PROXY'] || env['http_proxy'],
        noProxy: env['NO_PROXY'] || env['no_proxy'],
      },
    },
    probePort: portOf(env['K8SOP_PROBE_PORT'], 'K8SOP_PROBE_PORT'),
    logLevel: levelOf(env['K8SOP_LOG_LEVEL']),
    instance: env['POD_NAME'] ?? hostname(),
    production: env['NODE_ENV'] === 'production',
  };
}

function portOf(text: string | undefined, variable: string): number | undefined {
  if (text === undefined || text === '') return undefined;
  const port = Number(text);
  if (Number.isInteger(port) && port >= 0 && port <= 65_535) return port;
  throw new RuntimeError(
    'OPTION_INVALID',
    `${variable}: ${JSON.stringify(text)} is not a port; set 0 (any free port) to 65535`,
  );
}

const levels = ['debug', 'info', 'warn', 'error'];

function levelOf(text: string | undefined): string {
  if (text === undefined || text === '') return 'info';
  if (levels.includes(text)) return text;
  throw new RuntimeError(
    'OPTION_INVALID',
    `K8SOP_LOG_LEVEL: ${JSON.stringify(text)} is not a level; set ${levels.join(', ')}`,
  );
}

/** How the pods of an operator with webhooks serve them. `k8sop manifests` sets the variables. */
export interface WebhookEnvironment {
  /** `K8SOP_WEBHOOK_NAME`: the operator's name in its manifests, from which the Service, Secret and configurations derive. */
  readonly name: string;
  readonly namespace: string;
  /** `K8SOP_WEBHOOK_ADDRESS`, as in `:8443` or `127.0.0.1:8443`. @default port 9443 of every interface */
  readonly address: { readonly host?: string; readonly port: number } | undefined;
  /** `K8SOP_WEBHOOK_CERTIFICATES` is `external`: another program writes the Secret and each `caBundle`. */
  readonly hasExternalCertificates: boolean;
  /** `NODE_ENV` is `production`: the listener stays open for a few seconds after SIGTERM. */
  readonly lingers: boolean;
}

/** Undefined without `K8SOP_WEBHOOK_NAME`. @throws RuntimeError `OPTION_INVALID` naming the variable. */
export function readWebhookEnvironment(env: NodeJS.ProcessEnv = process.env): WebhookEnvironment | undefined {
  const { K8SOP_WEBHOOK_NAME: name, K8SOP_WEBHOOK_ADDRESS: address, K8SOP_WEBHOOK_CERTIFICATES: certificates } = env;
  if (!name) return undefined;
  if (certificates && certificates !== 'external') {
    const message = `K8SOP_WEBHOOK_CERTIFICATES: ${JSON.stringify(certificates)} is unknown; set external, or unset it`;
    throw new RuntimeError('OPTION_INVALID', message);
  }
  const [, host, digits] = /^([\w.-]*):(\d+)$/.exec(address ?? '') ?? [];
  const port = portOf(digits, 'K8SOP_WEBHOOK_ADDRESS');
  if (address && port === undefined) {
    const message = `K8SOP_WEBHOOK_ADDRESS: ${JSON.stringify(address)} is not an address; write :8443 or 127.0.0.1:8443`;
    throw new RuntimeError('OPTION_INVALID', message);
  }
  return {
    name,
    namespace: readRaftEnvironment(env).namespace,
    address: port === undefined ? undefined : { port, ...(host ? { host } : {}) },
    hasExternalCertificates: certificates === 'external',
    lingers: env['NODE_ENV'] === 'production',
  };
}

/** What a Raft node reads from its environment. */
export interface RaftEnvironment {
  /** `POD_NAME`, else the host's name: `<set>-<ordinal>`. */
  readonly hostname: string;
  /** `POD_NAMESPACE`, else the service account's, else `default`. */
  readonly namespace: string;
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
  const account = '/var/run/secrets/kubernetes.io/serviceaccount/namespace';
  return {
    hostname: env['POD_NAME'] ?? hostname(),
    namespace: env['POD_NAMESPACE'] ?? (textOf(account).trim() || 'default'),
    resolvConf: textOf('/etc/resolv.conf'),
    clusterDomain: env['K8SOP_CLUSTER_DOMAIN'] || undefined,
    peers: peersOf(env['K8SOP_RAFT_PEERS']),
    port: portOf(env['K8SOP_RAFT_PORT'], 'K8SOP_RAFT_PORT'),
    dataDir: env['K8SOP_RAFT_DATA_DIR'] || undefined,
    tlsDir: env['K8SOP_RAFT_TLS_DIR'] || undefined,
    tlsSecret: env['K8SOP_RAFT_TLS_SECRET'] || undefined,
  };
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return ''; // not in a pod
  }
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
