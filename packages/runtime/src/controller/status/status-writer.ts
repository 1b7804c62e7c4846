/**
 * Accumulates what one run says about its object's status.
 *
 * Server-side apply removes what a manager stated before and omits now. That is wanted for a field left out of
 * `setStatus`, and unwanted for the rest; so each write repeats what this manager stated earlier. What others state is
 * left out: repeating it would undo their later changes, and keep them from removing it.
 */

import { isObject } from '../../write/desired-match.ts';
import { withoutFields } from '../../write/field-conflicts.ts';
import { type FieldSet, hasKeys, keyedItems, setItems } from '../../write/field-set.ts';
import type { ApplyRequest, FieldConflict, ObjectWriter, WriteOptions } from '../../write/object-writer.ts';
import type { Clock } from '../../clock.ts';
import {
  type ConditionInput,
  conditionsOf,
  formatTime,
  mergeConditions,
  type StoredCondition,
} from '../../object/conditions.ts';
import { isServerStatus, type StatusCause, type StatusError } from '../../client/status-error.ts';
import { isRuntimeError, RuntimeError } from '../../errors.ts';
import { asJson, type JsonArray, type JsonValue, type KubeObject } from '../../object/kube-object.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import { isRefusedForGood } from '../loop/reconcile-outcome.ts';

export interface StatusWriterOptions<T extends KubeObject> {
  readonly writer: Pick<ObjectWriter, 'apply'>;
  readonly clock: Clock;
  readonly kind: ResourceKind<T>;
  readonly object: T;
  /** The write fails with 409 unless the object is still at this resourceVersion. @default false */
  readonly demandsVersion?: boolean;
  /** Whether the server has this very object now. */
  readonly exists: () => Promise<boolean>;
  readonly fieldManager: string;
  readonly write: WriteOptions;
  /** Adds details to a condition before it is written. Never rejects. */
  readonly explain?: (condition: ConditionInput) => Promise<ConditionInput>;
  /** Told of fields of other managers before the run takes them. */
  readonly onTaken: (conflicts: readonly FieldConflict[]) => void;
  /** Told of the field manager that had undone what an earlier run stated. */
  readonly onUndone: (manager: string) => void;
}

interface Status {
  readonly conditions?: readonly StoredCondition[];
  readonly [field: string]: unknown;
}

