import type { BoundedMap } from '../bounded-map.ts';
import type { KubeClient } from '../client/kube-client.ts';
import type { AppliedConfigurations } from './applied-configurations.ts';
import type { OwnWrites } from './own-writes.ts';
import type { WriteCaches } from './write-caches.ts';
import type { WriteMetrics } from './write-metrics.ts';

/** The parts that applies, patches and deletes share. */
export interface WritePorts {
  readonly client: KubeClient;
  readonly caches: WriteCaches;
  readonly ownWrites: OwnWrites;
  readonly configurations: AppliedConfigurations;
  /** By the subject of an apply: the key of the object whose reconcile has deleted it. */
  readonly deletedBy: BoundedMap<string>;
  readonly metrics: WriteMetrics;
}
