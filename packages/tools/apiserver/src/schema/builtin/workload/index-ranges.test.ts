import { describe, expect, it } from 'vitest';
import {
  countIndexes,
  formatIndexes,
  type IndexRanges,
  joinIndexes,
  missingIndexes,
  parseIndexRanges,
  rangesOf,
  readIndexes,
  sharedIndexes,
} from './index-ranges.ts';

const most = 2 ** 31 - 1;
const read = (text: string): IndexRanges => parseIndexRanges(text, most);

describe('lists of pod indexes', () => {
  it.each([
    ['', 0],
    ['0', 1],
    ['1,3-5,7', 5],
    ['0-2000000000', 2_000_000_001],
  ])('%j has %i', (text, count) => {
    expect(countIndexes(read(text))).toBe(count);
  });

  it.each([
    ['1-2-3', 'at most two parts'],
    ['a', 'cannot convert string to integer for index: "a"'],
    ['3-2', 'non-increasing order, previous: 3, current: 2'],
    [`${most}`, 'too large index'],
  ])('%j is rejected', (text, problem) => {
    expect(read(text).problem).toContain(problem);
  });

  it.each([
    ['0-2000000000', '5', '5'],
    ['1,3-5', '0,2,5-9', '5'],
    ['4-9', '2-6,8-12', '4-6,8,9'],
    ['1,3', '0,2,4', ''],
  ])('%j and %j share %j', (a, b, shared) => {
    expect(formatIndexes(sharedIndexes(read(a), read(b)))).toBe(shared);
  });

  it('are merged, and formatted as Kubernetes does', () => {
    const joined = joinIndexes(read('0,5-7'), rangesOf([9, 1, 8, 3, 3]));
    expect(formatIndexes(joined)).toBe('0,1,3,5-9');
    expect(missingIndexes(joined, 12, 3)).toEqual([2, 4, 10]);
    expect(missingIndexes(joined, 4, 3)).toEqual([2]);
  });

  it('drop the indexes beyond reduced completions', () => {
    expect(formatIndexes(readIndexes('1,3-8,10', 6))).toBe('1,3-5');
  });
});
