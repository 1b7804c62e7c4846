/**
 * This package's only reader of `process.env`: everything that the environment decides is named here.
 */

import { hostname } from 'node:os';
import { type ClusterEnvironment, RuntimeError } from '@k8sop/runtime';
import { clusterEnvironmentOf, podNamespaceOf, portOf } from '@k8sop/runtime/internal';

export interface OperatorEnvironment {
  /** Where the cluster is: `KUBECONFIG`, the pod's service account, or `~/.kube/config`. */
  readonly cluster: ClusterEnvironment;
  /** `K8SOP_PROBE_PORT`; wins over `.probes()`. */
  readonly probePort: number | undefined;
  /** `K8SOP_LOG_LEVEL`: debug, info, warn, error. @default 'info' */
  readonly logLevel: string;
  /** `POD_NAME`, else the host's name: names this process in events. */
  readonly instance: string;
  /** `POD_NAMESPACE`, else the service account's, else `default`. */
  readonly namespace: string;
  /** `K8SOP_LEASE`: the Lease of an operator that has chosen no election. The generated manifests set it. */
  readonly lease: string | undefined;
  /** `KUBERNETES_SERVICE_HOST`, which each pod has, is not set. */
  readonly isOutsidePod: boolean;
  /** `NODE_ENV` is `production`: cached objects are not frozen. */
  readonly production: boolean;
}

/**
 * Reads the variables that configure an operator's process. Only for k8sop's own packages.
 * @throws RuntimeError `OPTION_INVALID` naming the variable.
 */
export function readEnvironment(env: NodeJS.ProcessEnv = process.env): OperatorEnvironment {
  return {
    cluster: clusterEnvironmentOf(env),
    probePort: portOf(env['K8SOP_PROBE_PORT'], 'K8SOP_PROBE_PORT'),
    logLevel: levelOf(env['K8SOP_LOG_LEVEL']),
    instance: env['POD_NAME'] ?? hostname(),
    namespace: podNamespaceOf(env),
    lease: env['K8SOP_LEASE'] || undefined,
    isOutsidePod: !env['KUBERNETES_SERVICE_HOST'],
    production: env['NODE_ENV'] === 'production',
  };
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
