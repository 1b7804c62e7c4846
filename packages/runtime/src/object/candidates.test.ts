import { sameJson } from '@k8sop/builders/internal/syntax';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ownStatus } from '../controller/status/own-status.ts';
import { matchesDesired } from '../write/desired-match.ts';
import { withoutFields } from '../write/field-conflicts.ts';
import { hasKeys } from '../write/field-set.ts';
import { mergedContent } from '../write/merged-content.ts';
import { missingCollections } from '../write/missed-content.ts';
import { candidatesIn, positionsIn } from './candidates.ts';
import type { JsonObject, JsonValue, KubeObject } from './kube-object.ts';

const scalar = fc.constantFrom<JsonValue>(0, 1, '1', 'TCP', false, null);
const fields = fc.record({ port: scalar, protocol: scalar, tags: fc.array(scalar) }, { requiredKeys: [] });
const value = fc.oneof({ arbitrary: fields as fc.Arbitrary<JsonValue>, weight: 4 }, { arbitrary: scalar, weight: 1 });
const list = fc.array(value, { minLength: 10, maxLength: 60, size: 'max' });

function mayBe(item: JsonValue, sought: JsonValue): boolean {
  if (typeof sought !== 'object' || sought === null) return item === sought;
  return sameJson(item, sought) || hasKeys(item, sought as JsonObject, { defaulted: true });
}

it('finds the items that a scan finds, in their order, also those that omit a key', async () => {
  await fc.assert(
    fc.property(list, value, (items, sought) => {
      const matches = (item: JsonValue): boolean => mayBe(item, sought);
      expect(candidatesIn(items)(sought).filter(matches)).toEqual(items.filter(matches));
    }),
  );
});

it('finds the first position of each item', async () => {
  await fc.assert(
    fc.property(list, (items) => {
      expect([...items, 'absent'].map(positionsIn(items))).toEqual([...items.map((item) => items.indexOf(item)), -1]);
    }),
  );
});

/** How often `work` reads the key of an item, in an object whose spec and status have a keyed list of this length. */
function keyReads(length: number, work: (desired: KubeObject, live: KubeObject, names: string[]) => unknown): number {
  let reads = 0;
  const names = Array.from({ length }, (_, index) => `n-${index}`);
  const itemOf = (name: string) => ({
    kind: 'Node',
    tags: [],
    get name(): string {
      reads += 1;
      return name;
    },
  });
  const part = () => ({ nodes: names.map(itemOf) });
  const ownedItem = { '.': {}, 'f:kind': {}, 'f:name': {}, 'f:tags': {} };
  const owned = { 'f:nodes': Object.fromEntries(names.map((name) => [`k:{"name":"${name}"}`, ownedItem])) };
  const type = { apiVersion: 'example.com/v1', kind: 'Fleet' };
  const entry = { manager: 'us', operation: 'Apply', apiVersion: type.apiVersion };
  const managedFields = [
    { ...entry, fieldsV1: { 'f:spec': owned } },
    { ...entry, subresource: 'status', fieldsV1: { 'f:status': owned } },
  ];
  const live = { ...type, metadata: { name: 'a', managedFields }, spec: part(), status: part() };
  work({ ...type, metadata: { name: 'a' }, spec: part() } as KubeObject, live as KubeObject, names);
  return reads;
}

const by = { fieldManager: 'us' };
const conflictsOf = (names: string[]) => names.map((name) => ({ field: `.spec.nodes[name="${name}"].tags` }));

it.each<[string, Parameters<typeof keyReads>[1]]>([
  ['matchesDesired', (desired, live) => matchesDesired(desired, live, by)],
  ['mergedContent', (desired, live) => mergedContent({ desired, ...by }, live)],
  ['missingCollections', (desired, live) => missingCollections({ desired, ...by }, live)],
  ['ownStatus', (_, live) => ownStatus(live, by.fieldManager, undefined)],
  ['withoutFields', (desired, _, names) => withoutFields(desired, conflictsOf(names))],
])('%s does not search a list once for each item', (_, work) => {
  expect(keyReads(500, work)).toBeLessThan(11 * keyReads(50, work));
});
