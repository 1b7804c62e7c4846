import { expect, it } from 'vitest';
import type { Overlap } from './fence-oracle.ts';
import { LateWrites } from './late-writes.ts';

const fence = 'c.00000001.000000000002';
const write = { atMs: 1, fence, verb: 'patch', resource: 'deployments.apps', name: 'shop', code: 200 };
const overlap = (late = write): Overlap => ({ late, after: { ...write, fence: `${fence}3` }, overwrote: false });

function logged(count: number): LateWrites {
  const late = new LateWrites();
  const msg = 'the lease expired while a write was being sent';
  const request = 'PATCH /apis/apps/v1/namespaces/default/deployments/shop';
  for (let i = 0; i < count; i++)
    late.hear({ ordinal: 0, atMs: 1, wallMs: 1, level: 'warn', msg, fence, request, lateMs: 5 });
  return late;
}

it.each([0, 1, 2])('%i logged late writes excuse as many of three overlaps on one object', (count) => {
  expect(logged(count).flagged([overlap(), overlap(), overlap()])).toBe(count);
});

it('a logged late write excuses no overlap of another object or term', () => {
  const others = [overlap({ ...write, name: 'blog' }), overlap({ ...write, fence: 'c.00000001.000000000001' })];
  expect(logged(1).flagged(others)).toBe(0);
});

it('describes a later overlap as not logged if an earlier one has used the log line', () => {
  const late = logged(1);
  const first = overlap();
  expect(late.describeNew([first])).toEqual([expect.stringContaining('flagged by its writer')]);
  expect(late.describeNew([first, overlap()])).toEqual([expect.stringContaining('not logged by its writer')]);
});
