/** A node's own requests to its peers: identify, join and leave. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicClock } from '@k8sop/raft-core/node';
import {
  type ClusterName,
  type IdentifyAnswer,
  isRaftError,
  type JoinAnswer,
  type NodeId,
  RaftError,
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

export interface LeaveOptions {
  readonly limitMs: number;
  readonly signal: AbortSignal;
  /** Whether to give up before the limit. */
  readonly givesUp?: () => boolean;
}

/**
 * Leaves the cluster permanently: leadership is transferred, then the leader removes this node, which should be stopped
 * then.
 * @throws `RAFT_CHANGE_REFUSED` with the last reason when that was not possible within `limitMs`.
 */
export async function leaveCluster(driver: RaftDriver, { limitMs, signal, givesUp }: LeaveOptions): Promise<void> {
  const limitAtMs = monotonicClock.nowMs() + limitMs;
  let reason = 'no leader is known';
  let named: NodeId = 0;
  for (let attempt = 0; monotonicClock.nowMs() < limitAtMs && !givesUp?.(); attempt++) {
    signal.throwIfAborted();
    const { id: own, role, leaderId, configuration } = driver.status();
    // A node that has been removed already hears of no new leader, so the other members are asked for it.
    const known = [leaderId, ...configuration.voters.map(({ id }) => id)].filter((id) => id !== 0 && id !== own);
    const contact = named === 0 ? known[attempt % known.length] : named;
    const response =
      role === 'leader' || contact === undefined
        ? undefined
        : await driver.leave(contact, { signal }).catch((error: unknown) => assertUnreachable(error));
    if (response?.type === 'left') return;
    named = response?.type === 'notLeader' ? response.leaderId : 0;
    if (response?.type === 'refused') reason = response.reason;
    if (role === 'leader') reason = beginTransfer(driver) ?? reason;
    await sleep(20, undefined, { signal });
  }
  throw new RaftError('RAFT_CHANGE_REFUSED', `the node could not leave within ${limitMs} ms: ${reason}`);
}

/** @returns why the transfer cannot start. */
function beginTransfer(driver: RaftDriver): string | undefined {
  try {
    driver.transferLeadership();
    return undefined;
  } catch (error) {
    if (isRaftError(error, 'RAFT_TRANSFER_REFUSED') || isRaftError(error, 'RAFT_NOT_LEADER')) return error.message;
    throw error;
  }
}

/** Returns if the error means only that this peer is unavailable for now. @throws any other error. */
function assertUnreachable(error: unknown, problem?: (message: string) => void): undefined {
  if (isRaftError(error, 'RAFT_PEER_UNREACHABLE')) return;
  if (!isRaftError(error, 'RAFT_PEER_UNTRUSTED') && !isRaftError(error, 'RAFT_WRONG_CLUSTER')) throw error;
  problem?.(error.message); // resolves once a user has changed what the message names
}
