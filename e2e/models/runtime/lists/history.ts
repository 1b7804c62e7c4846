/** Random histories in which Teams watch lists, while objects and namespaces are relabelled and watches are lost. Pure. */
import { Dice } from '../programs/history.ts';

/** Namespaces are numbered. The Teams live in the first, and the operator does not have the last. */
export const namespaceCount = 8;

/** Selects by the label `color`. */
export type ColorSelector = 'any' | 'red' | 'blue' | 'notRed' | 'either';
export type Color = 'red' | 'blue' | 'none';

export interface Query {
  readonly selector: ColorSelector;
  /** Its own namespace, another one, or a `namespaceSelector`. */
  readonly scope: 'own' | number | ColorSelector;
  readonly isLive: boolean;
}

export type Action =
  | { readonly type: 'query'; readonly team: number; readonly query: Query }
  | { readonly type: 'put'; readonly namespace: number; readonly object: number; readonly color: Color }
  | { readonly type: 'delete'; readonly namespace: number; readonly object: number }
  | { readonly type: 'relabel'; readonly namespace: number; readonly color: Color }
  /** Under `.namespaceSelector()`, the namespace leaves or joins the operator. */
  | { readonly type: 'shard'; readonly namespace: number; readonly isOurs: boolean }
  /** Until the end of the round, the watches of this kind deliver nothing. With `expire`, they then end with a 410. */
  | { readonly type: 'lag' | 'expire'; readonly kind: 'objects' | 'namespaces' }
  /** `touch` reconciles each Team. `settle` lets the operator work. */
  | { readonly type: 'touch' | 'settle' | 'crash' | 'failover' };

export interface History {
  readonly seed: number;
  readonly listed: 'ConfigMap' | 'Widget';
  readonly cachesObjects: boolean;
  readonly cachesNamespaces: boolean;
  readonly limit: 'namespaces' | 'namespaceSelector';
  /** The operator settles after each round, and the invariants are checked. */
  readonly listRounds: readonly (readonly Action[])[];
}

export function generateHistory(seed: number): History {
  const dice = new Dice(seed);
  const color = (): Color => dice.pick('red', 'red', 'blue', 'none');
  const selector = (): ColorSelector => dice.pick('any', 'red', 'blue', 'notRed', 'either');
  const namespace = (): number => dice.pick(0, 1, 1, 2, namespaceCount - 1);
  const limit = dice.pick('namespaces', 'namespaceSelector');
  const query = (team: number): Action => {
    const scope = dice.pick<Query['scope']>(
      'own',
      limit === 'namespaces' ? 1 : 'own',
      selector(),
      selector(),
      selector(),
    );
    return { type: 'query', team, query: { selector: selector(), scope, isLive: dice.chance(0.2) } };
  };
  const place = () => ({ namespace: namespace(), object: dice.below(2) });
  const put = (): Action => ({ type: 'put', ...place(), color: color() });
  const remove = (): Action => ({ type: 'delete', ...place() });
  const relabel = (): Action => ({ type: 'relabel', namespace: namespace(), color: color() });
  const shard = (): Action => ({ type: 'shard', namespace: dice.pick(1, 2), isOurs: dice.chance(0.5) });
  const fault = (): Action =>
    dice.pick<Action>(
      { type: dice.pick('lag', 'expire'), kind: dice.pick('objects', 'namespaces') },
      { type: dice.pick('crash', 'failover', 'settle') },
    );
  const requery = (): Action => query(dice.below(3));
  const read: Action[] = [{ type: 'touch' }, { type: 'settle' }];
  /** A state that only a live read sees. */
  const unseen = (): Action[] => {
    const at = place();
    const relabelTo = (): Action => ({ type: 'relabel', namespace: at.namespace, color: color() });
    return dice.pick<Action[]>(
      [{ type: 'expire', kind: 'objects' }, { type: 'put', ...at, color: color() }, ...read, { type: 'delete', ...at }],
      [{ type: 'expire', kind: 'namespaces' }, relabelTo(), ...read, relabelTo()],
    );
  };
  const changes = (): Action[] =>
    Array.from({ length: 1 + dice.below(6) }, () =>
      dice.pick(put, put, put, remove, relabel, relabel, shard, requery, fault, fault)(),
    );
  return {
    seed,
    listed: dice.pick('ConfigMap', 'Widget'),
    cachesObjects: dice.chance(0.4),
    cachesNamespaces: dice.chance(0.3),
    limit,
    listRounds: [
      [put(), put(), query(0), query(1), query(2), put(), relabel()],
      ...Array.from({ length: 5 }, () => dice.pick(changes, changes, unseen)()),
    ],
  };
}

/** Histories with one action less. */
export function smallerHistories(history: History): readonly History[] {
  const { listRounds } = history;
  return listRounds.flatMap((actions, at) =>
    actions.map((_, index) => ({ ...history, listRounds: listRounds.with(at, actions.toSpliced(index, 1)) })),
  );
}
