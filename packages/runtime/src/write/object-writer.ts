/**
 * Port: mutations with the consistency layer around them. Every write of a controller goes through
 * it: equal objects are not written, own writes are readable at once, own echoes do not trigger the
 * controller again. `ConsistentWriter` implements it.
 */
import type { DeleteOptions, DeleteResult, JsonPatchOperation, MutationOptions } from '../client/kube-client.ts';
import type { KubeObject } from '../object/kube-object.ts';
import type { ObjectKey } from '../object/object-key.ts';
import type { ResourceKind } from '../object/resource-kind.ts';

/** One contested field of a refused apply. */
export interface FieldConflict {
  /** As the server words it, such as `.spec.replicas`. */
  readonly field: string;
  /** Manager that owns it; empty when the server did not say. */
  readonly manager: string;
}

/**
 * What to do with fields another manager owns. `take`: force. `fail`: throw `APPLY_CONFLICT`.
 * `yield`: apply without the contested fields. `owner`: `take` if `ownerUid` controls the object,
 * otherwise `fail`.
 */
export type OnConflict = 'owner' | 'take' | 'fail' | 'yield';

export interface WriteOptions extends MutationOptions {
  /** Name of the controller that writes. */
  readonly controller: string;
  /** Key of the object whose run writes: the event of the write runs other objects that it concerns, but not this one. Absent: none. */
  readonly runOf?: string;
}

export interface ApplyRequest<T extends KubeObject> extends WriteOptions {
  readonly kind: ResourceKind<T>;
  /** Complete statement of the fields this manager wants; what it stated before and omits now is removed. */
  readonly desired: T;
  /** `desired` was made for this request. Otherwise it is copied, because its author may change it while the write waits. @default false */
  readonly isFresh?: boolean;
  readonly fieldManager: string;
  /** UID of the reconciled object, for `onConflict: 'owner'`. */
  readonly ownerUid?: string;
  /** Whether an object that is not marked with `ownerUid` counts as owned nevertheless, as after a restore from backup. */
  readonly isOwn?: (present: T) => boolean;
  /** @default 'owner' */
  readonly onConflict?: OnConflict;
  /**
   * Judges what the write would meet, undefined when the object does not exist; a throw refuses the write. Called before anything is
   * sent, and again when the object has changed meanwhile. With it, the server is asked about an object that no cache covers.
   */
  readonly admit?: (present: T | undefined) => Promise<void>;
  /** Fail when RBAC forbids reading the object for `admit`, instead of writing without it. @default false */
  readonly mustRead?: boolean;
  /** Called before contested fields are taken or dropped, or the apply fails. */
  readonly onConflicts?: (conflicts: readonly FieldConflict[], action: 'taken' | 'failed' | 'yielded') => void;
}

/** `skipped`: equal, nothing sent. `noop`: sent, the server changed nothing. */
export type ApplyOutcome = 'skipped' | 'noop' | 'created' | 'updated';

export interface ApplyResult<T> {
  /** Shares parts with the cached object, so it is read only. */
  readonly object: T;
  /**
   * Another client had undone this very statement. Names its field manager, where the server's record tells: that of this writer when
   * another process uses the same one, and an empty text for a deletion.
   */
  readonly undoneBy?: string | undefined;
  readonly outcome: ApplyOutcome;
}

export interface ObjectWriter {
  /**
   * Server-side apply of `desired`, unless the cached object already says so.
   * @throws RuntimeError `APPLY_CONFLICT` with `details: FieldConflict[]`.
   */
  apply<T extends KubeObject>(request: ApplyRequest<T>): Promise<ApplyResult<T>>;
  jsonPatch<T extends KubeObject>(
    kind: ResourceKind<T>,
    key: ObjectKey,
    operations: readonly JsonPatchOperation[],
    options: WriteOptions,
  ): Promise<T>;
  /**
   * Deletes; a missing object is a result. Hidden from reads at once. What the object owns is deleted, too, unless `propagationPolicy`
   * says otherwise.
   */
  delete<T extends KubeObject>(
    kind: ResourceKind<T>,
    key: ObjectKey,
    options: WriteOptions & DeleteOptions,
  ): Promise<DeleteResult<T>>;
}
