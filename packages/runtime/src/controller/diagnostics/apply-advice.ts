/** What the author or the user should learn from a successful apply of a child. It changes nothing, and never fails the apply. */
import type { BoundedMap } from '../../bounded-map.ts';
import type { KubeClient } from '../../client/kube-client.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { parseLabelSelector } from '../../object/label-selector.ts';
import { keyTextOf, objectId } from '../../object/object-key.ts';
import { isKept } from '../../object/owner-ref.ts';
import { isSameKind, kindId, type ResourceKind } from '../../object/resource-kind.ts';
import { isEventOf } from '../../queue/trigger.ts';
import type { AnyKind, HandlerContext } from '../contract/context.ts';
import type { ControllerSpec } from '../contract/controller-spec.ts';
import { inventoryPrefix } from '../ownership/inventory.ts';
import type { ReconcileFacts } from '../reconcile-state/reconcile-facts.ts';
import type { Advice } from './advice.ts';
import { mayDelete } from './delete-permission.ts';

export interface ApplyAdvicePorts {
  readonly spec: ControllerSpec;
  readonly client: Pick<KubeClient, 'create'>;
  readonly advice: Advice;
  /** By child, the `specIdOf` the owner that has pruned it. */
  readonly pruned: BoundedMap<string | undefined>;
}

interface Reconcile extends Pick<ReconcileFacts, 'active' | 'triggers'> {
  readonly owner: KubeObject;
  readonly ctx: Pick<HandlerContext<AnyKind>, 'log' | 'event' | 'warning'>;
}

export interface AppliedChild {
  readonly kind: ResourceKind;
  readonly desired: KubeObject;
  /** As it is stored. */
  readonly object: KubeObject;
  /** How an existing object became a child. */
  readonly takeover: 'reclaimed' | 'adopted' | undefined;
  /** Whether the garbage collector leaves the child to the operator. */
  readonly isOursToDelete: boolean;
}

/** A workload, or a CronJob and its template of a Job. */
interface Templated {
  readonly spec?: { readonly template?: Partial<KubeObject>; readonly jobTemplate?: Templated };
}

export async function adviseOnChild(ports: ApplyAdvicePorts, reconcile: Reconcile, child: AppliedChild): Promise<void> {
  warnIfPruned(ports, reconcile, child);
  warnOfCopiedInventory(ports, child);
  if (child.takeover !== undefined) await reportTakeover(reconcile, child);
  const missed = missedSelectors(ports.spec, child);
  if (missed.length > 0) await reportUnwatched(ports, reconcile, child, missed);
  if (child.isOursToDelete) await warnIfUndeletable(ports, reconcile, child);
}

/** The response to an own write can show a new spec before its watch event has arrived as a trigger. */
export function specIdOf({ metadata }: KubeObject): string {
  return `${metadata.uid}/${metadata.generation}`;
}

/** A pruned child may come back for any reason but its own removal, such as a new spec or the state of a sibling. */
function warnIfPruned(
  { pruned, advice }: ApplyAdvicePorts,
  { owner, triggers }: Reconcile,
  { desired }: AppliedChild,
): void {
  const id = objectId(desired);
  if (pruned.get(id) !== specIdOf(owner)) return;
  pruned.delete(id);
  const hasOnlyRemovals = triggers.every(({ removal }) => removal !== undefined);
  if (!hasOnlyRemovals || !triggers.some((trigger) => isEventOf(trigger, desired))) return;
  const message =
    'ctx.prune deleted a child, and the next reconcile applied it again; apply each wanted child before each prune, also if it exists. To replace a child, use ctx.delete';
  advice.give('K8SOP_PRUNED_CHILD', message, desired, { object: keyTextOf(desired) });
}

/** An inventory changes with the children, and a copy in a pod template changes with it. Stripping the copy would restart pods too. */
function warnOfCopiedInventory({ advice }: ApplyAdvicePorts, { desired }: AppliedChild): void {
  const { spec } = desired as Templated;
  const template = spec?.template ?? spec?.jobTemplate?.spec?.template;
  const copied = Object.keys(template?.metadata?.annotations ?? {}).find((name) => name.startsWith(inventoryPrefix));
  if (copied === undefined) return;
  const message =
    `the pod template of ${desired.kind} ${desired.metadata.name} has the annotation ${copied}, which comes from copying ctx.annotations; ` +
    'its value changes with the children, which restarts pods or reruns a Job. Leave it out with ' +
    `Object.fromEntries(Object.entries(ctx.annotations).filter(([key]) => !key.startsWith('${inventoryPrefix}'))); ` +
    'that changes the template once more';
  advice.give('K8SOP_COPIED_INVENTORY', message, desired);
}

async function reportTakeover({ ctx, owner }: Reconcile, { object, takeover }: AppliedChild): Promise<void> {
  const fields = { kind: object.kind, object: keyTextOf(object) };
  if (takeover === 'reclaimed') {
    ctx.log.info('reclaimed a child that had lost its owner', fields);
    return;
  }
  const remedy = 'to reject this, set .adoptExisting(false)';
  const fate = (itsOwner: string): string =>
    isKept(object) ? `it is kept, so it will outlive ${itsOwner}` : `it will be deleted with ${itsOwner}`;
  ctx.log.warn(`adopted an existing object; ${fate('its new owner')}`, { ...fields, remedy });
  await ctx.event('Adopted', `adopted the existing ${fields.kind} ${fields.object}; ${fate(`this ${owner.kind}`)}`);
}

/** The label selectors of `.owns()` that leave out the child; none if another declaration watches it. */
function missedSelectors({ owns }: ControllerSpec, { kind, object }: AppliedChild): readonly string[] {
  const selectors = owns.filter((owned) => isSameKind(owned.kind, kind)).map(({ labels = '' }) => labels);
  const isWatched = selectors.some(
    (labels) => labels === '' || parseLabelSelector(labels)(object.metadata.labels ?? {}),
  );
  return isWatched ? [] : selectors;
}

async function reportUnwatched(
  { advice }: ApplyAdvicePorts,
  { ctx }: Reconcile,
  { object }: AppliedChild,
  selectors: readonly string[],
): Promise<void> {
  const problem = `lacks the labels that .owns(${object.kind}) selects, so it is neither watched nor pruned`;
  const remedy = `give it labels that match ${selectors.join(' or ')}`;
  if (advice.isFirstTime(`labels ${kindId(object)}`))
    ctx.log.warn(`a child ${problem}`, { kind: object.kind, object: keyTextOf(object), remedy });
  await ctx.warning('ChildNotWatched', `${object.kind} ${keyTextOf(object)} ${problem}; ${remedy}`);
}

async function warnIfUndeletable(
  { advice, client }: ApplyAdvicePorts,
  { active }: Reconcile,
  { kind, object }: AppliedChild,
): Promise<void> {
  if (!advice.isFirstTime(`may delete ${kindId(kind)}`)) return;
  if (await mayDelete(client, kind, object.metadata.namespace, active.signal)) return;
  const remedy = `declare .owns({ kind: ${kind.kind}, deletable: true }) and apply the manifests again`;
  const message = `the operator has no permission to delete children outside their owner's namespace, so a deleted owner would stay Terminating; ${remedy}`;
  advice.give('K8SOP_CANNOT_DELETE_CHILD', message, kind);
}
