/** The histories of an operator that applies and prunes bundles of manifests. Pure. */
import { Dice } from '../programs/history.ts';

/** A Zone is cluster-scoped. The CRD of Gadgets comes and goes. */
export const childKinds = ['ConfigMap', 'Role', 'Gadget', 'Zone'] as const;
export const owners = ['a', 'b'] as const;
export type Owner = (typeof owners)[number];

export interface Child {
  readonly kind: (typeof childKinds)[number];
  /** `home` is the namespace of the owners. */
  readonly place: 'home' | 'away';
  readonly number: number;
  readonly value: string;
}

export type Change =
  | { readonly type: 'edit'; readonly owner: Owner; readonly children: readonly Child[] }
  | { readonly type: 'delete'; readonly owner: Owner }
  /** `copy` creates a foreign object with the labels and annotations of the child. */
  | { readonly type: 'deleteChild' | 'editChild' | 'copy'; readonly owner: Owner; readonly child: Child }
  | { readonly type: 'installCrd' | 'removeCrd' | 'endTerm' };

export type Fault =
  | { readonly type: 'crashBefore' | 'crashAfter' | 'rejectWrite'; readonly write: number }
  | { readonly type: 'failRead'; readonly verb: 'discover' | 'list' | 'get' }
  | { readonly type: 'down' };

export interface Step {
  readonly change: Change;
  /** Lasts for this step. */
  readonly fault: Fault | undefined;
  /** Whether an operator that has crashed misses the next step, too. */
  readonly staysDown: boolean;
}

export interface History {
  readonly seed: number;
  /** How the handler applies: one by one, all concurrently, or one by one while it postpones errors until it has pruned. */
  readonly applies: 'inOrder' | 'concurrently' | 'despiteErrors';
  readonly steps: readonly Step[];
}

export function generateHistory(seed: number): History {
  const dice = new Dice(seed);
  const specs = new Map<Owner, readonly Child[]>();
  const steps: Step[] = dice.chance(0.7)
    ? [{ change: { type: 'installCrd' }, fault: undefined, staysDown: false }]
    : [];
  for (let left = 4 + dice.below(4); left > 0; left--) {
    const change = drawChange(dice, specs);
    if (change.type === 'edit') specs.set(change.owner, change.children);
    if (change.type === 'delete') specs.delete(change.owner);
    steps.push({ change, fault: dice.chance(0.5) ? drawFault(dice) : undefined, staysDown: dice.chance(0.5) });
  }
  return { seed, applies: dice.pick('inOrder', 'concurrently', 'despiteErrors'), steps };
}

function drawChange(dice: Dice, specs: ReadonlyMap<Owner, readonly Child[]>): Change {
  const owner = dice.pick('a', 'a', 'a', 'b');
  const present = specs.get(owner) ?? [];
  if (present.length === 0 || dice.chance(0.35)) {
    const kept = present.filter(() => dice.chance(0.5));
    const added = Array.from({ length: dice.below(4) }, () => drawChild(dice));
    const distinct = new Map([...kept, ...added].map((child) => [`${child.kind} ${child.number}`, child]));
    return { type: 'edit', owner, children: [...distinct.values()] };
  }
  if (dice.chance(0.2)) return { type: 'delete', owner };
  if (dice.chance(0.35)) return { type: dice.pick('installCrd', 'removeCrd', 'removeCrd', 'endTerm') };
  return { type: dice.pick('deleteChild', 'editChild', 'copy', 'copy'), owner, child: dice.pick(...present) };
}

function drawChild(dice: Dice): Child {
  return {
    kind: dice.pick(...childKinds),
    place: dice.pick('home', 'away'),
    number: dice.below(2),
    value: dice.pick('x', 'y'),
  };
}

function drawFault(dice: Dice): Fault {
  if (dice.chance(0.15)) return { type: 'down' };
  if (dice.chance(0.35)) return { type: 'failRead', verb: dice.pick('discover', 'discover', 'list', 'get') };
  return { type: dice.pick('crashBefore', 'crashAfter', 'rejectWrite'), write: dice.below(dice.pick(3, 9)) };
}

export function smallerHistories(history: History): readonly History[] {
  return history.steps.map((_, at) => ({ ...history, steps: history.steps.toSpliced(at, 1) })).toReversed();
}