/** The status of one object during one run. Writes are sent one after the other. */
export class StatusWriter<T extends KubeObject> {
  readonly #options: StatusWriterOptions<T>;
  /** The object with no more of its status than this manager stated before the run. */
  #earlier: KubeObject;
  /** What the run stated last, apart from conditions. */
  #fields: object | undefined;
  /** The conditions of all writers, with the changes of the run. */
  #conditions: readonly StoredCondition[];
  /** Types of the conditions that the run has set. */
  #set: ReadonlySet<string> = new Set();
  /** Why conditions were refused that `setStatus` is still to complete. */
  #postponed: StatusError | undefined;
  /** The object after the last write. */
  #written: T | undefined;
  #isOver = false;
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: StatusWriterOptions<T>) {
    this.#options = options;
    const { kind, object, fieldManager } = options;
    const { name = '', namespace, uid, resourceVersion = '' } = object.metadata;
    const metadata = {
      name,
      ...(namespace === undefined ? {} : { namespace }),
      ...(uid === undefined ? {} : { uid }), // not of another object that took the name meanwhile
      ...(options.demandsVersion === true ? { resourceVersion } : {}),
    };
    this.#conditions = statusOf(object).conditions ?? [];
    this.#earlier = withStatus(
      { apiVersion: kind.apiVersion, kind: kind.kind, metadata },
      ownStatus(object, fieldManager),
    );
  }

  /** Replaces everything but the conditions; those in `status` are merged like `setConditions`. */
  setStatus(status: object): Promise<void> {
    const { conditions = [], ...fields } = status as Status;
    return this.#inTurn(() => this.#write(conditions, fields));
  }

  /** Where the status has required fields and none is there yet, the conditions wait for `setStatus`. */
  setConditions(conditions: readonly ConditionInput[]): Promise<void> {
    return this.#inTurn(async () => {
      try {
        await this.#write(conditions);
      } catch (error) {
        if (this.#isOver || this.#fields !== undefined || !lacksStatusFields(error)) throw error;
        this.#postponed = error;
      }
    });
  }

  /** Stops applying these conditions. `patch` replaces the list if one is left, such as a condition of another field manager. */
  removeConditions(types: readonly string[], patch: (object: T, status: Status) => Promise<T>): Promise<void> {
    return this.#inTurn(async () => {
      const isRemoved = ({ type }: StoredCondition): boolean => types.includes(type);
      const wasApplied = statusOf(this.#statement()).conditions?.some(isRemoved) === true;
      this.#conditions = this.#conditions.filter((condition) => !isRemoved(condition));
      const rest = statusOf(this.#statement());
      // An apply that removes the last field makes the status null, which the API server rejects.
      if (wasApplied && this.#postponed === undefined && Object.keys(rest).length > 0) await this.#send();
      if (rest.conditions === undefined) this.#postponed = undefined;
      const object = this.#written ?? this.#options.object;
      const conditions = conditionsOf(object).filter((condition) => !isRemoved(condition));
      if (conditions.length < conditionsOf(object).length) this.#written = await patch(object, { conditions });
    });
  }

  /** The run is over. @throws StatusError for conditions that waited for `setStatus` in vain. */
  assertWritten(): void {
    this.#isOver = true;
    if (this.#postponed !== undefined) throw this.#postponed;
  }

  #inTurn(write: () => Promise<void>): Promise<void> {
    const written = this.#last.then(write);
    this.#last = written.catch(() => undefined);
    return written;
  }

  /** What the server refuses is forgotten: repeated, it would have later writes refused, too, such as the condition that tells of it. */
  async #write(given: readonly ConditionInput[], fields = this.#fields): Promise<void> {
    const { explain } = this.#options;
    const changes = explain === undefined ? given : await Promise.all(given.map(explain));
    const before = [this.#fields, this.#conditions, this.#set] as const;
    this.#fields = fields;
    this.#state(changes);
    try {
      await this.#send();
    } catch (error) {
      const waits = fields === undefined && lacksStatusFields(error);
      if (isRefusedForGood(error) && !waits) [this.#fields, this.#conditions, this.#set] = before;
      throw error;
    }
  }

  #state(changes: readonly ConditionInput[]): void {
    const { clock, object } = this.#options;
    const { generation } = object.metadata;
    this.#conditions = mergeConditions(this.#conditions, changes, {
      now: formatTime(clock.wallMs()),
      ...(generation === undefined ? {} : { observedGeneration: generation }),
    });
    this.#set = new Set([...this.#set, ...changes.map(({ type }) => type)]);
  }

  async #send(): Promise<void> {
    try {
      await this.#apply({ onConflict: 'fail' });
    } catch (error) {
      if (isServerStatus(error, 404)) throw await this.#explained(error);
      if (!isRuntimeError(error, 'APPLY_CONFLICT')) throw error;
      this.#giveWay(error.details as readonly FieldConflict[]);
      await this.#apply({ onConflict: 'take', onConflicts: (conflicts) => this.#tellTaken(conflicts) });
    }
  }

  async #apply(conflicts: Pick<ApplyRequest<T>, 'onConflict' | 'onConflicts'>): Promise<void> {
    const { kind, writer, fieldManager, write } = this.#options;
    const desired = this.#statement() as T;
    const { object, undoneBy } = await writer.apply({
      kind,
      desired,
      fieldManager,
      ...conflicts,
      ...write,
      subresource: 'status',
    });
    this.#written = object;
    this.#postponed = undefined;
    if (undoneBy !== undefined) this.#options.onUndone(undoneBy);
  }

  /** What the run has said, and what it has not touched of what this manager stated earlier. */
  #statement(): KubeObject {
    const { conditions: earlier = [], ...fields } = statusOf(this.#earlier);
    const conditions = this.#conditions.flatMap((condition) =>
      this.#set.has(condition.type) ? [condition] : earlier.filter(({ type }) => type === condition.type),
    );
    return withStatus(this.#earlier, {
      ...(this.#fields ?? fields),
      ...(conditions.length === 0 ? {} : { conditions }),
    });
  }

  /**
   * Others have written since: a field that the run only repeats is theirs now, a field that the run sets itself is taken. A contested
   * list of conditions is one that the server replaces as a whole, so it has to hold the conditions of all managers.
   */
  #giveWay(conflicts: readonly FieldConflict[]): void {
    this.#earlier = withoutFields(this.#earlier, conflicts);
    if (conflicts.some(({ field }) => field === '.status.conditions')) {
      this.#earlier = withStatus(this.#earlier, { ...statusOf(this.#earlier), conditions: this.#conditions });
    }
  }

  /** A list that holds the conditions of all managers takes none away. */
  #tellTaken(conflicts: readonly FieldConflict[]): void {
    const taken = conflicts.filter(({ field }) => field !== '.status.conditions');
    if (taken.length > 0) this.#options.onTaken(taken);
  }

  /** Some servers say of a missing subresource what they say of a missing object. */
  async #explained(error: StatusError): Promise<Error> {
    const { kind, exists } = this.#options;
    if (!(await exists().catch(() => false))) return error;
    return new RuntimeError(
      'OPTION_INVALID',
      `${kind.kind} has no status subresource, so its status cannot be written; add "subresources: { status: {} }" to its CRD`,
      { cause: error },
    );
  }
}

