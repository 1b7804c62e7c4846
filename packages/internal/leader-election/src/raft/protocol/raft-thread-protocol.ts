/**
 * Messages between the consensus thread and the main thread. None carries whether leadership is held: that is read from
 * shared memory. Requests carry a number that their response echoes.
 */
import type { BootstrapOptions, ClusterName, Member, NodeId, Role, TraceEvent } from '@k8sop/raft-core';
import type { CertificateExpiry } from '@k8sop/raft-grpc';
import type { RecordOutcome, VotersChange } from './voters-change.ts';
import type { WantedReplicas } from '../membership/membership-plan.ts';
import type { MapSize } from './map-size.ts';
import type { OpenedStorage } from './participating-node.ts';
import type { RaftSettings } from './raft-settings.ts';
import type { RestorableNode } from './restorable-node.ts';
import type { TransferRequest } from './transfer-request.ts';

export interface ThreadData {
  readonly settings: RaftSettings;
  /** Memory of `SharedLease`. */
  readonly lease: SharedArrayBuffer;
}

/** An error as plain data: class instances cannot cross threads. */
export interface PlainError {
  readonly code: string;
  readonly message: string;
}

/** A replica that does not lead is unready while one write has been pending for this long. */
export const stuckWriteMs = 5_000;

/** A node as others see it, for readiness and logs. */
export interface NodeView {
  readonly role: Role;
  readonly term: number;
  readonly leaderId: NodeId;
  /** Applied what the leader has committed, as far as this node knows. */
  readonly caughtUp: boolean;
  readonly member: 'voter' | 'learner' | 'none';
  /** How many members vote. During a change, the smaller of the two numbers. */
  readonly voters: number;
  /** It is a learner, and is meant to vote. */
  readonly promotionDue: boolean;
  /** It leads, and does not write, because the membership ConfigMap names another cluster that may be alive. */
  readonly displaced: boolean;
  /** One write has been pending for `stuckWriteMs`. */
  readonly hasStuckWrite: boolean;
}

/** One step of an election, as this node took it. */
export interface RoleChange {
  readonly role: Role;
  readonly term: number;
  readonly leaderId: NodeId;
  /** Milliseconds since the epoch. */
  readonly atMs: number;
}

/** A lapse of the lease, or the raise of the timeouts that follows repeated lapses. */
export type LapseEvent = Extract<TraceEvent, { readonly type: 'lapse' | 'timingRaised' }>;

export type ToMain =
  | { readonly type: 'opened'; readonly storage: OpenedStorage }
  | {
      readonly type: 'leadership';
      readonly clusterId: string;
      readonly generation: number;
      readonly term: number;
      /** Counts up, even when the expired lease of a term is renewed. */
      readonly grant: number;
    }
  | { readonly type: 'revoke'; readonly term: number }
  /** `changes`: since the last view. There is no view while the node is stopped, as for a restore. */
  | { readonly type: 'view'; readonly view: NodeView | undefined; readonly changes: readonly RoleChange[] }
  | LapseEvent
  | { readonly type: 'size'; readonly size: MapSize }
  | { readonly type: 'slowWrite'; readonly pendingMs: number }
  | { readonly type: 'problem'; readonly message: string }
  | { readonly type: 'certificates'; readonly expiry: CertificateExpiry }
  | { readonly type: 'record'; readonly request: number; readonly change: VotersChange }
  | { readonly type: 'answer'; readonly request: number; readonly value: unknown }
  | { readonly type: 'failure'; readonly request: number; readonly error: PlainError }
  | { readonly type: 'fatal'; readonly error: PlainError };

export type ToThread =
  | { readonly type: 'start'; readonly request: number; readonly bootstrap: BootstrapOptions | undefined }
  /** Bootstrap a cluster after all, on the storage, which is still empty. */
  | { readonly type: 'restart'; readonly request: number; readonly bootstrap: BootstrapOptions }
  /** Forget the cluster, and open an empty storage. */
  | { readonly type: 'discard'; readonly request: number }
  /** Call a method of the node on disk. Streams among its arguments and its result are transferred. */
  | {
      readonly type: 'onDisk';
      readonly request: number;
      readonly method: keyof RestorableNode;
      readonly args: readonly unknown[];
    }
  | { readonly type: 'memberState'; readonly request: number }
  | { readonly type: 'report'; readonly request: number }
  | { readonly type: 'identify'; readonly request: number; readonly id: NodeId; readonly limitMs: number }
  | { readonly type: 'ask'; readonly request: number; readonly contact: NodeId; readonly cluster: ClusterName }
  | { readonly type: 'propose'; readonly request: number; readonly command: Uint8Array }
  | { readonly type: 'read'; readonly request: number; readonly key: string }
  | { readonly type: 'list'; readonly request: number; readonly prefix: string }
  /** Confirm with a quorum that this node is still the leader. */
  | { readonly type: 'confirm'; readonly request: number }
  /** Also confirm that these are the current voters. */
  | { readonly type: 'confirmVoters'; readonly request: number; readonly voters: readonly Member[] }
  | ({ readonly type: 'transfer'; readonly request: number } & TransferRequest)
  /** `grant`: the newest that the main thread knows of. Ignored when there is a newer one, on which work may begin at any moment. */
  | { readonly type: 'stopped'; readonly term: number; readonly grant: number }
  | { readonly type: 'leaveBeforeStop'; readonly request: number; readonly limitMs: number }
  /** Whether the last request to the API server failed. Peers learn it through Identify. */
  | { readonly type: 'cannotWork'; readonly cannotWork: boolean }
  /** The process has begun to stop. The node runs until `shutdown`, which may come seconds later. */
  | { readonly type: 'stopping' }
  | { readonly type: 'replicas'; readonly replicas: WantedReplicas }
  | {
      readonly type: 'recorded';
      readonly request: number;
      readonly outcome: RecordOutcome | undefined;
      readonly error: PlainError | undefined;
    }
  | { readonly type: 'shutdown' };

/** Requests that the thread responds to. */
export type ThreadRequest = Exclude<Extract<ToThread, { readonly request: number }>, { readonly type: 'recorded' }>;

/** The values that must be transferred, because they cannot be copied. */
export function streamsAmong(values: readonly unknown[]): ReadableStream[] {
  return values.filter((value) => value instanceof ReadableStream);
}

export function plainError(error: unknown): PlainError {
  const { code, message } = error as { code?: unknown; message?: unknown };
  return {
    code: typeof code === 'string' ? code : 'INTERNAL',
    message: typeof message === 'string' ? message : String(error),
  };
}
