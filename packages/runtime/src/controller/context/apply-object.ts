/** `ctx.apply`: decides whether an object is a child, marks and admits it, and reports what the write has taken over. */
import { hash } from 'node:crypto';
import { isRuntimeError, RuntimeError } from '../../errors.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf, keyTextOf, type ObjectKey, objectId } from '../../object/object-key.ts';
import { isKept, refersToKind } from '../../object/owner-ref.ts';
import { isSameKind, kindId, type ResourceKind } from '../../object/resource-kind.ts';
import { derivedManager } from '../../write/field-set.ts';
import type { ApplyOutcome, ApplyRequest, ApplyResult } from '../../write/object-writer.ts';
import { adoptFields } from '../children/adopted-fields.ts';
import { type ChildClaim, OrphanedChild, type Takeover } from '../children/child-claim.ts';
import { isOwnedKind, type Parent } from '../children/child-deletion.ts';
import { asKept, canReference, hasEarlierManager, isSelfOrOwner, withOwner } from '../children/child-ownership.ts';
import { isImmutable } from '../children/child-replacement.ts';
import type { GroupChildren } from '../children/group-children.ts';
import type { InventoryWriter } from '../children/inventory-writer.ts';
import { isKeptAfter } from '../children/keep-rules.ts';
import type { KeptChildren } from '../children/kept-children.ts';
import { accessTo, isOwn } from '../children/object-access.ts';
import { adoptionConflict, notReplaced } from '../children/ownership-errors.ts';
import { type ControllerSpec, declaresUse } from '../controller-spec.ts';
import { reportConflicts } from '../diagnostics/conflict-report.ts';
import type { ReconcileAdvice } from '../diagnostics/reconcile-advice.ts';
import { includesKind } from '../kinds-in.ts';
import type { AnyKind, ApplyOptions, HandlerContext } from './context.ts';
import type { ContextEnvironment } from './context-environment.ts';
import type { ReconcileFacts } from './reconcile-facts.ts';

/** The reconcile that applies. */
export interface Reconcile extends Parent, Pick<ReconcileFacts, 'active'> {
  readonly ctx: Pick<HandlerContext<AnyKind>, 'log' | 'event' | 'warning'>;
  readonly advice: ReconcileAdvice;
}

/** What the reconcile knows and records about its children. */
interface Children {
  readonly claim: ChildClaim;
  readonly inventory: InventoryWriter;
  readonly groups: GroupChildren;
  readonly kept: KeptChildren;
}

export type Target = Required<Pick<ApplyRequest<KubeObject>, 'kind' | 'desired' | 'isFresh'>>;

interface InheritedTarget extends Target {
  /** The existing object, if a field manager in `.adoptFrom()` has written it. */
  readonly inherited: KubeObject | undefined;
}

type Checks = Pick<ApplyRequest<KubeObject>, 'admit' | 'isOwn' | 'mustRead' | 'supersedes'>;

/** The read before an apply has shown an annotation `k8sop.dev/keep` that no cache had. */
class KeptByHand extends Error {}

export class ObjectApplier {
  readonly #environment: ContextEnvironment;
  readonly #reconcile: Reconcile;
  readonly #children: Children;
  readonly #object: KubeObject;

  constructor(environment: ContextEnvironment, reconcile: Reconcile, children: Children) {
    this.#environment = environment;
    this.#reconcile = reconcile;
    this.#children = children;
    this.#object = reconcile.owner;
  }