/** Whether the server refused a status because required fields are missing. */
export function lacksStatusFields(error: unknown): error is StatusError {
  if (!isServerStatus(error, 422)) return false;
  const { causes = [] } = error.details;
  const isMissing = ({ reason, field = '' }: StatusCause): boolean =>
    reason === 'FieldValueRequired' && field.startsWith('status.') && !field.startsWith('status.conditions');
  return causes.length > 0 && causes.every(isMissing);
}

function statusOf(object: KubeObject): Status {
  return (asJson(object)['status'] ?? {}) as Status;
}

function withStatus(object: KubeObject, status: Status): KubeObject {
  return { ...object, status } as KubeObject;
}

/** What this manager's Apply entry for `/status` owns of the status, with the present values. */
function ownStatus(object: KubeObject, manager: string): Status {
  const entry = object.metadata.managedFields?.find(
    (candidate) =>
      candidate.manager === manager && candidate.operation === 'Apply' && candidate.subresource === 'status',
  );
  const owned = (entry?.fieldsV1 as FieldSet | undefined)?.['f:status'];
  return owned === undefined ? {} : (ownPart(statusOf(object) as JsonValue, owned) as Status);
}

/** The part of `value` that `owned` names; a leaf names all of it. */
function ownPart(value: JsonValue, owned: FieldSet): JsonValue {
  if (Object.keys(owned).length === 0) return value;
  if (Array.isArray(value)) return ownItems(value as JsonArray, owned);
  if (!isObject(value)) return value;
  const parts = Object.entries(value).flatMap(([name, held]) => {
    const below = owned[`f:${name}`];
    return held === undefined || below === undefined ? [] : [[name, ownPart(held, below)] as const];
  });
  return Object.fromEntries(parts);
}

function ownItems(list: JsonArray, owned: FieldSet): JsonArray {
  const keyed = keyedItems(owned);
  const members = setItems(owned);
  return list.flatMap((item) => {
    const entry = keyed.find(({ keys }) => hasKeys(item, keys));
    if (entry === undefined) return members.includes(item) ? [item] : [];
    return [{ ...(ownPart(item, owned[entry.name] ?? {}) as object), ...entry.keys }];
  });
}
