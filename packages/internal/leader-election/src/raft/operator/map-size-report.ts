/** Exports the size of `ctx.replicated`, and warns before a replica needs more memory for it than its limit allows. */
import type { Logger, Metrics } from '@k8sop/runtime';
import { type MapSize, memoryShortage } from '../protocol/map-size.ts';

const warnAtShare = 0.9;
/** The need must fall below this share before the next warning. */
const rearmAtShare = 0.85;

export interface MapSizeReportOptions {
  readonly metrics: Metrics;
  readonly logger: Logger;
  /** The container's memory limit; 0 if there is none. */
  readonly memoryLimitBytes: () => number;
}

/** Returns the function to call with each new size. */
export function mapSizeReport({ metrics, logger, memoryLimitBytes }: MapSizeReportOptions): (size: MapSize) => void {
  const bytes = metrics.gauge({
    name: 'k8sop_raft_replicated_bytes',
    help: 'The bytes of the keys and values of ctx.replicated on this replica.',
    labels: [],
  });
  const keys = metrics.gauge({
    name: 'k8sop_raft_replicated_keys',
    help: 'The number of keys of ctx.replicated on this replica.',
    labels: [],
  });
  let limitBytes = memoryLimitBytes();
  let hasWarned = false;
  return (size) => {
    bytes.set(size.bytes);
    keys.set(size.keys);
    if (memoryShortage(size, limitBytes, rearmAtShare) === undefined) hasWarned = false;
    if (hasWarned || memoryShortage(size, limitBytes, warnAtShare) === undefined) return;
    limitBytes = memoryLimitBytes(); // a pod can be resized in place
    const why = memoryShortage(size, limitBytes, warnAtShare);
    if (why === undefined) return;
    hasWarned = true;
    logger.warn('raft: ctx.replicated is outgrowing the memory limit', {
      why,
      remedy:
        "raise the container's memory limit, or delete keys; a replica that lacks the memory is killed at each start",
    });
  };
}
