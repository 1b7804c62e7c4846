import { expect, it } from 'vitest';
import { ListSplitter } from './list-splitter.ts';

const samples = [
  { metadata: { name: 'a' }, data: { quote: '"},{"', backslash: '\\', both: '\\"],' } },
  { metadata: { name: '🚢' }, items: [1, [2, 3], { items: [4, 5] }] },
  { metadata: { name: '"items":[' } },
  { metadata: {} },
];
const items = [...samples, ...samples, ...samples];
const metadata = { resourceVersion: '7', continue: 'x' };

/** The batches, and last the rest of the list. */
function split(json: string, chunkBytes: number, batchLength: number): unknown[] {
  const splitter = new ListSplitter(batchLength);
  const bytes = Buffer.from(json);
  const parts: (string | undefined)[] = [];
  for (let i = 0; i < bytes.length; i += chunkBytes) parts.push(splitter.push(bytes.subarray(i, i + chunkBytes)));
  return [...parts, splitter.end()].flatMap((part) => (part === undefined ? [] : [JSON.parse(part) as unknown]));
}

it.each([
  { order: 'metadata first', list: { metadata, other: [1, 2], items }, indent: 0 },
  { order: 'items first', list: { items, other: [1, 2], metadata }, indent: 0 },
  { order: 'indented', list: { metadata, items }, indent: 2 },
])('the parts reassemble into the list for any chunk boundaries: $order', ({ list, indent }) => {
  const json = JSON.stringify(list, undefined, indent);
  for (let chunkBytes = 1; chunkBytes <= 60; chunkBytes++) {
    for (const batchLength of [1, 50, 150]) {
      const batches = split(json, chunkBytes, batchLength);
      const rest = batches.pop() as typeof list;
      expect(batches).not.toEqual([]);
      expect({ ...rest, items: [...batches.flat(), ...rest.items] }).toEqual(list);
    }
  }
});

it('a list that is truncated between two items is not valid JSON', () => {
  expect(() => split('{"metadata":{},"items":[{"a":1},{"a":2},', 1, 1)).toThrow(SyntaxError);
});
