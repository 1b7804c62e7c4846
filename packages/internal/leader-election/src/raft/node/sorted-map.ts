/** A map in the order of its keys, with clones in constant time. Neither a snapshot nor a list then visits all keys in one turn. */
import sortedBTree from 'sorted-btree';

/** The subset of `BTree` that the replicated map uses. */
export interface SortedMap {
  readonly size: number;
  get(key: string): Uint8Array | undefined;
  set(key: string, value: Uint8Array): boolean;
  delete(key: string): boolean;
  clone(): SortedMap;
  entries(lowestKey?: string): IterableIterator<[string, Uint8Array]>;
}

/** Node puts the class of this CommonJS package behind `default`; loaders that unwrap it return the class itself. */
const Tree = ('default' in sortedBTree ? sortedBTree.default : sortedBTree) as typeof sortedBTree.default;

/** The order is that of UTF-16 code units, as in the snapshots of earlier releases. */
export function emptySortedMap(): SortedMap {
  return new Tree<string, Uint8Array>(undefined, (a, b) => (a < b ? -1 : Number(a > b)));
}
