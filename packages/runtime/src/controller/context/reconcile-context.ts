/**
 * The implementation of `Context`: one reconcile of one object against the shared cache and writer.
 */

import { copyForAuthor } from '../../cache/exposed-objects.ts';
import type { InformerRegistry } from '../../cache/informer-registry.ts';
import type { ApplyRequest, FieldConflict, ObjectWriter, WriteOptions } from '../../write/object-writer.ts';
import type { Clock } from '../../clock.ts';
import type { KubeClient } from '../../client/kube-client.ts';
import { isObjectMissing, isStatusError } from '../../client/status-error.ts';
import { RuntimeError } from '../../errors.ts';
import type { Leadership } from '../../leadership-gate.ts';
import type { Logger } from '../../logger.ts';
import type { ConditionInput } from '../../object/conditions.ts';
import type { KubeObject, OwnerReference, Stored } from '../../object/kube-object.ts';
import { formatKey, keyOf, keyTextOf, type ObjectKey } from '../../object/object-key.ts';
import { controllerRef, refersToKind } from '../../object/owner-ref.ts';
import { kindId, type ResourceKind } from '../../object/resource-kind.ts';
import type { Trigger } from '../../queue/trigger.ts';
import type { ReplicatedState } from '../../replicated-state.ts';
import { Action } from '../loop/action.ts';
import { adoptFields } from '../children/adopted-fields.ts';
import type { Advice } from '../diagnostics/advice.ts';
import { ChildClaim, OrphanedChild, type Takeover } from '../children/child-claim.ts';
import { type ChildReplacement, isImmutable } from '../children/child-replacement.ts';
import { deleteChild, isOwnedKind, type Parent, pruneChildren } from '../children/child-deletion.ts';
import { accessTo, isOwn } from '../children/object-access.ts';
import type { Overwritten, SharedApplies } from '../children/shared-applies.ts';
import type { StatuslessKinds } from '../children/statusless-kinds.ts';
import { AppliedManifests } from './applied-manifests.ts';
import { canReference, hasEarlierManager, isSelfOrOwner, withOwner } from '../children/child-ownership.ts';
import type {
  AnyKind,
  ApplyOptions,
  DeleteOptions,
  Handler,
  HandlerContext,
  ListOptions,
  Manifestable,
  PatchOptions,
  ReadonlyObject,
  ReadOptions,
} from './context.ts';
import type { ControllerMetrics } from '../diagnostics/controller-metrics.ts';
import { type ControllerSpec, declaresUse, isOptionalKind } from '../controller-spec.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import { type OrphanDeletions, orphansChildren } from '../finalizers/orphan-deletion.ts';
import { inventoryAnnotation } from '../children/inventory.ts';
import { InventoryWriter } from '../children/inventory-writer.ts';
import type { KindRegistry } from './kind-registry.ts';
import { ReconcileAdvice } from '../diagnostics/reconcile-advice.ts';
import type { ReconcileFacts } from './reconcile-facts.ts';
import type { ObjectReader } from './object-reader.ts';
import { ObjectExistence } from './object-existence.ts';
import { LiveReads } from './live-reads.ts';
import { capturePatch, patchObject } from './patch-object.ts';
import { withoutStringData } from './string-data.ts';
import { StatusWriter } from '../status/status-writer.ts';
import type { WorkQueue } from '../../queue/work-queue.ts';
import { explainBlocker } from '../children/blocking-child.ts';

/** What all reconciles of one controller share. */
export interface ContextEnvironment {
  readonly spec: ControllerSpec;
  readonly client: KubeClient;
  readonly informers: InformerRegistry;
  readonly reader: ObjectReader;
  readonly writer: ObjectWriter;
  readonly queue: Pick<WorkQueue, 'add'>;
  readonly kinds: KindRegistry;
  readonly replacement: ChildReplacement;
  readonly recorder: EventRecorder;
  readonly metrics: ControllerMetrics;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly replicated: ReplicatedState;
  readonly advice: Advice;
  readonly statusless: StatuslessKinds;
  readonly sharedApplies: SharedApplies;
  /** UIDs of deleted objects for which `onDelete` has completed, and which wait for their children. */
  readonly cleanedUp: Set<string>;
  readonly orphans: OrphanDeletions;
}

interface Target extends Required<Pick<ApplyRequest<KubeObject>, 'kind' | 'desired' | 'isFresh'>> {
  /** The existing object, if a field manager in `.adoptFrom()` has written it. */
  readonly inherited: KubeObject | undefined;
}

