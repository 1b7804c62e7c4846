/** Warns before the kernel kills the container for exceeding its memory limit, because a killed process logs nothing. */
import type { Logger } from '../logger.ts';

const WARN_AT_SHARE = 0.85;
/** Usage must fall below this share before the next warning. */
const REARM_AT_SHARE = 0.7;
const MIB = 1024 * 1024;

export interface MemoryWarningOptions {
  readonly logger: Logger;
  /** 0 when there is no limit. */
  readonly limitBytes: () => number;
  readonly usedBytes: () => number;
  /** Number of cached objects by resource. */
  readonly cached: () => Readonly<Record<string, number>>;
}

export const processMemory: Pick<MemoryWarningOptions, 'limitBytes' | 'usedBytes'> = {
  limitBytes: () => {
    const limit = process.constrainedMemory();
    return Number.isSafeInteger(limit) ? limit : 0; // a cgroup without a limit reports 2^64
  },
  usedBytes: () => {
    try {
      return process.memoryUsage.rss();
    } catch {
      return 0; // it opens a file in /proc, which fails when no descriptor is free
    }
  },
};

/** Returns the check, to be called periodically. */
export function memoryWarning({ logger, limitBytes, usedBytes, cached }: MemoryWarningOptions): () => void {
  let limit = limitBytes();
  let hasWarned = false;
  return () => {
    if (limit === 0) return;
    const used = usedBytes();
    if (used < limit * REARM_AT_SHARE) hasWarned = false;
    if (hasWarned || used < limit * WARN_AT_SHARE) return;
    limit = limitBytes(); // a pod can be resized in place
    if (limit === 0 || used < limit * WARN_AT_SHARE) return;
    hasWarned = true;
    logger.warn("memory usage is near the container's limit", {
      usedMib: Math.round(used / MIB),
      limitMib: Math.round(limit / MIB),
      cached: cached(),
      remedy: 'raise the memory limit, or watch fewer objects with a selector',
    });
  };
}
