import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { patchDraft } from '../../../../builders/src/edit/patch-draft.ts';
import { jsonPatch } from './json-patch.ts';

const leaf = fc.constantFrom<unknown>('a', 'b', 1, null);
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    leaf,
    fc.array(tie('value'), { maxLength: 5 }),
    fc.dictionary(fc.constantFrom('name', 'a/b', '~1', ''), tie('value'), { noNullPrototype: true }),
  ),
}));
const list = fc.array(value, { maxLength: 6 }).map((items) => JSON.parse(JSON.stringify(items)) as unknown[]);

it('turns any value into any other', async () => {
  await fc.assert(
    fc.property(list, list, (before, after) => {
      expect(patchDraft(structuredClone(before), jsonPatch(before, after))).toEqual(after);
    }),
    { numRuns: 500 },
  );
});

it('sends no value for items that are only removed or reordered', async () => {
  const shuffled = list.chain((before) => fc.tuple(fc.constant(before), fc.shuffledSubarray(before)));
  await fc.assert(
    fc.property(shuffled, ([before, after]) => {
      expect(jsonPatch(before, after).filter((step) => 'value' in step)).toEqual([]);
    }),
  );
});

it('finds an edited item by its name behind an inserted one', () => {
  const before = [{ name: 'app', image: 'a', uid: 2 ** 60 }];
  expect(jsonPatch(before, [{ name: 'proxy' }, { ...before[0], image: 'b' }])).toEqual([
    { op: 'add', path: '/0', value: { name: 'proxy' } },
    { op: 'replace', path: '/1/image', value: 'b' },
  ]);
});

it('recognizes an item whose keys have another order, behind a new item of its name', () => {
  const added = { name: 'proxy' };
  const patch = jsonPatch([{ name: 'proxy', image: 'a' }], [added, { image: 'a', name: 'proxy' }]);
  expect(patch).toEqual([{ op: 'add', path: '/0', value: added }]);
});
