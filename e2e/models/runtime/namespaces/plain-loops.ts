/** What one plain loop for each namespace does with a round, one manifest after another. Pure, and without code of the runtime. */
import type { History, Item, Round } from './history.ts';

/** By `idOf`, the round in which each child was last applied. */
export type Children = ReadonlyMap<string, number>;

export interface Expectation {
  readonly children: Children;
  /** The manifests that are stored, and those that fail, in the order of the list. The others are skipped. */
  readonly applied: readonly Item[];
  readonly failed: readonly Item[];
}

export function idOf({ kind, namespace, name }: Item): string {
  return `${kind}/${namespace ?? ''}/${name}`;
}

export function plainLoops(
  { foreign }: History,
  before: Children,
  { items, prune }: Round,
  round: number,
): Expectation {
  const children = new Map(before);
  const applied: Item[] = [];
  const failed: Item[] = [];
  const fails = ({ kind, namespace = -1, name, flaw }: Item): boolean => {
    if (flaw !== undefined || kind === 'ClusterRole') return flaw !== undefined;
    if (foreign.includes(namespace)) return kind === 'Namespace' || name === 'theirs';
    return kind === 'ConfigMap' && !children.has(idOf({ kind: 'Namespace', namespace, name: '' }));
  };
  for (const item of items) {
    if (failed.some(({ namespace }) => namespace === undefined || namespace === item.namespace)) continue;
    if (fails(item)) failed.push(item);
    else {
      applied.push(item);
      children.set(idOf(item), round);
    }
  }
  if (failed.length === 0 || prune !== 'after') {
    const listed = new Set(items.map(idOf));
    for (const id of before.keys()) if (!listed.has(id) && !id.startsWith('Namespace/')) children.delete(id);
  }
  return { children, applied, failed };
}

/** The manifests that must be stored before `item` is sent. */
export function predecessorsOf(item: Item, { items }: Round, { applied }: Expectation): readonly Item[] {
  const isOrdered = ({ namespace }: Item): boolean =>
    namespace === undefined || item.namespace === undefined || namespace === item.namespace;
  return items.slice(0, items.indexOf(item)).filter((earlier) => applied.includes(earlier) && isOrdered(earlier));
}
