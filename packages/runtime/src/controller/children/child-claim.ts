/**
 * Whether the reconciled object may write an object as its child. Checked before each write that is sent.
 *
 * | The object before the write                                    | Result                                     |
 * |----------------------------------------------------------------|--------------------------------------------|
 * | does not exist, or is already a child                          | written                                    |
 * | belongs to another owner that exists                           | `OWNER_TAKEN`                              |
 * | names an owner of the same name, or our field manager made it  | reclaimed, as after a restore from backup  |
 * | anything else                                                  | adopted, or `ADOPTION_REJECTED`            |
 */
import type { InformerRegistry } from '../../cache/informer-registry.ts';
import type { KubeClient } from '../../client/kube-client.ts';
import { readListed } from '../../client/live-list.ts';
import { isObjectMissing, isOvertaken, isStatusError } from '../../client/status-error.ts';
import { RuntimeError } from '../../errors.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { formatKey, keyOf, keyTextOf } from '../../object/object-key.ts';
import { controllerRef, isOwnedBy, OWNER_UID_LABEL } from '../../object/owner-ref.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import { applyEntry, type FieldSet } from '../../write/field-set.ts';
import { KEEPER } from '../../write/kept-replicas.ts';
import type { ObjectWriter } from '../../write/object-writer.ts';
import type { ControllerSpec } from '../controller-spec.ts';
import type { Parent } from './child-deletion.ts';
import { canReference, type Holder, holdersOf, isManagedBy, namesOwner } from './child-ownership.ts';

export interface ChildClaimPorts {
  readonly spec: ControllerSpec;
  readonly client: Pick<KubeClient, 'listPage'>;
  readonly writer: Pick<ObjectWriter, 'jsonPatch'>;
  readonly informers: Pick<InformerRegistry, 'all'>;
}

/** How an existing object became a child. */
export type Takeover = 'reclaimed' | 'adopted';

/** `onDelete` applies a former child, which an orphan deletion has released. Owning it again would delete it with the owner. */
export class OrphanedChild extends Error {}

export class ChildClaim {
  readonly #ports: ChildClaimPorts;
  readonly #parent: Parent;

  constructor(ports: ChildClaimPorts, parent: Parent) {
    this.#ports = ports;
    this.#parent = parent;
  }

  /**
   * `present`: the object before the write, undefined when it is to be created.
   * @throws RuntimeError `OWNER_TAKEN`, `ADOPTION_REJECTED`, `OBJECT_DELETED`; `OrphanedChild`.
   */
  async admit(kind: ResourceKind, present: KubeObject | undefined, mayAdopt: boolean): Promise<Takeover | undefined> {
    const { owner, existence } = this.#parent;
    if (present === undefined) {
      await existence.assertExists();
      return undefined;
    }
    const { uid = '', deletionTimestamp } = owner.metadata;
    const holders = holdersOf(present, this.#ports.spec.kind);
    for (const holder of holders) {
      if (holder.uid === uid || !(await this.#exists(holder))) continue;
      throw new RuntimeError(
        'OWNER_TAKEN',
        `${present.kind} ${keyTextOf(present)} belongs to ${holder.name}; ` +
          'give each owner a child of its own, or apply it with { owned: false }',
      );
    }
    if (isOwnedBy(present, uid)) return undefined;
    const isReleased = holders.length === 0 && isManagedBy(present, this.#ports.spec);
    if (isReleased && deletionTimestamp !== undefined) throw new OrphanedChild();
    const isOwn = this.isOwn(present);
    if (!isOwn && !mayAdopt) throw adoptionRejected(present, owner);
    // The cache may not show yet that the owner was deleted with its children orphaned, or that this child belongs to its successor.
    await existence.confirm();
    await this.#replaceRestoredReference(kind, present);
    return isOwn ? 'reclaimed' : 'adopted';
  }

  /** Whether `object` is the owner's own, although it does not carry the owner's UID. */
  isOwn(object: KubeObject): boolean {
    return namesOwner(object, this.#parent.owner) || wasMadeBy(object, this.#ports.spec);
  }

  /** An apply removes only references that its own manager wrote, and an object can have only one controller reference. */
  async #replaceRestoredReference(kind: ResourceKind, present: KubeObject): Promise<void> {
    const { spec, writer } = this.#ports;
    const { owner, write } = this.#parent;
    const { ownerReferences = [], resourceVersion, namespace } = present.metadata;
    const at = ownerReferences.findIndex(({ controller }) => controller === true);
    if (at < 0 || !canReference(owner, namespace) || applyEntry(present, spec) !== undefined) return;
    const operations = [
      { op: 'test', path: '/metadata/resourceVersion', value: resourceVersion },
      { op: 'replace', path: `/metadata/ownerReferences/${at}`, value: controllerRef(owner) },
    ] as const;
    // If the object has changed or is gone, the apply that follows fails its own precondition and admits the object again.
    await writer.jsonPatch(kind, keyOf(present), operations, write).catch((error: unknown) => {
      if (!isOvertaken(error) && !isObjectMissing(error)) throw error;
    });
  }

  /** A holder counts as gone only when the server has no object of its name: one with another UID may have been restored with the child. */
  async #exists({ uid, key }: Holder): Promise<boolean> {
    const { kind } = this.#ports.spec;
    const { owner, write } = this.#parent;
    const informers = this.#ports.informers.all(kind);
    if (key === undefined) return true; // of another kind: its controller or garbage collection decides about the child
    if (key === 'unknown')
      return informers.some((informer) => informer.list().some(({ metadata }) => metadata.uid === uid));
    if (formatKey(key) === formatKey(keyOf(owner))) return false; // the owner had a predecessor of the same name
    if (informers.some((informer) => informer.get(key) !== undefined)) return true;
    try {
      return (await readListed(this.#ports.client, kind, key, write.signal)) !== undefined;
    } catch (error) {
      if (isStatusError(error, 403) || isStatusError(error, 404)) return true;
      throw error;
    }
  }
}

/**
 * Whether `managedFields` proves that this controller created `object` or made it a child. Our entry alone does not: `{ owned: false }`
 * leaves one on a user's object, too. An entry has only the time of its last change, and a restore renews the creation time.
 */
function wasMadeBy(object: KubeObject, spec: ControllerSpec): boolean {
  const own = applyEntry(object, spec);
  if (own === undefined) return isManagedBy(object, spec);
  const marks = (own.fieldsV1 as FieldSet | undefined)?.['f:metadata'];
  if ((marks?.['f:ownerReferences'] ?? marks?.['f:labels']?.[`f:${OWNER_UID_LABEL}`]) !== undefined) return true;
  const { creationTimestamp = '', managedFields = [] } = object.metadata;
  const others = managedFields.filter(
    ({ manager, subresource }) => !subresource && manager !== spec.fieldManager && manager !== KEEPER,
  );
  return others.every(({ time = '' }) => own.time === creationTimestamp && time > creationTimestamp);
}

function adoptionRejected(present: KubeObject, owner: KubeObject): RuntimeError {
  return new RuntimeError(
    'ADOPTION_REJECTED',
    `${present.kind} ${keyTextOf(present)} already exists and is not a child of ${owner.kind} ${keyTextOf(owner)}, and adoption is off; ` +
      'use another name or delete the existing object, or apply it with { adoptExisting: true } to delete it with its new owner, ' +
      'or with { owned: false } to set fields without owning it',
  );
}
