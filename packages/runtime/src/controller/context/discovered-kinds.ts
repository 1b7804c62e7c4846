/** The hits of discovery, shared by the reconciles of one controller. A hit counts only while a watch of its kind works, and until a 404. */
import { kindId, type KindName, type ResourceKind } from '../../object/resource-kind.ts';
import type { TriggerWatches } from '../sources/trigger-watches.ts';

export class DiscoveredKinds {
  readonly #watches: Pick<TriggerWatches, 'isWatching'>;
  /** At most one entry for each kind that the API server has served. */
  readonly #kinds = new Map<string, ResourceKind>();

  constructor(watches: Pick<TriggerWatches, 'isWatching'>) {
    this.#watches = watches;
  }

  /** Without a watch, nothing would show that the CRD has been removed. */
  get(name: KindName): ResourceKind | undefined {
    const kind = this.#kinds.get(kindId(name));
    return kind !== undefined && this.#watches.isWatching(kind) ? kind : undefined;
  }

  add(kind: ResourceKind): void {
    this.#kinds.set(kindId(kind), kind);
  }

  forget(name: KindName): void {
    this.#kinds.delete(kindId(name));
  }
}
