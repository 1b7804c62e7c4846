/** A node's own requests to its peers: identify and join. */
import {
  type ClusterName,
  type IdentifyAnswer,
  isRaftError,
  type JoinAnswer,
  type NodeId,
  type RaftDriver,
} from '@k8sop/raft-core';
import type { GrpcTransport } from '@k8sop/raft-grpc';

/** A node's response to Identify. Undefined: it does not respond within `limitMs`. */
export async function identifyPeer(
  transport: GrpcTransport,
  to: NodeId,
  { limitMs, signal }: { readonly limitMs: number; readonly signal: AbortSignal },
): Promise<IdentifyAnswer | undefined> {
  const limit = AbortSignal.timeout(limitMs);
  try {
    return await transport.identify(to, { signal: AbortSignal.any([signal, limit]) });
  } catch (error) {
    signal.throwIfAborted();
    return limit.aborted ? undefined : assertUnreachable(error);
  }
}

export interface JoinOptions {
  readonly signal: AbortSignal;
  /** The cluster to join, if it is known. */
  readonly cluster?: ClusterName | undefined;
  /** Called with each problem that a person has to solve before the peer responds. */
  readonly problem: (message: string) => void;
}

/** Asks one node to admit this one. Undefined: it does not respond, or is of another cluster. */
export async function askToJoin(
  driver: RaftDriver,
  contact: NodeId,
  { signal, cluster, problem }: JoinOptions,
): Promise<JoinAnswer | undefined> {
  return await driver.join(contact, { signal, cluster }).catch((error: unknown) => assertUnreachable(error, problem));
}

/** Returns if the error means only that this peer is unavailable for now. @throws any other error. */
function assertUnreachable(error: unknown, problem?: (message: string) => void): undefined {
  if (isRaftError(error, 'RAFT_PEER_UNREACHABLE')) return;
  if (!isRaftError(error, 'RAFT_PEER_UNTRUSTED') && !isRaftError(error, 'RAFT_WRONG_CLUSTER')) throw error;
  problem?.(error.message); // resolves once a user has changed what the message names
}
