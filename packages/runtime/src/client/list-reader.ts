/** Parses the body of one list response while it arrives. */
import type { KubeObject } from '../object/kube-object.ts';
import type { ResourceKind } from '../object/resource-kind.ts';
import { complete, listPageOf, parseJson } from './response-body.ts';
import type { ListPage } from './kube-client.ts';
import { ListSplitter } from './list-splitter.ts';

export class ListReader<T extends KubeObject> {
  /** Whether `onItems` was called. */
  hasDelivered = false;
  readonly #kind: ResourceKind<T>;
  readonly #onItems: ((items: readonly T[]) => void) | undefined;
  readonly #splitter = new ListSplitter();
  readonly #batches: (readonly T[])[] = [];
  #error: Error | undefined;

  /** Items that `onItems` receives are left out of the page. */
  constructor(kind: ResourceKind<T>, onItems?: (items: readonly T[]) => void) {
    this.#kind = kind;
    this.#onItems = onItems;
  }

  push(chunk: Buffer): void {
    if (this.#error !== undefined) return;
    try {
      const json = this.#splitter.push(chunk);
      if (json === undefined) return;
      const items = parseJson<T[]>(json).map((item) => complete(this.#kind, item));
      this.hasDelivered = this.#onItems !== undefined;
      if (this.#onItems === undefined) this.#batches.push(items);
      else this.#onItems(items);
    } catch (error) {
      this.#error = error as Error;
    }
  }

  /** @throws RuntimeError `API_UNREACHABLE` when the body was not a list. */
  end(): ListPage<T> {
    if (this.#error !== undefined) throw this.#error;
    const page = listPageOf(this.#kind, parseJson(this.#splitter.end()));
    return this.#batches.length === 0 ? page : { ...page, items: [...this.#batches, page.items].flat() as T[] };
  }
}
