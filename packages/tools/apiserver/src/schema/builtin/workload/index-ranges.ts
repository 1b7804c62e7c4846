/** Sets of pod indexes as jobs write them: `1,3-5,7`. They stay intervals, since a job may have two billion indexes. */

type Interval = readonly [first: number, last: number];

export interface IndexRanges {
  /** Ascending and disjoint. */
  readonly intervals: readonly Interval[];
  /** The parse error, in Kubernetes' wording; there are no intervals then. */
  readonly problem?: string;
}

export function parseIndexRanges(text: string, completions: number): IndexRanges {
  const intervals: Interval[] = [];
  const fail = (problem: string): IndexRanges => ({ intervals: [], problem });
  let last = -1;
  for (const interval of text === '' ? [] : text.split(',')) {
    const ends = interval.split('-');
    if (ends.length > 2) {
      return fail(
        `the fragment "${interval}" violates the requirement that an index interval can have at most two parts separated by '-'`,
      );
    }
    for (const end of ends) {
      if (!/^\d+$/.test(end)) return fail(`cannot convert string to integer for index: "${end}"`);
      const index = Number(end);
      if (index >= completions) return fail(`too large index: "${end}"`);
      if (index <= last) return fail(`non-increasing order, previous: ${last}, current: ${index}`);
      last = index;
    }
    intervals.push([Number(ends[0]), last]);
  }
  return { intervals };
}

/** The indexes of a valid string that are below `completions`, which may have shrunk. */
export function readIndexes(text: string, completions: number): IndexRanges {
  const { intervals } = parseIndexRanges(text, Infinity);
  return sharedIndexes({ intervals }, { intervals: [[0, completions - 1]] });
}

export function countIndexes({ intervals }: IndexRanges): number {
  return intervals.reduce((sum, [first, last]) => sum + last - first + 1, 0);
}

export function hasIndex({ intervals }: IndexRanges, index: number): boolean {
  return intervals.some(([first, last]) => first <= index && index <= last);
}

/** The indexes that both have. */
export function sharedIndexes(a: IndexRanges, b: IndexRanges): IndexRanges {
  const shared: Interval[] = [];
  let at = 0;
  for (const [first, last] of b.intervals) {
    while ((a.intervals[at]?.[1] ?? Infinity) < first) at++;
    for (let next = at; ; next++) {
      const [start, end] = a.intervals[next] ?? [Infinity, Infinity];
      if (start > last) break;
      shared.push([Math.max(start, first), Math.min(end, last)]);
    }
  }
  return { intervals: shared };
}

/** The indexes that any of them has. */
export function joinIndexes(...parts: readonly IndexRanges[]): IndexRanges {
  const joined: [number, number][] = [];
  for (const [first, last] of parts.flatMap(({ intervals }) => intervals).toSorted(([a], [b]) => a - b)) {
    const before = joined.at(-1);
    if (before !== undefined && first <= before[1] + 1) before[1] = Math.max(before[1], last);
    else joined.push([first, last]);
  }
  return { intervals: joined };
}

export function rangesOf(indexes: readonly number[]): IndexRanges {
  return joinIndexes({ intervals: indexes.map((index) => [index, index]) });
}

/** The lowest indexes below `completions` that aren't among them, at most `count`. */
export function missingIndexes({ intervals }: IndexRanges, completions: number, count: number): number[] {
  const missing: number[] = [];
  let next = 0;
  for (const [first, last] of [...intervals, [completions, completions] as const]) {
    for (; next < Math.min(first, completions) && missing.length < count; next++) missing.push(next);
    next = last + 1;
  }
  return missing;
}

export function formatIndexes({ intervals }: IndexRanges): string {
  return intervals.map(([first, last]) => [...new Set([first, last])].join(last - first > 1 ? '-' : ',')).join(',');
}
