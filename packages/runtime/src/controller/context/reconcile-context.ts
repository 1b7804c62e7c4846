/**
 * The implementation of `Context`: one reconcile of one object against the shared cache and writer.
 */

import { copyForAuthor } from '../../cache/exposed-objects.ts';
import type { WriteOptions } from '../../write/object-writer.ts';
import type { KubeClient } from '../../client/kube-client.ts';
import { isObjectMissing, isStatusError } from '../../client/status-error.ts';
import { RuntimeError } from '../../errors.ts';
import type { Leadership } from '../../leadership-gate.ts';
import type { Logger } from '../../logger.ts';
import { assertAwaited } from '../../object/assert-awaited.ts';
import type { ConditionInput } from '../../object/conditions.ts';
import type { KubeObject, OwnerReference, Stored } from '../../object/kube-object.ts';
import { formatKey, keyOf, keyTextOf, type ObjectKey } from '../../object/object-key.ts';
import { controllerRef, refersToKind } from '../../object/owner-ref.ts';
import { kindId, type KindName, type ResourceKind } from '../../object/resource-kind.ts';
import type { Trigger } from '../../queue/trigger.ts';
import type { ReplicatedState } from '../../replicated-state.ts';
import { Action } from '../loop/action.ts';
import { ChildClaim } from '../children/child-claim.ts';
import { deleteChild, isOwnedKind, type Parent, pruneChildren } from '../children/child-deletion.ts';
import { accessTo } from '../children/object-access.ts';
import { AppliedManifests } from './applied-manifests.ts';
import type {
  AnyKind,
  ApplyOptions,
  DeleteOptions,
  GetOptions,
  Handler,
  HandlerContext,
  ListOptions,
  Manifestable,
  PatchOptions,
  ReadonlyObject,
  UntypedObject,
} from './context.ts';
import { type ControllerSpec, declaresGroups, isOptionalKind } from '../controller-spec.ts';
import { orphansChildren } from '../finalizers/orphan-deletion.ts';
import { inventoryAnnotation } from '../children/inventory.ts';
import { InventoryWriter } from '../children/inventory-writer.ts';
import { ReconcileAdvice } from '../diagnostics/reconcile-advice.ts';
import type { ContextEnvironment } from './context-environment.ts';
import type { ReconcileFacts } from './reconcile-facts.ts';
import { ObjectExistence } from './object-existence.ts';
import { ObjectApplier } from './apply-object.ts';
import { capturePatch, patchObject } from './patch-object.ts';
import { withoutStringData } from './string-data.ts';
import { StatusWriter } from '../status/status-writer.ts';
import { explainBlocker } from '../children/blocking-child.ts';
import { assertOwnedGroups, GroupChildren } from '../children/group-children.ts';
import type { LiveEntry } from '../children/live-children.ts';
import { isKindsIn, type KindsIn } from '../kinds-in.ts';
import type { Subscription } from '../sources/trigger-watch.ts';
import { KindResolver } from './kind-resolver.ts';
import { assertKey, captureManifest } from './user-references.ts';
import { assertWatchedNamespace } from './watched-namespace.ts';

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
  readonly #applier: ObjectApplier;
  readonly #advice: ReconcileAdvice;
  readonly #parent: Parent;
  readonly #applied: AppliedManifests = new AppliedManifests();
  /** The error of a manifest or reference that could not be resolved: prune cannot know which child to keep for it. */
  #unreadable: { readonly error: unknown } | undefined;
  #inventory: InventoryWriter | undefined;
  /** By UID, the result of the last apply or patch. The handler has a copy, which it may edit. */
  readonly #results = new Map<string | undefined, KubeObject>();
  /** Undefined unless the controller owns groups. */
  readonly #groupChildren: GroupChildren | undefined;
  /** The applies so far, if they may wait for discovery. Never rejects. */
  #applies: Promise<unknown> | undefined;
  #resolver: KindResolver | undefined;
  #subscriptions: Subscription[] | undefined;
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
    this.#groupChildren =
      environment.spec.ownedGroups && new GroupChildren(environment, this.#parent, this.#inventoryWriter());
    this.#applier = new ObjectApplier(environment, {
      ...this.#parent,
      ctx: this,
      active: facts.active,
      claim: this.#claim,
      advice: this.#advice,
      groupChildren: this.#groupChildren,
      inventory: () => this.#inventoryWriter(),
      beforeRelease: (child) => this.#beforeRelease(child),
    });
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

  async kindOf(reference: KindName): Promise<ResourceKind<UntypedObject>> {
    try {
      return await this.#resolve(reference);
    } catch (error) {
      this.#unreadable = { error };
      throw error;
    }
  }

  #resolve(reference: KindName): Promise<ResourceKind> {
    this.#resolver ??= new KindResolver(this.#environment, this.signal);
    return this.#resolver.resolve(reference);
  }

  apply<T extends KubeObject>(manifest: Manifestable<T>, options: ApplyOptions = {}): Promise<Stored<T>> {
    return declaresGroups(this.#environment.spec)
      ? this.#applyAnyKind(manifest, options)
      : this.#apply(manifest, options);
  }

  /** `async` creates a new promise: if nobody awaits it, its rejection is unhandled and so is logged. */
  async #applyAnyKind<T extends KubeObject>(manifest: Manifestable<T>, options: ApplyOptions): Promise<Stored<T>> {
    const applying = this.#discover(manifest).then(({ kind, captured }) => this.#apply(captured as T, options, kind));
    this.#applies = Promise.allSettled([this.#applies, applying]);
    return await applying;
  }

  async #discover(manifest: unknown): Promise<{ readonly kind: ResourceKind; readonly captured: KubeObject }> {
    try {
      const captured = captureManifest(manifest);
      return { kind: await this.#resolve(captured), captured };
    } catch (error) {
      this.#unreadable = { error };
      throw error;
    }
  }

  async #apply<T extends KubeObject>(
    manifest: Manifestable<T>,
    options: ApplyOptions,
    discovered?: ResourceKind,
  ): Promise<Stored<T>> {
    this.#advice.onWrite();
    const { kind, placed } = this.#read(manifest, discovered);
    this.#advice.onApply(kind, this.#applied.add(placed));
    const isFresh = isBuilder(manifest) && Object.isFrozen(manifest); // our builders are frozen, and return a new object from each call
    const result = this.#copyOfResult(
      await this.#applier.apply({ kind: kind as ResourceKind, desired: placed, isFresh }, options),
    );
    this.#groupChildren?.afterWrite(kind as ResourceKind, result);
    await this.#environment.statusless.mark(kind as ResourceKind, result, this.signal);
    return result as Stored<T>;
  }

  #isSelf(kind: ResourceKind, key: ObjectKey): boolean {
    return refersToKind(kind, this.#object) && formatKey(key) === keyTextOf(this.#object);
  }

  async patch<T extends KubeObject>(object: T, given: object, { subresource }: PatchOptions = {}): Promise<T> {
    this.#advice.onWrite();
    const patch = capturePatch(object, given);
    if ('ownerReferences' in Object(patch['metadata'])) {
      this.#environment.formerChildren.forget(object);
      await this.#beforeRelease(object);
    }
    // The handler may have edited its object.
    const originals = [this.#object, this.#results.get(object.metadata.uid)];
    const read = originals.find((known) => known && isSameVersion(known, object)) ?? object;
    const write = { ...this.#write, ...(subresource && { subresource }) };
    const { spec, kinds } = this.#environment;
    const kind = declaresGroups(spec) ? await this.#resolve(read) : kinds.resolve(read);
    const patched = await patchObject(this.#environment, kind, read, patch, write);
    this.#groupChildren?.afterWrite(kind, patched);
    this.#advice.onPatched(patched, patch, subresource);
    return this.#copyOfResult(patched) as T;
  }

  /** The cache keeps parts of a result. */
  #copyOfResult(object: KubeObject): KubeObject {
    this.#results.set(object.metadata.uid, object);
    return copyForAuthor(object);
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

  async prune(...kinds: readonly (AnyKind | KindsIn)[]): Promise<void> {
    this.#advice.onWrite();
    if (this.#applies !== undefined) await this.#applies;
    if (this.#unreadable !== undefined) throw this.#unreadable.error;
    if (orphansChildren(this.#object)) return;
    await (kinds.some(isKindsIn) ? this.#pruneGroups(kinds) : this.#prune(kinds as readonly AnyKind[]));
  }

  async #pruneGroups(kinds: readonly (AnyKind | KindsIn)[]): Promise<void> {
    const sets = kinds.filter(isKindsIn);
    const named = kinds.filter((kind): kind is AnyKind => !isKindsIn(kind));
    assertOwnedGroups(this.#environment.spec, sets);
    const groupChildren = this.#groupChildren as GroupChildren;
    const { entries, failure } = await groupChildren.list(sets);
    await this.#prune(named, entries);
    await groupChildren.update(entries);
    if (failure !== undefined) throw failure;
  }

  #prune(kinds: readonly AnyKind[], listed?: readonly LiveEntry[]): Promise<void> {
    return pruneChildren(this.#environment, this.#parent, kinds, {
      listed,
      isApplied: (child) => this.#applied.has(child),
      onPruned: (child) => this.log.info('pruned a child', { kind: child.kind, object: keyTextOf(child) }),
    });
  }

  async get<T extends KubeObject>(
    kind: ResourceKind<T>,
    name: string,
    options: GetOptions = {},
  ): Promise<Stored<T> | undefined> {
    const key = this.#key(kind, name, options.namespace);
    if (options.watch === true) await this.#watch(kind, key);
    const { reader } = this.#environment;
    return reader.get(kind as ResourceKind<Stored<T>>, key, { ...options, signal: this.signal });
  }

  async #watch(kind: ResourceKind, key: ObjectKey): Promise<void> {
    await assertWatchedNamespace(this.#environment, kind, key, this.signal);
    const subscription = { kind, reason: 'watched', target: formatKey(key) } as const;
    this.#environment.triggerWatches.subscribe(keyTextOf(this.#object), subscription);
    this.#subscriptions ??= [];
    this.#subscriptions.push(subscription);
  }

  async list<T extends KubeObject>(kind: ResourceKind<T>, options: ListOptions = {}): Promise<readonly Stored<T>[]> {
    if (options.namespace === '' && kind.namespaced) this.#advice.onEmptyNamespace(kind);
    const own = options.allNamespaces === true ? undefined : this.#object.metadata.namespace;
    const namespace = kind.namespaced ? (options.namespace ?? own) : undefined;
    const ownerUid = options.owned === true ? (this.#object.metadata.uid ?? '') : undefined;
    return this.#environment.reader.list(kind as ResourceKind<Stored<T>>, {
      ...options,
      namespace,
      ownerUid,
      signal: this.signal,
    });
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
    if (!hasInventory || this.signal.aborted) return undefined;
    return this.#groupChildren === undefined
      ? this.#inventoryWriter().settle()
      : this.#settleGroups(this.#groupChildren);
  }

  async #settleGroups(groupChildren: GroupChildren): Promise<void> {
    const ofChildren = await groupChildren.settle();
    this.#subscriptions = [...(this.#subscriptions ?? []), ...ofChildren];
  }

  /** The handler has succeeded, so the object needs only the watches of this reconcile. */
  endOtherSubscriptions(): void {
    const { triggerWatches } = this.#environment;
    if (triggerWatches.isEmpty || this.signal.aborted) return;
    triggerWatches.retain(keyTextOf(this.#object), this.#subscriptions ?? []);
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
      onTaken: (conflicts) => this.#applier.reportConflicts(this.#object, conflicts, 'taken'),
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

  #key(kind: ResourceKind, name: string, namespace: string | undefined): ObjectKey {
    if (declaresGroups(this.#environment.spec)) this.#assertKey(kind, name, namespace);
    if (!kind.namespaced) return { name };
    const chosen = namespace ?? this.#object.metadata.namespace;
    if (chosen !== undefined) return { namespace: chosen, name };
    throw new RuntimeError(
      'OPTION_INVALID',
      `${kind.kind} ${name} needs a namespace: ${this.#environment.spec.kind.kind} is cluster-scoped, so none is implied`,
    );
  }

  #assertKey(kind: ResourceKind, name: string, namespace: string | undefined): void {
    try {
      assertKey(kind, name, namespace ?? undefined);
    } catch (error) {
      this.#unreadable = { error };
      throw error;
    }
  }

  #read<T extends KubeObject>(
    manifest: Manifestable<T>,
    discovered: ResourceKind | undefined,
  ): { readonly kind: ResourceKind<T>; readonly placed: T } {
    try {
      assertAwaited(manifest, 'ctx.apply(): the manifest');
      const given = toObject(manifest);
      const object = withoutStringData(given, given, undefined);
      const kind = (discovered ?? this.#environment.kinds.resolve(object)) as ResourceKind<T>;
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
  context.endOtherSubscriptions();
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
    onRecreated: (child) => active.noteRecreated(child),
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