type Checks = Pick<ApplyRequest<KubeObject>, 'admit' | 'isOwn' | 'mustRead' | 'supersedes'>;

/** Delay when the time has passed. Not 0: a handler that returns the same time again would hot-loop. */
const pastTimeDelayMs = 1_000;

export class ReconcileContext implements HandlerContext<AnyKind> {
  readonly resource: Stored<ReadonlyObject<AnyKind>>;
  readonly name: string;
  readonly attempt: number;
  readonly triggers: readonly Trigger[];
  readonly signal: AbortSignal;
  readonly leadership: Leadership;
  readonly reconcileId: string;
  readonly #environment: ContextEnvironment;
  readonly #object: KubeObject;
  readonly #write: WriteOptions;
  readonly #active: ReconcileFacts['active'];
  readonly #claim: ChildClaim;
  readonly #advice: ReconcileAdvice;
  readonly #parent: Parent;
  readonly #applied: AppliedManifests = new AppliedManifests();
  /** The error of an apply whose manifest could not be read: prune cannot know which child to keep for it. */
  #unreadable: { readonly error: unknown } | undefined;
  #inventory: InventoryWriter | undefined;
  #liveReads: LiveReads | undefined;
  /** By UID, the result of the last apply or patch. The handler has a copy, which it may edit. */
  readonly #results = new Map<string | undefined, KubeObject>();
  #log: Logger | undefined;
  #status: StatusWriter<KubeObject> | undefined;

  constructor(environment: ContextEnvironment, facts: ReconcileFacts) {
    this.#environment = environment;
    this.#object = facts.object;
    this.resource = copyForAuthor(facts.object) as Stored<ReadonlyObject<AnyKind>>;
    this.name = facts.object.metadata.name ?? '';
    this.attempt = facts.attempt;
    this.triggers = facts.triggers;
    this.#active = facts.active;
    this.signal = facts.active.signal;
    this.leadership = facts.leadership;
    this.reconcileId = facts.reconcileId;
    this.#write = writeOptions(environment.spec, facts);
    const existence = new ObjectExistence(environment, environment.spec.kind, facts);
    this.#parent = { owner: facts.object, existence, write: this.#write };
    this.#advice = new ReconcileAdvice(environment, facts);
    this.#claim = new ChildClaim(environment, this.#parent);
  }

  /** Typed `string` for the common case; the facade's `Context<K>` says `undefined` for cluster-scoped kinds. */
  get namespace(): string {
    return this.#object.metadata.namespace as string;
  }

  get labels(): Readonly<Record<string, string>> {
    return this.#object.metadata.labels ?? {};
  }

  get annotations(): Readonly<Record<string, string>> {
    return this.#object.metadata.annotations ?? {};
  }

