/**
 * Messages between the consensus thread and the main thread. None carries whether leadership is held: that is read from
 * shared memory.
 */
import type { NodeId, Role, TraceEvent } from '@k8sop/raft-core';
import type { CertificateExpiry } from '@k8sop/raft-grpc';
import type { ReadWanted } from '../departure/departure.ts';
import type { MapApi } from '../protocol/map-api.ts';
import type { MapSize } from '../protocol/map-size.ts';
import type { NodeApi } from '../protocol/node-api.ts';
import type { OpenedStorage } from '../protocol/participating-node.ts';
import type { RestorableNode } from '../protocol/restorable-node.ts';
import type { RecordOutcome, VotersChange } from '../protocol/voters-change.ts';
import type { RaftSettings } from '../settings/raft-settings.ts';
import type { CallMessage, PlainError } from './call-channel.ts';

export interface ThreadData {
  readonly settings: RaftSettings;
  /** Memory of `SharedLease`. */
  readonly lease: SharedArrayBuffer;
}

/** What the main thread calls in the consensus thread. */
export interface InThread {
  readonly node: NodeApi;
  readonly map: MapApi;
  readonly onDisk: RestorableNode;
}

/** What the consensus thread calls in the main thread, which has the client of the API server. */
export interface InMain {
  readonly kubernetes: {
    /** Changes the membership ConfigMap; rejects when it cannot be done now. */
    readonly record: (change: VotersChange) => Promise<RecordOutcome | undefined>;
    readonly readWanted: ReadWanted;
  };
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
  | CallMessage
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
  | { readonly type: 'fatal'; readonly error: PlainError };

export type ToThread =
  | CallMessage
  /** `grant`: the newest that the main thread knows of. Ignored when there is a newer one, on which work may begin at any moment. */
  | { readonly type: 'stopped'; readonly term: number; readonly grant: number }
  | { readonly type: 'shutdown' };
