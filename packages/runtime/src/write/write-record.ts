/** What one request has done. `RecordingClient` passes the same record to the caches, to `OwnWrites` and to the report of its reconcile. */
import type { DeleteOptions, DeleteResult, WriteResult } from '../client/kube-client.ts';
import type { KubeObject } from '../object/kube-object.ts';
import type { ObjectKey } from '../object/object-key.ts';
import type { KindName, ResourceKind } from '../object/resource-kind.ts';
import type { FieldPath } from './own-change.ts';

/** A state of an object before a request. */
export interface EarlierState {
  readonly object: KubeObject;
  /** Whether `object` lacks all but its metadata. */
  readonly metadataOnly: boolean;
  /** Whether that metadata has only `uid`, `resourceVersion` and `deletionTimestamp`. These still prove that a write changed nothing. */
  readonly versionOnly?: boolean;
}

/** The outcome of an apply or a patch. */
export interface Update {
  readonly type: 'updated';
  readonly result: WriteResult<KubeObject>;
  /** The resourceVersion that the request has as its precondition. */
  readonly lock: string | undefined;
  /** Whether the request alone leads from `before` to the result. `own-change.ts` has the proofs. */
  readonly explains: (before: KubeObject | undefined) => boolean;
  /** The fields that a patch writes. */
  readonly paths?: () => readonly FieldPath[];
}

export type Outcome =
  | Update
  | { readonly type: 'created'; readonly result: WriteResult<KubeObject> }
  | { readonly type: 'deleted'; readonly result: DeleteResult<KubeObject> }
  | { readonly type: 'failed'; readonly error: unknown };

export interface WriteRecord {
  readonly kind: ResourceKind;
  readonly key: ObjectKey;
  /** `read`: the object on which `ctx.patch` is based. */
  readonly options: DeleteOptions & { readonly read?: KubeObject };
  /** The cached object when the request was sent. */
  readonly cached: EarlierState | undefined;
  /** The last responses about the object that its reconcile had at that time. */
  readonly seen: readonly EarlierState[];
  readonly outcome: Outcome;
}

/** The report of one reconcile. Its methods do not throw. */
export interface WriteReport {
  /** A read has returned `object`. */
  see(object: KubeObject, options: { readonly subresource?: string; readonly metadataOnly?: boolean }): void;
  /** The last responses that a write of this object or subresource can be compared with. */
  lastSeen(kind: KindName, key: ObjectKey, subresource: string | undefined): readonly EarlierState[];
  add(record: WriteRecord): void;
}
