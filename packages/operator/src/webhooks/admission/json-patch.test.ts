import fc from 'fast-check';
import { expect, it } from 'vitest';
import { jsonPatch, type PatchOperation } from './json-patch.ts';

/** RFC 6902, as far as `jsonPatch` uses it. */
function applied(document: unknown, patch: readonly PatchOperation[]): unknown {
  const root = structuredClone({ '': document });
  const edit = (path: string, removes: number, ...values: unknown[]): unknown => {
    const names = path.split('/').map((name) => name.replaceAll('~1', '/').replaceAll('~0', '~'));
    const last = names.pop() ?? '';
    const parent = names.reduce((value, name) => value[name] as typeof value, root as Record<string, unknown>);
    if (Array.isArray(parent)) return parent.splice(Number(last), removes, ...values)[0];
    return values.length === 0 ? delete parent[last] : (parent[last] = values[0]);
  };
  for (const step of patch) {
    if (step.op === 'remove') edit(step.path, 1);
    else if (step.op === 'move') edit(step.path, 0, edit(step.from, 1));
    else edit(step.path, step.op === 'add' ? 0 : 1, step.value);
  }
  return root[''];
}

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

it('turns any value into any other', () => {
  fc.assert(
    fc.property(list, list, (before, after) => {
      expect(applied(before, jsonPatch(before, after))).toEqual(after);
    }),
    { numRuns: 500 },
  );
});

it('sends no value for items that are only removed or reordered', () => {
  const shuffled = list.chain((before) => fc.tuple(fc.constant(before), fc.shuffledSubarray(before)));
  fc.assert(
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
