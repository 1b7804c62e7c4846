/** The functions that authors pass to `.validate()` and `.defaults()`, and the request that they get. */
import type {
  AnyKind,
  CachedListQuery,
  KindUnion,
  KubeObject,
  ObjectKey,
  ObjectOf,
  ReadonlyObject,
  ResourceKind,
} from '@k8sop/runtime';
import type { ReviewRequest } from './admission-review.ts';

/** A request to create an object or to change its spec. Both objects are in the operator's version, whichever version was written. */
export interface AdmissionRequest<K extends AnyKind> {
  /** The object as it would be stored. A new object may have no `uid` and, with `generateName`, no `name`. */
  readonly object: ReadonlyObject<K>;
  /** The object before the change, with the same defaults; undefined on create, and if the stored object cannot be converted. */
  readonly previous: ReadonlyObject<K> | undefined;
  /** The user who sent the request. */
  readonly user: { readonly username: string; readonly groups: readonly string[] };
  readonly cache: AdmissionCache;
  /** Aborts when the request times out, by default after 8 seconds. */
  readonly signal: AbortSignal;
}

/**
 * The cached objects of the kinds that the operator reconciles, owns or watches. A read waits until that kind has synced. It throws for
 * another kind, and for a namespace in which the operator does not watch the kind. Secrets and ConfigMaps lack their `data`, unless they were
 * declared with `metadataOnly: false`.
 *
 * Do not edit these objects: all controllers of the process share them.
 *
 * @remarks
 * A kind with `optional: true` is empty while the cluster does not serve it in your API version, and for some seconds after its installation.
 * If a rule must not admit requests without that kind, omit `optional`.
 *
 * In a `Manager`, a handler whose operator watches the kind sees only the objects of that operator. Otherwise it may read the cache of
 * another controller, unless a selector limits that cache.
 */
export interface AdmissionCache {
  /** Undefined if the cache does not hold the object. @throws RuntimeError `CACHE_NOT_DECLARED` */
  get<T extends KubeObject, U extends KindUnion = never>(
    kind: ResourceKind<T> | U,
    key: ObjectKey,
  ): Promise<T | ObjectOf<U> | undefined>;
  /** Lists all watched namespaces unless the query names one. @throws RuntimeError `CACHE_NOT_DECLARED` */
  list<T extends KubeObject, U extends KindUnion = never>(
    kind: ResourceKind<T> | U,
    query?: CachedListQuery,
  ): Promise<readonly (T | ObjectOf<U>)[]>;
}

/** What a handler can use while it decides one request. */
export interface HandlerPorts {
  readonly cache: AdmissionCache;
  readonly signalOf: () => AbortSignal;
}

export function requestOf(
  object: KubeObject,
  previous: KubeObject | undefined,
  { userInfo }: ReviewRequest,
  { cache, signalOf }: HandlerPorts,
): AdmissionRequest<ResourceKind> {
  return {
    object,
    previous,
    user: { username: userInfo?.username ?? '', groups: userInfo?.groups ?? [] },
    cache,
    get signal() {
      return signalOf();
    },
  };
}

/** An error, which rejects the request, or a warning, which kubectl prints. */
export type Finding = { readonly field: string; readonly message: string } | { readonly warning: string };

/** A finding, or an error about the request as a whole, such as a deletion. */
export type RequestFinding = Finding | { readonly field?: undefined; readonly message: string };

/** In a list, `false` is not a finding. A bare `false` would read as a denial, so it does not compile. */
export type Findings<F = Finding> = F | undefined | readonly (F | undefined | false)[];

/** Returns nothing to accept the object. Must have no side effects: dry runs call it, too. */
export type Validator<K extends AnyKind> = (
  request: AdmissionRequest<K>,
) => Findings<RequestFinding> | Promise<Findings<RequestFinding>>;

type DeepPartial<T> = T extends readonly unknown[]
  ? T
  : T extends object
    ? { readonly [P in keyof T]?: DeepPartial<T[P]> | undefined }
    : T;

/**
 * Values for fields that the object lacks. A field that is set keeps its value, and a list its items. To fill in the items, repeat them:
 * `ports.map((port) => ({ protocol: 'TCP', ...port }))`.
 */
export interface Defaults<K extends AnyKind> {
  readonly metadata?: Pick<KubeObject['metadata'], 'labels' | 'annotations'>;
  readonly spec?: ObjectOf<K> extends { readonly spec?: infer Spec } ? DeepPartial<Spec> : never;
}

/** Runs before schema validation, so required fields may be missing. Must have no side effects: dry runs call it, too. */
export type Defaulter<K extends AnyKind> = (
  request: AdmissionRequest<K>,
) => Defaults<K> | undefined | Promise<Defaults<K> | undefined>;
