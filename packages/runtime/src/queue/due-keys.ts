/**
 * The order in which due keys are reconciled: changes before background work (timed requeues, retries, initial lists).
 *
 * Guarantees: a change waits for at most one background key, however many are due; background work gets at least every fifth turn,
 * however many changes arrive. Within each lane the lowest score comes first.
 */
import { MinHeap } from './min-heap.ts';

/** After this many changes in a row, a waiting background key gets a turn. */
const changesInARow = 4;

export class DueKeys<T extends object> {
  readonly #changes: MinHeap<T> = new MinHeap();
  readonly #background: MinHeap<T> = new MinHeap();
  /** Changes that have overtaken the first background key. */
  #overtakenCount = 0;

  get size(): number {
    return this.#changes.size + this.#background.size;
  }

  has(entry: T): boolean {
    return this.#changes.has(entry) || this.#background.has(entry);
  }

  /** Adds the entry, or moves it. */
  push(entry: T, { isChange, score }: { readonly isChange: boolean; readonly score: number }): void {
    (isChange ? this.#background : this.#changes).remove(entry);
    (isChange ? this.#changes : this.#background).push(entry, score);
  }

  pop(): T | undefined {
    const overtakes = this.#changes.size > 0 && this.#background.size > 0 && this.#overtakenCount < changesInARow;
    this.#overtakenCount = overtakes ? this.#overtakenCount + 1 : 0;
    return overtakes ? this.#changes.pop() : (this.#background.pop() ?? this.#changes.pop());
  }

  remove(entry: T): void {
    this.#changes.remove(entry);
    this.#background.remove(entry);
  }

  clear(): void {
    this.#changes.clear();
    this.#background.clear();
  }
}
