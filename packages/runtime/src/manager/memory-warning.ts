/**
 * Warns before the process runs out of memory, because it cannot log the cause afterwards. There are two limits: the kernel kills a
 * container at its memory limit, and V8 aborts at its heap limit, which it derives from the container's and which is lower.
 */
import { getHeapStatistics } from 'node:v8';
import type { Logger } from '../logger.ts';
import { estimateBytes } from '../object/large-values.ts';

const warnAtShare = 0.8;
/** Usage must fall below this share before the next warning. */
const rearmAtShare = 0.7;
/** A cache below this share of the usage is not its cause. */
const smallCacheShare = 0.1;
/** What a cached object needs beside its content. */
const overheadBytes = 2_000;
const bytesPerMib = 1024 * 1024;

export interface MemoryLimit {
  readonly name: string;
  /** 0 when there is no limit. */
  readonly limitBytes: () => number;
  readonly usedBytes: () => number;
}

/** 0 when there is no limit. */
export function containerLimitBytes(): number {
  const limit = process.constrainedMemory();
  return Number.isSafeInteger(limit) ? limit : 0; // a cgroup without a limit reports 2^64
}

export const processLimits: readonly MemoryLimit[] = [
  {
    name: 'container',
    limitBytes: containerLimitBytes,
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

export interface CacheUsage {
  /** The number of cached objects by resource. */
  counts(): Readonly<Record<string, number>>;
  objects(): Iterable<object>;
}

/** Returns the check, to be called periodically. */
export function memoryWarning(
  { name, limitBytes, usedBytes }: MemoryLimit,
  logger: Logger,
  cache: CacheUsage,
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
      cached: cache.counts(),
      remedy: holdsAtLeast(cache, used * smallCacheShare)
        ? "raise the container's memory limit, or watch fewer objects with a selector"
        : "the cache is small; raise the container's memory limit, or hold less data in your handlers, for example with a loop instead of Promise.all",
    });
  };
}

/** Stops at `limitBytes`, so that a large cache does not block the event loop. */
function holdsAtLeast(cache: CacheUsage, limitBytes: number): boolean {
  let sizeBytes = 0;
  for (const object of cache.objects()) {
    sizeBytes += overheadBytes + estimateBytes(object, limitBytes);
    if (sizeBytes >= limitBytes) return true;
  }
  return false;
}
