/** Random histories in which a person edits the children of one Team by hand, between changes of its spec. Pure. */
import { Dice } from '../programs/history.ts';
import { type EditName, edits } from './children.ts';

export type Action =
  | { readonly type: 'edit'; readonly edit: EditName }
  | { readonly type: 'spec'; readonly value: string; readonly isFull: boolean }
  | { readonly type: 'crash' }
  /** Until the end of the round, the operator's watches deliver no change of a child. */
  | { readonly type: 'lag' };

export interface History {
  readonly seed: number;
  readonly onConflict: 'owner' | 'take' | 'fail';
  readonly namesPort: boolean;
  readonly isElected: boolean;
  /** The operator settles after each round, and the invariants are checked. */
  readonly rounds: readonly (readonly Action[])[];
}

export function generateHistory(seed: number): History {
  const dice = new Dice(seed);
  const edit = (): Action => ({ type: 'edit', edit: dice.pick(...(Object.keys(edits) as EditName[])) });
  const spec = (): Action => ({ type: 'spec', value: `v${dice.below(3)}`, isFull: dice.chance(0.5) });
  const fault = (): Action => ({ type: dice.pick('crash', 'lag', 'lag') });
  const round = (): Action[] =>
    Array.from({ length: 1 + dice.below(4) }, () => dice.pick(edit, edit, edit, edit, spec, fault)());
  return {
    seed,
    onConflict: dice.pick('owner', 'owner', 'take', 'fail'),
    namesPort: dice.chance(0.7),
    isElected: dice.chance(0.5),
    rounds: [[spec()], round(), round(), round()],
  };
}

/** A history with one edit, which a change of the spec follows. */
export function historyOf(edit: EditName, onConflict: History['onConflict']): History {
  const spec = (value: string): Action => ({ type: 'spec', value, isFull: false });
  const rounds = [[spec('v0')], [{ type: 'edit', edit } as const], [spec('v1')]];
  return { seed: 1, onConflict, namesPort: true, isElected: false, rounds };
}

/** Histories with one action less. The first round creates the Team. */
export function smallerHistories(history: History): readonly History[] {
  const { rounds } = history;
  return rounds.flatMap((actions, at) =>
    at === 0 ? [] : actions.map((_, index) => ({ ...history, rounds: rounds.with(at, actions.toSpliced(index, 1)) })),
  );
}
