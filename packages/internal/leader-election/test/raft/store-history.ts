/** Decides whether the calls on a `ReplicatedStore` are linearizable, by a search through their possible orders. */
import { isDeepStrictEqual } from 'node:util';

export type Entries = Readonly<Record<string, string>>;

export type StoreCall =
  | { readonly op: 'get' | 'delete'; readonly key: string }
  | { readonly op: 'set' | 'append' | 'claim'; readonly key: string; readonly value: string }
  | { readonly op: 'list' };

export type RecordedCall = StoreCall & {
  /** Positions in one sequence of all starts and ends. */
  readonly start: number;
  readonly end: number;
  readonly resolved: boolean;
  readonly result: unknown;
};

/**
 * A call that resolved takes effect between its start and its end. A call that rejected takes effect after its start, or never,
 * and never after a later call that resolved and covers its key.
 */
export function isLinearizable(history: readonly RecordedCall[]): boolean {
  const deadEnds = new Set<string>();
  const canFinish = (open: readonly RecordedCall[], entries: Entries): boolean => {
    if (open.every(({ resolved }) => !resolved)) return true;
    const position = JSON.stringify([open.map(({ start }) => start), entries]);
    if (deadEnds.has(position)) return false;
    deadEnds.add(position);
    return open.some((call) => {
      if (open.some((other) => other.resolved && other.end < call.start)) return false;
      const [after, result] = applied(entries, call);
      if (call.resolved && !isDeepStrictEqual(result, call.result)) return false;
      const rest = open.filter((other) => other !== call && !rulesOut(call, other));
      return canFinish(rest, after);
    });
  };
  const writesAndResults = history.filter(({ op, resolved }) => resolved || (op !== 'get' && op !== 'list'));
  return canFinish(writesAndResults, {});
}

/** Whether `rejected` can no longer take effect once `call` has. */
function rulesOut(call: RecordedCall, rejected: RecordedCall): boolean {
  const coversKey = call.op === 'list' || (rejected.op !== 'list' && rejected.key === call.key);
  return call.resolved && coversKey && rejected.end < call.start;
}

/** The sequential specification. */
function applied(entries: Entries, call: StoreCall): readonly [Entries, unknown] {
  if (call.op === 'list') return [entries, Object.entries(entries).toSorted(([a], [b]) => a.localeCompare(b))];
  const { [call.key]: present, ...others } = entries;
  const written = (value: string) => [{ ...others, [call.key]: value }, value] as const;
  switch (call.op) {
    case 'get':
      return [entries, present];
    case 'delete':
      return [others, undefined];
    case 'set':
      return [{ ...others, [call.key]: call.value }, undefined];
    case 'append':
      return written(`${present ?? ''}${call.value}`);
    case 'claim':
      return written(present ?? call.value);
  }
}
