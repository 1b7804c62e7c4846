/**
 * A consensus node as operators and `RaftNodeManager` use it, whichever thread it runs in. `node/local-node.ts` implements it, and
 * `RaftThread` forwards each call. So all arguments and results are plain data.
 */
import type { Member } from '@k8sop/raft-core';
import type { WantedReplicas } from '../membership/membership-plan.ts';
import type { NodeReport } from './node-report.ts';
import type { ParticipatingNode } from './participating-node.ts';

/** `over`: nothing acts on the lease any more. `ends`: the transfer revokes it, and waits until nothing does. */
export type LeaderWork = 'over' | 'ends';

/** `stateless`: the log is in memory and holds no state, because an operator without a volume rejects each write. */
export type StorageKind = 'disk' | 'memory' | 'stateless';

export interface DepartureResult {
  /** Another node leads, or this one did not lead. */
  readonly transferred: boolean;
  /** The leader has removed this member. */
  readonly left: boolean;
}

export interface NodeApi extends ParticipatingNode {
  /** The node's state, for `k8sop-raft status`. @param leaseMs what is left of the lease that the caller acts on. */
  report(leaseMs: number): Promise<NodeReport>;
  /** Resolves once a quorum, asked after the call, still follows this node. */
  confirm(): Promise<void>;
  /** Also confirms that these are the current voters. */
  confirmVoters(voters: readonly Member[]): Promise<void>;
  setReplicas(replicas: WantedReplicas): Promise<void>;
  /** Whether the last request to the API server failed. Peers learn it through Identify. */
  setCannotWork(cannotWork: boolean): Promise<void>;
  /** Transfers leadership while the node keeps running. Resolves with whether another node leads now. */
  transfer(work: LeaderWork): Promise<boolean>;
  /** The process has begun to stop. The node keeps running, and its peers learn that it cannot work. */
  beginStopping(): Promise<void>;
  /** Begins the departure with a leadership transfer. A second call changes nothing. */
  beginDeparture(storage: StorageKind, work: LeaderWork): Promise<void>;
  /** Starts the departure's deadline. Resolves once the transfer is over, so that the caller's cleanup takes no CPU from it. */
  reportWorkStopped(): Promise<void>;
  /** Lets the node leave the cluster if it stops permanently, and resolves once it may be closed. It must no longer ask to join. */
  finishDeparture(): Promise<DepartureResult>;
}
