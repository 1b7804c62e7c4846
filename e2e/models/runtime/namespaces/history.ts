/** Random histories in which one Team passes lists to `ctx.applyAll`, while manifests fail and the call is interrupted. Pure. */
import { Dice } from '../programs/history.ts';

/** Why an apply fails. `waits` is a `RequeueError`. */
export type Flaw = 'invalid' | 'denied' | 'waits';

export interface Item {
  readonly kind: 'Namespace' | 'ConfigMap' | 'ClusterRole';
  /** Namespaces are numbered. A Namespace has its own number here, and a ClusterRole has none. */
  readonly namespace?: number;
  readonly name: string;
  readonly flaw?: Flaw;
}

export interface Round {
  readonly items: readonly Item[];
  /** `after`: the handler calls `ctx.prune`. `despite`: it passes `pruneDespiteFailures`. `caught`: it calls `ctx.prune` after any error. */
  readonly prune: 'after' | 'despite' | 'caught';
  /** It happens before that write of a child, counted from 0. */
  readonly fault?: { readonly type: 'crash' | 'failover' | 'timeout'; readonly write: number };
}

export interface History {
  readonly seed: number;
  /** These namespaces exist already, and each has someone else's ConfigMap `theirs`. The others exist once the Team has applied them. */
  readonly foreign: readonly number[];
  /** The operator settles after each round, and the invariants are checked. */
  readonly applyRounds: readonly Round[];
}

export function generateHistory(seed: number): History {
  const dice = new Dice(seed);
  const namespaces = Array.from({ length: dice.pick(2, 4, 4, 20) }, (_, index) => index);
  const foreign = namespaces.filter(() => dice.chance(0.4));
  const itemsIn = (namespace: number): Item[] => {
    const own: Item[] = dice.chance(foreign.includes(namespace) ? 0.15 : 0.8)
      ? [{ kind: 'Namespace', namespace, name: '' }]
      : [];
    const names = ['a', 'theirs', 'b'].filter((name) => dice.chance(name === 'theirs' ? 0.15 : 0.7));
    return [...own, ...names.map((name): Item => ({ kind: 'ConfigMap', namespace, name }))];
  };
  const round = (): Round => {
    const flawShare = dice.pick(0, 0.1, 0.25);
    const flaws = dice.pick<readonly Flaw[]>(['invalid'], ['waits'], ['invalid', 'denied', 'waits']);
    const roles = ['x', 'y'].filter(() => dice.chance(0.4)).map((name): Item[] => [{ kind: 'ClusterRole', name }]);
    const items = interleaved(dice, [...namespaces.map(itemsIn), ...roles]).map((item) =>
      dice.chance(flawShare) ? { ...item, flaw: dice.pick(...flaws) } : item,
    );
    const fault = { type: dice.pick('crash', 'failover', 'timeout'), write: dice.below(items.length) };
    return { items, prune: dice.pick('after', 'despite', 'despite', 'caught'), ...(dice.chance(0.6) && { fault }) };
  };
  return { seed, foreign, applyRounds: Array.from({ length: 3 }, round) };
}

/** Each list keeps its order. */
function interleaved(dice: Dice, lists: Item[][]): Item[] {
  const items: Item[] = [];
  for (let left = lists; (left = left.filter((list) => list.length > 0)).length > 0; )
    items.push(dice.pick(...left).shift() as Item);
  return items;
}

/** Histories with one round, one fault or one manifest less. */
export function smallerHistories(history: History): readonly History[] {
  const { applyRounds } = history;
  return applyRounds.flatMap(({ fault, ...round }, at) =>
    [
      applyRounds.toSpliced(at, 1),
      ...(fault === undefined ? [] : [applyRounds.with(at, round)]),
      ...round.items.map((_, index) =>
        applyRounds.with(at, { ...round, ...(fault && { fault }), items: round.items.toSpliced(index, 1) }),
      ),
    ].map((rounds) => ({ ...history, applyRounds: rounds })),
  );
}
