/**
 * Warns before the process runs out of memory, because it cannot log the cause afterwards. There are two limits: the kernel kills a
 * container at its memory limit, and V8 aborts at its heap limit, which it derives from the container's and which is lower.
 */
import { getHeapStatistics } from 'node:v8';
import type { Logger } from '../logger.ts';

const warnAtShare = 0.8;
/** Usage must fall below this share before the next warning. */
const rearmAtShare = 0.7;
const bytesPerMib = 1024 * 1024;

export interface MemoryLimit {
  readonly name: string;
  /** 0 when there is no limit. */
  readonly limitBytes: () => number;
  readonly usedBytes: () => number;
}

export const processLimits: readonly MemoryLimit[] = [
  {
    name: 'container',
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
  },
  {
    name: 'heap',
    limitBytes: () => Math.min(getHeapStatistics().heap_size_limit, oldSpaceLimitBytes(process)),
    usedBytes: () => getHeapStatistics().used_heap_size,
  },
];

/**
 * The size of the old generation, if a flag sets it; otherwise infinite. V8 aborts when that is full. `heap_size_limit` adds the young
 * generation, which V8 sizes by the machine's memory and which may be as large.
 */
export function oldSpaceLimitBytes({ env, execArgv }: Pick<NodeJS.Process, 'env' | 'execArgv'>): number {
  const flags = [env['NODE_OPTIONS'] ?? '', ...execArgv].join(' ');
  const mib = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]; // the last flag wins
  return Number(mib) * bytesPerMib || Number.POSITIVE_INFINITY;
}

/** Returns the check, to be called periodically. `cached` returns the number of cached objects by resource. */
export function memoryWarning(
  { name, limitBytes, usedBytes }: MemoryLimit,
  logger: Logger,
  cached: () => Readonly<Record<string, number>>,
): () => void {
  let limit = limitBytes();
  let hasWarned = false;
  return () => {
    if (limit === 0) return;
    const used = usedBytes();
    if (used < limit * rearmAtShare) hasWarned = false;
    if (hasWarned || used < limit * warnAtShare) return;
    limit = limitBytes(); // a pod can be resized in place
    if (limit === 0 || used < limit * warnAtShare) return;
    hasWarned = true;
    logger.warn('memory usage is near the limit', {
      limit: name,
      usedMib: Math.round(used / bytesPerMib),
      limitMib: Math.round(limit / bytesPerMib),
      cached: cached(),
      remedy: "raise the container's memory limit, or watch fewer objects with a selector",
    });
  };
}
