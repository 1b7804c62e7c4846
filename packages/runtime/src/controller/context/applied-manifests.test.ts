import { expect, it } from 'vitest';
import { AppliedManifests } from './applied-manifests.ts';

const manifestOf = (name: string, data: object) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data });

it('does not walk the circular fields of a value with toJSON, however often it is applied', () => {
  const rows: object[] = [];
  const row = { rows, toJSON: () => ({ plan: 'gold' }) };
  rows.push(row);
  const applied = new AppliedManifests();
  for (const name of ['a', 'a', 'b', 'c', 'd', 'e', 'e']) {
    const manifest = manifestOf(name, row);
    expect(() => applied.add(name, manifest)).not.toThrow();
    applied.onStored(name, manifest);
  }
});

it('rejects an omitted key beside a key that is called toJSON', () => {
  const applied = new AppliedManifests();
  applied.add('a', manifestOf('a', { toJSON: 'x', other: 'y' }));
  expect(() => applied.add('a', manifestOf('a', { toJSON: 'x' }))).toThrow('is applied twice');
});
