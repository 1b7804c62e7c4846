/**
 * The cache as map functions read it, for queries such as "which backups use this ConfigMap?". No request goes to the
 * API server.
 */
import type { CachedListOptions, Informer } from '../../cache/informer.ts';
import { RuntimeError } from '../../errors.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { parseLabelSelector } from '../../object/label-selector.ts';
import { type SelectorOption, withSelectorInLabels } from '../../object/list-selector.ts';
import { keyTextOf, type ObjectKey } from '../../object/object-key.ts';
import { isSameKind, type ResourceKind } from '../../object/resource-kind.ts';
import type { KindUnion, ObjectOf } from './context.ts';

type WatchScope = { readonly kind: ResourceKind; readonly namespaces?: readonly string[]; readonly labels?: string };

export interface CachedListQuery extends CachedListOptions, SelectorOption {
  /** Only objects for which this index yields `value`. */
  readonly index?: { readonly name: string; readonly value: string };
}

/** The cached objects that an index of `controller` finds, or that of another one when it has none of this name. */
export function listIndexed<T extends KubeObject>(
  informer: Informer<T>,
  { name, value }: NonNullable<CachedListQuery['index']>,
  { namespace, labels = '' }: CachedListOptions,
  controller: string | undefined,
): readonly T[] {
  const matches = parseLabelSelector(labels);
  return informer
    .byIndex(name, value, controller)
    .filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace)
    .filter(({ metadata }) => matches(metadata.labels ?? {}));
}

/**
 * The cached objects of the kinds that a controller reconciles, owns or watches. Secrets and ConfigMaps are there without their `data`,
 * unless they were declared with `metadataOnly: false`.
 */
export class CachedObjects {
  readonly #controller: string;
  readonly #informers: () => readonly Informer<KubeObject>[];
  readonly #watches: readonly WatchScope[];

  /** `informers` are those of the controller, its own kind first. */
  constructor(
    controller: string,
    informers: () => readonly Informer<KubeObject>[],
    watches: readonly WatchScope[] = [],
  ) {
    this.#watches = watches;
    this.#controller = controller;
    this.#informers = informers;
  }

  /** Undefined when the cache does not hold it. @throws RuntimeError `CACHE_NOT_DECLARED` */
  get<T extends KubeObject, U extends KindUnion = never>(
    kind: ResourceKind<T> | U,
    key: ObjectKey,
  ): T | ObjectOf<U> | undefined {
    const found = this.#of<T>(kind).map((informer) => informer.get(kind.namespaced ? key : { name: key.name }));
    return found.find((object) => object !== undefined);
  }

  /** @default of all namespaces @throws RuntimeError `CACHE_NOT_DECLARED`, also for an index that the cache does not have */
  list<T extends KubeObject, U extends KindUnion = never>(
    kind: ResourceKind<T> | U,
    query: CachedListQuery = {},
  ): readonly (T | ObjectOf<U>)[] {
    const { index, namespace, ...selection } = withSelectorInLabels(query, 'cache.list()', kind.kind);
    const options = kind.namespaced && namespace !== undefined ? { ...selection, namespace } : selection;
    const [first = [], ...more] = this.#of<T>(kind).map((informer) =>
      index === undefined ? informer.list(options) : listIndexed(informer, index, options, this.#controller),
    );
    if (more.length === 0) return first;
    return [...Map.groupBy([first, ...more].flat(), keyTextOf).values()].map(([object]) => object as T);
  }

  /** The first informer that holds whole objects; followed by the others where a watch has its own scope. */
  #of<T extends KubeObject>(kind: ResourceKind<T>): readonly Informer<T>[] {
    const candidates = [...new Set(this.#informers())].filter((candidate) => isSameKind(candidate.kind, kind));
    candidates.sort((a, b) => Number(a.metadataOnly) - Number(b.metadataOnly));
    const isSplit = this.#watches.some(
      (one) => isSameKind(one.kind, kind) && (one.namespaces ?? one.labels) !== undefined,
    );
    if (candidates.length > 0) return (isSplit ? candidates : candidates.slice(0, 1)) as unknown as Informer<T>[];
    throw new RuntimeError('CACHE_NOT_DECLARED', `${kind.kind} is not cached; declare it with .owns() or .watches()`);
  }
}