  get log(): Logger {
    this.#log ??= this.#environment.logger.child({
      ...(this.#object.metadata.namespace === undefined ? {} : { namespace: this.#object.metadata.namespace }),
      name: this.name,
      reconcileId: this.reconcileId,
    });
    return this.#log;
  }

  get planning(): boolean {
    return this.#environment.spec.planning === true;
  }

  get client(): KubeClient {
    return this.#environment.client;
  }

  get replicated(): ReplicatedState {
    return this.#environment.replicated;
  }

  now(): Date {
    return new Date(this.#environment.clock.wallMs());
  }

  ownerReference(): OwnerReference {
    return controllerRef(this.#object);
  }

  done(): Action {
    return Action.awaitChange();
  }

  requeueAt(time: Date): Action {
    const leftMs = Number(time) - this.#environment.clock.wallMs();
    if (Number.isNaN(leftMs)) {
      throw new RuntimeError('OPTION_INVALID', `ctx.requeueAt(): ${String(time)} is not a time; give a valid Date`);
    }
    if (leftMs < 0) return { type: 'requeue', afterMs: pastTimeDelayMs, exact: true };
    return { type: 'requeue', afterMs: leftMs, exact: true, atMs: Number(time) };
  }

  async apply<T extends KubeObject>(manifest: Manifestable<T>, options: ApplyOptions = {}): Promise<Stored<T>> {
    this.#advice.onWrite();
    const { kind, placed } = this.#read(manifest);
    this.#advice.onApply(kind, this.#applied.add(placed));
    const { fieldManagers = [] } = this.#environment.spec.earlier ?? {};
    const target = {
      kind: kind as ResourceKind,
      desired: fieldManagers.length > 0 ? structuredClone(placed) : placed, // the caller may mutate it while we wait
      isFresh: isBuilder(manifest) && Object.isFrozen(manifest), // our builders are frozen, and return a new object from each call
      inherited: fieldManagers.length > 0 ? await this.#inherited(kind, keyOf(placed)) : undefined,
    };
    const release = options.owned === false ? this.#beforeRelease(placed) : undefined;
    if (release !== undefined) {
      target.desired = structuredClone(target.desired);
      await release;
    }
    const isChild = options.owned !== false && !isSelfOrOwner(target.desired, this.#object);
    const object = await (isChild ? this.#applyChild(target, options) : this.#applyUnowned(target, options));
    const result = this.#copyOfResult(object);
    await this.#environment.statusless.mark(target.kind, result, this.signal);
    return result as Stored<T>;
  }

  async #applyChild(target: Target, options: ApplyOptions): Promise<KubeObject> {
    const { spec, replacement } = this.#environment;
    const { kind, inherited } = target;
    const { onImmutable = 'fail', adoptExisting = spec.adoptExisting ?? true } = options;
    const marked = withOwner(target.desired, this.#object, spec);
    const desired = onImmutable === 'fail' ? marked : replacement.scaled(marked);
    const { namespace } = desired.metadata;
    const inventory = canReference(this.#object, namespace) ? undefined : this.#inventoryWriter();
    const key = keyOf(desired);
    const actor = this.#claim.actor(adoptExisting ? 'any' : 'own');
    let existing: KubeObject | undefined;
    let takeover: Takeover | undefined;
    const admit = async (present: KubeObject | undefined): Promise<void> => {
      if (onImmutable !== 'fail') replacement.assertNotTerminating(present);
      if (present?.metadata.uid !== existing?.metadata.uid) takeover = undefined;
      existing = present;
      takeover = (await this.#claim.admit(kind, present, actor)) ?? takeover;
      await inventory?.add(kind, key);
    };
    const forces = { isOwn: (present: KubeObject): boolean => isOwn(present, actor) };
    let object: KubeObject;
    try {
      if (inherited !== undefined) {
        await admit(inherited);
        await adoptFields(this.#environment, kind, inherited, actor, this.#write);
      }
      object = await this.#send({ ...target, desired }, options, { admit, ...forces, mustRead: !adoptExisting });
    } catch (rejection) {
      if (rejection instanceof OrphanedChild) return this.#applyUnowned(target, options, forces);
      const isInvalid = isStatusError(rejection, 422) && !isImmutable(rejection);
      if (isInvalid && existing !== undefined) this.#advice.onInvalidChild(existing);
      if (onImmutable !== 'fail') {
        return replacement.replace({ kind, desired, present: existing, actor, onImmutable, rejection }, this.#write);
      }
      if (isImmutable(rejection)) this.#advice.onImmutableChild(kind);
      throw rejection;
    }
    if (onImmutable !== 'fail') replacement.created(object);
    if (takeover !== undefined) await this.#reportTakeover(object, takeover);
    this.#advice.onChild(kind);
    const missed = this.#advice.missedSelectors(kind, object);
    if (missed.length > 0) await this.#reportUnwatched(object, missed);
    if (inventory === undefined) return object;
    await inventory.add(kind, key); // also after an apply that was not sent, in case the annotation was removed
    await this.#advice.onChildElsewhere(kind, namespace);
    return object;
  }

  /** An apply to the reconciled object carries its UID, so that it neither recreates the object nor changes a successor. */
  async #applyUnowned(target: Target, options: ApplyOptions, checks: Checks = {}): Promise<KubeObject> {
    const { spec, sharedApplies } = this.#environment;
    const { kind, desired, inherited } = target;
    const { uid = '' } = this.#object.metadata;
    const pinned = this.#isSelf(kind, keyOf(desired))
      ? { ...desired, metadata: { uid, ...desired.metadata } }
      : desired;
    const takesOver = inherited !== undefined && accessTo(inherited, this.#claim.actor()).takeOver !== 'none';
    // The check reads the object where no cache has it. That needs a permission, and spares a no-op apply.
    const mayRead = isOwnedKind(spec, kind) || (target.desired === pinned && declaresUse(spec, kind, 'get'));
    const sent = this.#send({ ...target, desired: pinned }, options, {
      ...checks,
      supersedes: takesOver ? spec.earlier?.fieldManagers : undefined,
      ...(mayRead ? { admit: (present) => this.#claim.admitUnowned(present) } : {}),
    });
    const overwritten = sharedApplies.note(desired, keyOf(this.#object));
    const object = await sent;
    if ('spec' in desired) this.#requeueForSpec(object);
    if (overwritten !== undefined) await this.#reportOverwritten(object, overwritten);
    return object;
  }

  async #reportOverwritten(object: KubeObject, { of, fields }: Overwritten): Promise<void> {
    const { spec, informers, advice } = this.#environment;
    if (informers.locate(spec.kind, of)?.get(of) === undefined) return;
    const other = `${spec.kind.kind} ${formatKey(of)}`;
    const target = { kind: object.kind, object: keyTextOf(object) };
    const remedy = 'set the fields of each object with ctx.patch, or let all of them apply the same manifest';
    this.#active.noteRestored({ ...target, manager: `the reconcile of ${other}` });
    if (advice.begins(`shared ${kindId(object)}`))
      this.log.warn('ctx.apply overwrote the fields that another object applied', { ...target, other, fields, remedy });
    const summary = `${target.kind} ${target.object}: ctx.apply overwrote what ${other} applied; ${remedy}`;
    await this.warning('FieldsOverwritten', `${summary}; overwritten: ${fields.join(', ')}`);
  }

  async #send(
    { kind, desired, isFresh }: Target,
    { onConflict = 'owner' }: ApplyOptions,
    checks: Checks,
  ): Promise<KubeObject> {
    const { spec, writer, informers } = this.#environment;
    const key = keyOf(desired);
    this.#liveReads?.forget(kind, key);
    const { object } = await writer.apply({
      kind,
      desired,
      isFresh,
      fieldManager: spec.fieldManager,
      onConflict,
      onConflicts: (conflicts, action) => this.#reportConflicts(desired, conflicts, action),
      ownerUid: this.#object.metadata.uid ?? '',
      ...checks,
      ...this.#write,
    });
    if (informers.locate(kind, key) === undefined) this.#noteRead(kind, [object]);
    return object;
  }

  async #reportUnwatched(child: KubeObject, selectors: readonly string[]): Promise<void> {
    const problem = `lacks the labels that .owns(${child.kind}) selects, so it is neither watched nor pruned`;
    const remedy = `give it labels that match ${selectors.join(' or ')}`;
    if (this.#environment.advice.begins(`labels ${kindId(child)}`))
      this.log.warn(`a child ${problem}`, { kind: child.kind, object: keyTextOf(child), remedy });
    await this.warning('ChildNotWatched', `${child.kind} ${keyTextOf(child)} ${problem}; ${remedy}`);
  }

  async #reportTakeover(child: KubeObject, takeover: Takeover): Promise<void> {
    const fields = { kind: child.kind, object: keyTextOf(child) };
    if (takeover === 'reclaimed') {
      this.log.info('reclaimed a child that had lost its owner', fields);
      return;
    }
    const remedy = 'to reject this, set .adoptExisting(false)';
    this.log.warn('adopted an existing object; it will be deleted with its new owner', { ...fields, remedy });
    await this.event(
      'Adopted',
      `adopted the existing ${fields.kind} ${fields.object}; it will be deleted with this ${this.#object.kind}`,
    );
  }

  #isSelf(kind: ResourceKind, key: ObjectKey): boolean {
    return refersToKind(kind, this.#object) && formatKey(key) === keyTextOf(this.#object);
  }

  async patch<T extends KubeObject>(object: T, given: object, { subresource }: PatchOptions = {}): Promise<T> {
    this.#advice.onWrite();
    const patch = capturePatch(object, given);
    if ('ownerReferences' in Object(patch['metadata'])) await this.#beforeRelease(object);
    const liveRead = this.#liveReads?.get(object);
    // The handler may have edited its object.
    const originals = [this.#object, liveRead?.object, this.#results.get(object.metadata.uid)];
    const read = originals.find((known) => known && isSameVersion(known, object)) ?? object;
    const write = { ...this.#write, liveRead, ...(subresource && { subresource }) };
    const patched = await patchObject(this.#environment, read, patch, write).catch((error: unknown) => {
      this.#liveReads?.forget(object, object.metadata); // it may have been carried out
      throw error;
    });
    if (liveRead !== undefined && patched !== liveRead.object) this.#liveReads?.replace(patched);
    this.#advice.onPatched(patched, patch, subresource);
    if ('spec' in patch) this.#requeueForSpec(patched);
    return this.#copyOfResult(patched) as T;
  }

  /** The cache keeps parts of a result. */
  #copyOfResult(object: KubeObject): KubeObject {
    this.#results.set(object.metadata.uid, object);
    return copyForAuthor(object);
  }

  /** The watch event of an own write triggers no reconcile, but this one began with the earlier spec. */
  #requeueForSpec(written: KubeObject): void {
    const { uid, generation } = this.#object.metadata;
    if (written.metadata.uid !== uid || written.metadata.generation === generation) return;
    this.#environment.queue.add(keyTextOf(written), { trigger: { reason: 'updated' } });
  }

  async delete(kind: AnyKind, name: string, options: DeleteOptions = {}): Promise<void> {
    this.#advice.onWrite();
    const { namespace, ...rest } = options;
    try {
      await this.#delete(kind, this.#key(kind, name, namespace), rest);
    } catch (error) {
      const isNotServed = isStatusError(error, 404) && !isObjectMissing(error);
      if (!isNotServed || !isOptionalKind(this.#environment.spec, kind)) throw error;
    }
  }

  async #delete(kind: AnyKind, key: ObjectKey, { owned, ...rest }: Omit<DeleteOptions, 'namespace'>): Promise<void> {
    const { writer, informers } = this.#environment;
    this.#liveReads?.forget(kind, key);
    if (owned === true) {
      if (!orphansChildren(this.#object)) await deleteChild(this.#environment, this.#parent, { kind, key }, rest);
      return;
    }
    if (this.#isSelf(kind, key)) {
      this.#active.outliveObject();
      const { uid = '' } = this.#object.metadata; // a successor of the same name stays
      await writer.delete(kind, key, { ...this.#write, uid, ...rest });
      return;
    }
    const cached = informers.locate(kind, key)?.get(key);
    const { outcome, object = cached } = await writer.delete(kind, key, { ...this.#write, ...rest });
    if (owned === undefined && outcome !== 'absent' && object !== undefined) this.#warnUnlessChild(kind, object);
  }

  async prune(...kinds: readonly AnyKind[]): Promise<void> {
    this.#advice.onWrite();
    if (this.#unreadable !== undefined) throw this.#unreadable.error;
    if (orphansChildren(this.#object)) return;
    await pruneChildren(this.#environment, this.#parent, kinds, {
      isApplied: (child) => this.#applied.has(child),
      onPruned: (child) => this.log.info('pruned a child', { kind: child.kind, object: keyTextOf(child) }),
    });
  }

  async get<T extends KubeObject>(
    kind: ResourceKind<T>,
    name: string,
    options: ReadOptions = {},
  ): Promise<Stored<T> | undefined> {
    const key = this.#key(kind, name, options.namespace);
    const { reader } = this.#environment;
    const found = await reader.get(kind as ResourceKind<Stored<T>>, key, { ...options, signal: this.signal });
    if (found !== undefined) this.#noteRead(kind, [found]);
    return found;
  }

  async list<T extends KubeObject>(kind: ResourceKind<T>, options: ListOptions = {}): Promise<readonly Stored<T>[]> {
    if (options.namespace === '' && kind.namespaced) this.#advice.onEmptyNamespace(kind);
    const own = options.allNamespaces === true ? undefined : this.#object.metadata.namespace;
    const namespace = kind.namespaced ? (options.namespace ?? own) : undefined;
    const ownerUid = options.owned === true ? (this.#object.metadata.uid ?? '') : undefined;
    const found = await this.#environment.reader.list(kind as ResourceKind<Stored<T>>, {
      ...options,
      namespace,
      ownerUid,
      signal: this.signal,
    });
    this.#noteRead(kind, found);
    return found;
  }

  #noteRead(kind: ResourceKind, objects: readonly KubeObject[]): void {
    const { spec, clock } = this.#environment;
    if (!isOwnedKind(spec, kind) && !declaresUse(spec, kind, 'patch')) return;
    this.#liveReads ??= new LiveReads(clock);
    for (const object of objects) this.#liveReads.note(object);
  }

  /** `async` creates a new promise: if nobody awaits it, its rejection is unhandled and so is logged. */
  async setStatus(status: object): Promise<void> {
    await this.#statusWriter().setStatus(status);
  }

  async setCondition(...conditions: ConditionInput[]): Promise<void> {
    await this.#statusWriter().setConditions(conditions);
  }

  async removeCondition(...types: string[]): Promise<void> {
    await this.#statusWriter().removeConditions(types, (object, status) =>
      this.patch(object, { status }, { subresource: 'status' }),
    );
  }

  event(reason: string, message: string): Promise<void> {
    return this.#record('Normal', reason, message);
  }

  warning(reason: string, message: string): Promise<void> {
    return this.#record('Warning', reason, message);
  }

  /** The handler has returned. @throws StatusError for a status that stayed incomplete. */
  end(): void {
    this.#status?.assertWritten();
  }

  /** The handler has returned or thrown. Undefined when the object has no inventory to update. */
  settleInventory(): Promise<void> | undefined {
    const hasInventory =
      this.#inventory !== undefined ||
      this.#object.metadata.annotations?.[inventoryAnnotation(this.#environment.spec)] !== undefined;
    return hasInventory && !this.signal.aborted ? this.#inventoryWriter().settle() : undefined;
  }

  /** `settleInventory` replaces a released witness, but not while the object is being deleted. */
  #beforeRelease(child: KubeObject): Promise<void> | undefined {
    const { deletionTimestamp, annotations } = this.#object.metadata;
    const hasInventory = annotations?.[inventoryAnnotation(this.#environment.spec)] !== undefined;
    return deletionTimestamp !== undefined && hasInventory ? this.#inventoryWriter().release(child) : undefined;
  }

  #inventoryWriter(): InventoryWriter {
    this.#inventory ??= new InventoryWriter(this.#environment, this.#parent);
    return this.#inventory;
  }

  #record(type: 'Normal' | 'Warning', reason: string, message: string): Promise<void> {
    const options = { signal: this.signal, fence: this.leadership };
    return this.#environment.recorder.record(this.#object, { type, reason, message }, options);
  }

  #statusWriter(): StatusWriter<KubeObject> {
    this.#advice.onWrite();
    const { spec, writer, clock, informers } = this.#environment;
    this.#status ??= new StatusWriter({
      writer,
      clock,
      kind: spec.kind,
      object: this.#object,
      cached: () => informers.locate(spec.kind, keyOf(this.#object))?.get(keyOf(this.#object)),
      exists: () => this.#exists(),
      fieldManager: spec.fieldManager,
      write: this.#write,
      onTaken: (conflicts) => this.#reportConflicts(this.#object, conflicts, 'taken'),
      explain: (condition) =>
        explainBlocker(this.#environment, { object: this.#object, active: this.#active }, condition),
    });
    return this.#status;
  }

  async #exists(): Promise<boolean> {
    const { spec, client } = this.#environment;
    const live = await client.get(spec.kind, keyOf(this.#object), { signal: this.signal });
    return live !== undefined && live.metadata.uid === this.#object.metadata.uid;
  }

  async #inherited(kind: ResourceKind, key: ObjectKey): Promise<KubeObject | undefined> {
    const { spec, informers, client } = this.#environment;
    const informer = informers.locate(kind, key);
    const present = informer === undefined ? await client.get(kind, key, { signal: this.signal }) : informer.get(key);
    return present !== undefined && hasEarlierManager(present, spec) ? present : undefined;
  }

  #key(kind: ResourceKind, name: string, namespace: string | undefined): ObjectKey {
    if (!kind.namespaced) return { name };
    const chosen = namespace ?? this.#object.metadata.namespace;
    if (chosen !== undefined) return { namespace: chosen, name };
    throw new RuntimeError(
      'OPTION_INVALID',
      `${kind.kind} ${name} needs a namespace: ${this.#environment.spec.kind.kind} is cluster-scoped, so none is implied`,
    );
  }

  #read<T extends KubeObject>(manifest: Manifestable<T>): { readonly kind: ResourceKind<T>; readonly placed: T } {
    try {
      const given = toObject(manifest);
      const object = withoutStringData(given, given, undefined);
      const kind = this.#environment.kinds.resolve(object) as ResourceKind<T>;
      return { kind, placed: this.#placed(object, kind) };
    } catch (error) {
      this.#unreadable = { error };
      throw error;
    }
  }

  /** The plain form of `delete` has deleted `object`. */
  #warnUnlessChild(kind: ResourceKind, object: KubeObject): void {
    const { spec, advice } = this.#environment;
    if (!isOwnedKind(spec, kind) || accessTo(object, this.#claim.actor()).delete) return;
    if (!advice.begins(`deleted other ${kindId(kind)}`)) return;
    this.log.warn('ctx.delete deleted an object that is not a child of the reconciled object', {
      kind: kind.kind,
      object: keyTextOf(object),
      remedy: 'pass { owned: true } to delete only children, or { owned: false } if this is intended',
    });
  }

  #placed<T extends KubeObject>(stated: T, kind: ResourceKind<T>): T {
    const { name, namespace } = stated.metadata;
    if (name === undefined || name === '') {
      throw new RuntimeError('OPTION_INVALID', `metadata.name of ${kind.kind} is missing; apply needs a fixed name`);
    }
    const key = this.#key(kind, name, namespace);
    if (key.namespace === namespace) return stated;
    return { ...stated, metadata: { ...stated.metadata, namespace: key.namespace } };
  }

  #reportConflicts(
    desired: KubeObject,
    conflicts: readonly FieldConflict[],
    action: 'taken' | 'failed' | 'yielded',
  ): void {
    const fields = conflicts.map(({ field, manager }) => `${field} (${manager || 'another manager'})`).join(', ');
    const { namespace, name = '' } = desired.metadata;
    const key = formatKey(namespace === undefined ? { name } : { namespace, name });
    // Also a fight in which our values keep changing, such as the timestamps of conditions.
    if (action === 'taken')
      this.#active.noteRestored({ kind: desired.kind, object: key, manager: conflicts[0]?.manager || 'unknown' });
    const remedy = conflictRemedy(conflicts);
    const more = remedy === undefined ? {} : { remedy };
    // A reconcile that fails because of it logs the error itself.
    const level = action === 'failed' ? 'debug' : 'warn';
    this.log[level]('apply conflicts with other field managers', {
      kind: desired.kind,
      object: key,
      action,
      conflicts,
      ...more,
    });
    const summary = `${desired.kind} ${key}: ${action} ${fields}`;
    void this.warning('ApplyConflict', remedy === undefined ? summary : `${summary}; ${remedy}`);
  }
}

function conflictRemedy(conflicts: readonly FieldConflict[]): string | undefined {
  if (conflicts.some(({ field }) => field === '.spec.replicas')) {
    return "if an autoscaler sets it, leave .replicas() out or apply with { onConflict: 'yield' }";
  }
  const owner = conflicts.find(({ field }) => field.startsWith('.metadata.ownerReferences['))?.manager;
  if (owner === undefined || owner === '') return undefined;
  return `if this operator was called ${owner} before, .adoptFrom({ fieldManagers: ['${owner}'] }) removes what it set and we omit`;
}

/** Calls `handler` for the reconciled object. */
export async function callHandler(
  environment: ContextEnvironment,
  facts: ReconcileFacts,
  handler: Handler<AnyKind>,
): Promise<Action | void> {
  const context = new ReconcileContext(environment, facts);
  let action: Action | void;
  try {
    action = await handler(context);
    context.end();
  } catch (error) {
    await context.settleInventory()?.catch(() => undefined); // the handler's error is the one to report
    throw error;
  }
  await context.settleInventory();
  return action;
}

/** The options every write of a reconcile carries. */
export function writeOptions(
  spec: ControllerSpec,
  { object, active, leadership }: Pick<ReconcileFacts, 'object' | 'active' | 'leadership'>,
): WriteOptions {
  const { name: controller, fieldManager } = spec;
  return {
    controller,
    runOf: keyTextOf(object),
    fieldManager,
    signal: active.signal,
    fence: leadership,
    onUndone: (undone) => active.noteRestored(undone),
  };
}

function isSameVersion({ metadata: a }: KubeObject, { metadata: b }: KubeObject): boolean {
  return a.uid === b.uid && a.resourceVersion === b.resourceVersion;
}

function toObject<T extends KubeObject>(manifest: Manifestable<T>): T {
  return isBuilder(manifest) ? manifest.toJSON() : (manifest as T);
}

function isBuilder<T extends KubeObject>(manifest: Manifestable<T>): manifest is Exclude<Manifestable<T>, T> {
  return 'toJSON' in manifest && typeof manifest.toJSON === 'function';
}
