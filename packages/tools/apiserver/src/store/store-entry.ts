/** A stored object and the events about it. Both are immutable. */
import type { KubeObject } from './kube-object.ts';

export interface StoreEntry {
  /** `namespace/name`, or `name` for cluster-scoped resources. */
  readonly key: string;
  readonly object: KubeObject;
  readonly revision: number;
  /** JSON of `object`, computed on first use and shared by every reader and watcher. */
  json: string | undefined;
  /** The view that `json` was computed with; a different view recomputes it. */
  jsonBy?: unknown;
}

export interface StoreEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  /** The new state; for DELETED the last state under the revision of the deletion. */
  readonly entry: StoreEntry;
  readonly previous: StoreEntry | undefined;
  readonly revision: number;
}
