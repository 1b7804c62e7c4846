/**
 * How a manager obtains its leadership gate: given ready-made, or opened when the manager starts.
 */

import type { TlsConfig } from '@k8sop/raft-grpc/internal/tls-config';
import type {
  Clock,
  ClusterAuth,
  HealthCheck,
  KubeClient,
  LeadershipGate,
  Logger,
  Metrics,
  ReplicatedState,
} from '@k8sop/runtime';

/** What an election may use while it is open. */
export interface ElectionPorts {
  readonly clock: Clock;
  /** For the election's own objects. It shares no connections with reconciles, is not fenced, and is open until the election is disposed. */
  readonly client: KubeClient;
  /** The credentials of `client`, for requests from another thread. Without them, a Lease expires while the event loop is blocked. */
  readonly auth?: ClusterAuth;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** A running election. Disposing it transfers leadership and waits for the transfer. */
export interface OpenElection extends AsyncDisposable {
  readonly gate: LeadershipGate;
  /** Present when the election replicates state. */
  readonly replicated?: ReplicatedState;
  readonly liveChecks?: readonly HealthCheck[];
  readonly readyChecks?: readonly HealthCheck[];
  /** Further pages of the probe server, by path; shown as JSON. */
  readonly pages?: Readonly<Record<string, () => Promise<unknown>>>;
  /** Called while this process stops. Resolves with true as soon as every other replica is known to stop too; may reject once disposed. */
  allReplicasStop?(): Promise<boolean>;
}

/** Who issues the certificates of Raft's peers: the user, cert-manager, or the replicas themselves. */
export type CertificateSource = 'secret' | 'cert-manager' | 'managed';

/** What the manifests of an operator have to provide for its election. */
export type ElectionNeeds =
  | { readonly by: 'lease'; readonly name: string; readonly namespace: string | undefined }
  | {
      readonly by: 'raft';
      readonly name: string;
      readonly namespace: string | undefined;
      readonly service: string;
      readonly port: number;
      readonly clusterDomain: string;
      /** Set if the operator's code chooses it; otherwise the manifests mount a Secret for mTLS. */
      readonly tls?: TlsConfig | undefined;
      readonly certificates?: CertificateSource | undefined;
    };

/** A way to elect a leader: a `LeaseElection` or a `RaftConfig`. */
export interface Election {
  /** Keeps any other value from passing for an election. */
  readonly '~election': true;
  /** Distinguishes this election from others in metrics. */
  readonly name?: string;
  /** For `manifests()` of the operator; without it, the manifests provide nothing for the election. @internal */
  readonly needs?: () => ElectionNeeds;
  /** Nothing starts before this call. @internal */
  open(ports: ElectionPorts): Promise<OpenElection>;
}

/** `by` as an election; the caller opens and closes a ready-made gate. */
export function asElection(by: Election | LeadershipGate): Election {
  if (!('observe' in by)) return by;
  return { '~election': true, open: async () => ({ gate: by, [Symbol.asyncDispose]: async () => {} }) };
}

/** What the manifests of an operator with this election provide; undefined for nothing. */
export function needsOf(by: Election | LeadershipGate | undefined): ElectionNeeds | undefined {
  return by === undefined || 'observe' in by ? undefined : by.needs?.();
}
