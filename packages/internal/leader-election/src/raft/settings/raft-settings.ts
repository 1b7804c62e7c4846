/** A Raft node's settings as plain data: it is sent to the consensus thread. Made by `RaftConfig`, never by hand. */
import { type NodeId, nodeIdOf } from '@k8sop/raft-core';
import type { TlsConfig } from '@k8sop/raft-grpc/internal/tls-config';

export interface RaftSettings {
  readonly clusterName: string;
  readonly id: NodeId;
  /** StatefulSet whose pods are the members. */
  readonly set: string;
  /** Headless Service of that StatefulSet. */
  readonly service: string;
  readonly namespace: string;
  readonly clusterDomain: string;
  readonly host: string | undefined;
  readonly port: number;
  /** Undefined: memory storage. */
  readonly dataDir: string | undefined;
  readonly onCorruptStorage: 'rejoin' | 'stop';
  readonly tls: TlsConfig;
  /** The replicas are to issue their certificates, which only operators do. */
  readonly hasManagedCertificates?: boolean;
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
  readonly takeoverGraceMs: number;
  readonly maxVoters: number;
  /** Who bootstraps: the creator of the membership ConfigMap, or without Kubernetes the lowest node once all respond. */
  readonly bootstrap: 'record' | 'expect';
  /** Ordinal → host:port; replaces DNS. */
  readonly peers: Readonly<Record<number, string>> | undefined;
}

/** Assumed when neither a StatefulSet nor a list gives the number of replicas. */
export const fewestReplicas = 3;

/** The ids of `peers`, in ascending order. */
export function listedIds({ peers }: Pick<RaftSettings, 'peers'>): readonly NodeId[] | undefined {
  return peers === undefined ? undefined : Object.keys(peers).map((ordinal) => nodeIdOf(Number(ordinal)));
}

/** How long a node waits for a leader before it asks its peers. */
export function electionGraceMs({ electionTimeoutMs }: Pick<RaftSettings, 'electionTimeoutMs'>): number {
  return Math.max(2_000, 8 * electionTimeoutMs);
}
