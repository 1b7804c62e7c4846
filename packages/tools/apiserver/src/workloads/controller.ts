/** The interface of a workload controller: the kind that it reconciles, and the other kinds that it watches. */
import type { KubeObject } from '../store/kube-object.ts';
import type { Cluster } from './cluster.ts';
import type { KindName, Kinds } from './kinds.ts';

/** Maps a changed object to the keys (`namespace/name`) to reconcile. Is called for its old and its new state. */
export type KeyMapper = (changed: KubeObject, cluster: Cluster) => Iterable<string>;

export interface Controller<Kind extends KindName = KindName> {
  /** The account that it writes as, and the source of its events: `deployment-controller`. */
  readonly name: string;
  readonly kind: Kind;
  readonly watches: Partial<Readonly<Record<KindName, KeyMapper>>>;
  /** Reconciles one object. Resolves with the milliseconds after which to requeue it, if any. */
  reconcile(object: Kinds[Kind], cluster: Cluster): Promise<number | undefined>;
  /** Cleans up after a deleted object what garbage collection doesn't cover. */
  removed?(key: string, cluster: Cluster): Promise<void>;
  /** Drops cached state after the store was restored. */
  clearCache?(): void;
}
