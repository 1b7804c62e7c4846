/**
 * Random histories of correct handlers that write one object or the status several times, catch each error, and meet other people's objects
 * under the names of their children. They also write with `ctx.client`, and their watches may lag. Pure.
 */
import { Dice } from '../programs/history.ts';

export const kindNames = ['ConfigMap', 'Secret', 'NetworkPolicy'] as const;
export const childNames = ['one', 'two'] as const;
/** `ctx.client` creates these: the first with an owner reference, and the second without one. */
const rawNames = ['raw-child', 'scratch'] as const;
export const names = [...childNames, ...rawNames] as const;
export const keys = ['x', 'y'] as const;
export const statusFields = ['value', 'tags', 'entries'] as const;

export type KindName = (typeof kindNames)[number];
export type StatusField = (typeof statusFields)[number];

export interface Target {
  readonly kind: KindName;
  readonly name: string;
}

export interface Apply extends Target {
  readonly member: 'apply';
  /** The keys of its data, or one egress rule for each. */
  readonly keys: readonly string[];
  readonly value: string;
  /** A user's value makes one of its labels invalid. */
  readonly isInvalid: boolean;
  readonly saysKeepFalse: boolean;
}

export interface SetStatus {
  readonly member: 'setStatus';
  /** `null` stands for `undefined`, which JSON cannot show. */
  readonly fields: Partial<Record<StatusField, string | null>>;
  /** The call begins with a spread of `ctx.resource.status`. */
  readonly spreads: boolean;
}

/** A write of `ctx.client`. The handler ignores that the object is missing for a patch, or exists for a create. */
export interface RawWrite extends Target {
  readonly member: 'client';
  readonly verb: 'create' | 'apply' | 'mergePatch' | 'jsonPatch' | 'delete';
}

export type Call =
  | RawWrite
  | Apply
  | SetStatus
  | (Target & { readonly member: 'delete'; readonly byUid: boolean; readonly owned?: boolean })
  | { readonly member: 'prune'; readonly kind: KindName };

/** An object that a user creates, unless its name is taken. */
export interface Stranger extends Target {
  readonly hasOwner: boolean;
}

export interface Round {
  readonly strangers: readonly Stranger[];
  readonly restarts: boolean;
  /** The watches of the children deliver nothing during the calls. */
  readonly lags: boolean;
  /** The calls of one reconcile. */
  readonly calls: readonly Call[];
}

export interface History {
  readonly seed: number;
  /** Without `.owns()`, a correct handler does not prune. */
  readonly ownsKinds: boolean;
  readonly reconciles: readonly Round[];
}

export function generateHistory(seed: number): History {
  const dice = new Dice(seed);
  const ownsKinds = dice.chance(0.75);
  const several = <T>(most: number, make: () => T): T[] => Array.from({ length: dice.below(most + 1) }, make);
  // Most calls of a history name one object, so that they meet.
  const usual = { kind: dice.pick(...kindNames), name: dice.pick(...childNames) };
  const target = (): Target =>
    dice.chance(0.6) ? usual : { kind: dice.pick(...kindNames), name: dice.pick(...childNames) };
  const value = (): string => `v${dice.below(3)}`;
  const apply = (): Call => ({
    member: 'apply',
    ...target(),
    keys: keys.filter(() => dice.chance(0.6)),
    value: value(),
    isInvalid: dice.chance(0.15),
    saysKeepFalse: dice.chance(0.15),
  });
  const setStatus = (): Call => ({
    member: 'setStatus',
    fields: dice.some(0.4, Object.fromEntries(statusFields.map((name) => [name, dice.chance(0.2) ? null : value()]))),
    spreads: dice.chance(0.4),
  });
  const remove = (): Call => ({
    member: 'delete',
    ...target(),
    byUid: dice.chance(0.2),
    ...(dice.chance(0.4) && { owned: true }),
  });
  const call = (): Call => dice.pick(apply, apply, apply, setStatus, setStatus, remove)();
  const prunes = (): Call[] =>
    kindNames.filter(() => ownsKinds && dice.chance(0.4)).map((kind) => ({ member: 'prune', kind }));
  const round = (): Round => ({
    strangers: dice.chance(0.3) ? [{ ...target(), hasOwner: dice.chance(0.4) }] : [],
    restarts: dice.chance(0.2),
    lags: false,
    calls: [call(), ...several(7, call), ...prunes()],
  });
  return { seed, ownsKinds, reconciles: withRawWrites([round(), round(), round(), round()], usual, seed) };
}

/** It has its own dice, so that the other calls of a seed do not depend on it. */
function withRawWrites(rounds: readonly Round[], usual: Target, seed: number): readonly Round[] {
  const dice = new Dice(seed + 1_000_003);
  const raw = { kind: dice.pick(...kindNames), name: dice.pick(...rawNames) };
  const creation = (): Call => ({ member: 'client', verb: dice.pick('apply', 'apply', 'create'), ...raw });
  const change = (): Call => ({
    member: 'client',
    verb: dice.pick('mergePatch', 'jsonPatch', 'delete'),
    ...dice.pick(raw, usual),
  });
  const remove = (): Call => ({
    member: 'delete',
    ...raw,
    byUid: dice.chance(0.2),
    ...dice.pick({}, { owned: true }, { owned: false }, { owned: false }),
  });
  return rounds.map((round) => {
    const calls = [...round.calls];
    for (let left = dice.pick(0, 2, 5); left > 0; left--) {
      const beforePrunes = calls.filter(({ member }) => member !== 'prune').length;
      calls.splice(dice.below(beforePrunes + 1), 0, dice.pick(creation, creation, change, remove, remove)());
    }
    return { ...round, lags: dice.chance(0.6), calls };
  });
}

/** Histories with one reconcile, one call or one stranger less. */
export function smallerHistories(history: History): readonly History[] {
  const { reconciles } = history;
  const smallerRounds = (round: Round): readonly Round[] => [
    ...round.calls.map((_, at) => ({ ...round, calls: round.calls.toSpliced(at, 1) })),
    ...round.strangers.map((_, at) => ({ ...round, strangers: round.strangers.toSpliced(at, 1) })),
  ];
  return [
    ...reconciles.map((_, at) => reconciles.toSpliced(at, 1)),
    ...reconciles.flatMap((round, at) => smallerRounds(round).map((smaller) => reconciles.with(at, smaller))),
  ].map((fewer) => ({ ...history, reconciles: fewer }));
}