  async apply(given: Target, options: ApplyOptions): Promise<KubeObject> {
    const adopts = (this.#environment.spec.earlier?.fieldManagers ?? []).length > 0;
    const release = options.owned === false ? this.#children.inventory.beforeRelease(given.desired) : undefined;
    const waits = adopts || release !== undefined;
    const desired = waits ? structuredClone(given.desired) : given.desired; // the caller may mutate it meanwhile
    if (release !== undefined) await release;
    const target = {
      ...given,
      desired,
      inherited: adopts ? await this.#inherited(given.kind, keyOf(desired)) : undefined,
    };
    const isChild = options.owned !== false && !isSelfOrOwner(desired, this.#object);
    if (!isChild && options.owned !== false) this.#assertNoOwnerInGroups(desired);
    if (!isChild) return this.#applyUnowned(target, options);
    const keeps = isKeptAfter(desired, this.#children.kept.stateOf(desired), this.#environment.spec);
    return this.#applyChild(target, options, keeps);
  }

  /** Users write both the manifests and their object's owner references. Together, these would bypass the rules for children. */
  #assertNoOwnerInGroups(desired: KubeObject): void {
    if (refersToKind(desired, this.#object) || !includesKind(this.#environment.spec.ownedGroups, desired)) return;
    throw new RuntimeError(
      'OPTION_INVALID',
      `${desired.kind} ${keyTextOf(desired)} owns this ${this.#object.kind}, so it cannot also be its child; omit it, or apply it with { owned: false }`,
    );
  }

  /** `keeps`: whether the child gets the marks of a kept child. */
  async #applyChild(target: InheritedTarget, options: ApplyOptions, keeps: boolean): Promise<KubeObject> {
    const { spec, replacement, formerChildren } = this.#environment;
    const { claim, kept } = this.#children;
    const { kind, inherited } = target;
    const { onImmutable = 'fail', adoptExisting = spec.adoptExisting ?? true } = options;
    const group = includesKind(spec.ownedGroups, kind) ? this.#children.groups : undefined;
    const owned = keeps ? asKept(target.desired, this.#object) : withOwner(target.desired, this.#object, spec);
    const marked = group?.withPartOf(owned) ?? owned;
    const desired = onImmutable === 'fail' ? marked : replacement.scaled(marked);
    const { namespace } = desired.metadata;
    const isOursToDelete = !keeps && !canReference(this.#object, namespace);
    const inventory = group ?? (isOursToDelete ? this.#children.inventory : undefined);
    const mustRead = !adoptExisting || group !== undefined; // only a read leads to `admit`, which stores the entry
    group?.beforeApply(kind);
    const key = keyOf(desired);
    const actor = { ...claim.actor(adoptExisting ? 'any' : 'own'), keeps: isKept(desired) };
    let existing: KubeObject | undefined;
    let takeover: Takeover | undefined;
    const admit = async (present: KubeObject | undefined): Promise<void> => {
      if (!keeps && isKeptAfter(desired, present, spec)) throw new KeptByHand();
      if (onImmutable !== 'fail') replacement.assertNotTerminating(present);
      if (present?.metadata.uid !== existing?.metadata.uid) takeover = undefined;
      else if (existing !== undefined) formerChildren.note(existing); // the cache is behind
      existing = present;
      const taken = await claim.admit(kind, present, actor);
      takeover = taken ?? takeover;
      if (keeps) await kept.keepContainersOf(kind, desired);
      await inventory?.add(kind, key);
      if (taken !== undefined && present !== undefined) await claim.replaceRestoredReference(kind, present);
    };
    const forces = { isOwn: (present: KubeObject): boolean => isOwn(present, actor) };
    let object: KubeObject;
    try {
      if (inherited !== undefined) {
        await admit(inherited);
        // The takeover removes the earlier manager, which was the proof of ownership.
        if (takeover === 'reclaimed') formerChildren.note(inherited, this.#object.metadata.uid);
        const { finalizers } = desired.metadata;
        await adoptFields(this.#environment, kind, inherited, actor, { ...this.#reconcile.write, finalizers });
      }
      ({ object } = await this.#send({ ...target, desired }, options, { admit, ...forces, mustRead }));
    } catch (rejection) {
      if (rejection instanceof KeptByHand) return this.#applyChild(target, options, true);
      if (rejection instanceof OrphanedChild) return this.#applyUnowned(target, options, forces);
      if (takeover === 'adopted' && existing !== undefined && isRuntimeError(rejection, 'APPLY_CONFLICT'))
        throw adoptionConflict(rejection, {
          kind,
          present: existing,
          owner: this.#object,
          fieldManager: spec.fieldManager,
        });
      if (keeps || (existing !== undefined && isKept(existing))) {
        throw onImmutable !== 'fail' && existing !== undefined ? notReplaced(rejection) : rejection;
      }
      if (onImmutable !== 'fail') {
        const change = { kind, desired, present: existing, actor, onImmutable, rejection };
        return replacement.replace(change, this.#reconcile.write);
      }
      if (isImmutable(rejection)) this.#reconcile.advice.onImmutableChild(kind);
      throw rejection;
    }
    object = await kept.afterApply({ kind, seen: object }, keeps);
    if (onImmutable !== 'fail') replacement.created(object);
    if (!isWatchedWhole(spec, kind)) formerChildren.note(object);
    await this.#reportChild(kind, object, takeover);
    if (inventory === undefined) return object;
    await inventory.add(kind, key); // also after an apply that was not sent, in case the annotation was removed
    if (isOursToDelete) await this.#reconcile.advice.onChildElsewhere(kind, namespace);
    return object;
  }

  async #reportChild(kind: ResourceKind, child: KubeObject, takeover: Takeover | undefined): Promise<void> {
    const { advice } = this.#reconcile;
    if (takeover !== undefined) await this.#reportTakeover(child, takeover);
    advice.onChild(kind);
    const missed = advice.missedSelectors(kind, child);
    if (missed.length > 0) await this.#reportUnwatched(child, missed);
  }

  /** An apply to the reconciled object carries its UID, so that it neither recreates the object nor changes a successor. */
  async #applyUnowned(target: InheritedTarget, options: ApplyOptions, checks: Checks = {}): Promise<KubeObject> {
    const { spec } = this.#environment;
    const { kind, desired, inherited } = target;
    const { uid = '' } = this.#object.metadata;
    const isSelf = refersToKind(kind, this.#object) && keyTextOf(desired) === keyTextOf(this.#object);
    const pinned = isSelf ? { ...desired, metadata: { uid, ...desired.metadata } } : desired;
    const takesOver = inherited !== undefined && accessTo(inherited, this.#children.claim.actor()).takeOver !== 'none';
    // The check reads the object where no cache has it. That needs a permission, and spares a no-op apply.
    const isOwned = isOwnedKind(spec, kind) || includesKind(spec.ownedGroups, kind);
    const mayRead = isOwned || (!isSelf && declaresUse(spec, kind, 'get'));
    const { object, outcome, undoneBy } = await this.#send({ ...target, desired: pinned }, options, {
      ...checks,
      supersedes: takesOver ? spec.earlier?.fieldManagers : undefined,
      ...(mayRead ? { admit: (present) => this.#children.claim.admitUnowned(present) } : {}),
    });
    this.#environment.formerChildren.forget(object);
    if (!isSelf && undoneBy === undefined) this.#noteShared(desired, outcome);
    return object;
  }

  /** Reconciled objects that apply different manifests to one object undo each other, and a watch of it would make that a hot loop. */
  #noteShared(desired: KubeObject, outcome: ApplyOutcome): void {
    const { spec, sharedApplies } = this.#environment;
    const id = `${keyTextOf(this.#object)}|${objectId(desired)}`;
    const digest = outcome === 'updated' ? hash('sha256', JSON.stringify(desired), 'base64') : '';
    if (digest !== '' && sharedApplies.get(id) === digest) {
      const manager = `${spec.fieldManager}, for another ${spec.kind.kind}`;
      this.#reconcile.active.noteRestored({ kind: desired.kind, object: keyTextOf(desired), manager });
    }
    sharedApplies.set(id, digest);
  }

  #send(
    { kind, desired, isFresh }: Target,
    { onConflict = 'owner' }: ApplyOptions,
    checks: Checks,
  ): Promise<ApplyResult<KubeObject>> {
    const { spec, writer } = this.#environment;
    // Until 0.3.0, the keys of `stringData` were recorded under that name, so what we wrote to `data` later has our other managers.
    const own = kind.kind === 'Secret' ? [spec.fieldManager, derivedManager(spec.fieldManager, 'patch')] : [];
    return writer.apply({
      kind,
      desired,
      isFresh,
      fieldManager: spec.fieldManager,
      onConflict,
      onConflicts: (conflicts, action) => reportConflicts(this.#reconcile, desired, conflicts, action),
      ownerUid: this.#object.metadata.uid ?? '',
      ...checks,
      supersedes: [...own, ...(checks.supersedes ?? [])],
      ...this.#reconcile.write,
    });
  }

  async #reportUnwatched(child: KubeObject, selectors: readonly string[]): Promise<void> {
    const problem = `lacks the labels that .owns(${child.kind}) selects, so it is neither watched nor pruned`;
    const remedy = `give it labels that match ${selectors.join(' or ')}`;
    if (this.#environment.advice.begins(`labels ${kindId(child)}`))
      this.#reconcile.ctx.log.warn(`a child ${problem}`, { kind: child.kind, object: keyTextOf(child), remedy });
    await this.#reconcile.ctx.warning('ChildNotWatched', `${child.kind} ${keyTextOf(child)} ${problem}; ${remedy}`);
  }

  async #reportTakeover(child: KubeObject, takeover: Takeover): Promise<void> {
    const fields = { kind: child.kind, object: keyTextOf(child) };
    if (takeover === 'reclaimed') {
      this.#reconcile.ctx.log.info('reclaimed a child that had lost its owner', fields);
      return;
    }
    const remedy = 'to reject this, set .adoptExisting(false)';
    this.#reconcile.ctx.log.warn('adopted an existing object; it will be deleted with its new owner', {
      ...fields,
      remedy,
    });
    await this.#reconcile.ctx.event(
      'Adopted',
      `adopted the existing ${fields.kind} ${fields.object}; it will be deleted with this ${this.#object.kind}`,
    );
  }

  async #inherited(kind: ResourceKind, key: ObjectKey): Promise<KubeObject | undefined> {
    const { spec, informers, client } = this.#environment;
    const informer = informers.locate(kind, key);
    const present =
      informer === undefined
        ? await client.get(kind, key, { signal: this.#reconcile.write.signal })
        : informer.get(key);
    return present !== undefined && hasEarlierManager(present, spec) ? present : undefined;
  }
}

/** Whether a watch would show a child of this kind that loses its labels. */
function isWatchedWhole({ owns }: ControllerSpec, kind: ResourceKind): boolean {
  return owns.some((owned) => owned.labels === undefined && isSameKind(owned.kind, kind));
}
