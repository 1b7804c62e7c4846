import { expect, it } from 'vitest';
import type { KubeObject } from '../../object/kube-object.ts';
import { type Selection, SelectionIndex } from './selection-index.ts';

const owner = { apiVersion: 'v1', kind: 'Site', name: 'shop', uid: 'uid-1', controller: true };
const object: KubeObject = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { namespace: 'a', name: 'one', labels: { app: 'web', tier: 'front' }, ownerReferences: [owner] },
};

it.each<[Selection, boolean]>([
  [{}, true],
  [{ namespace: 'a', labels: 'tier=front,app=web', ownerUid: 'uid-1' }, true],
  [{ labels: 'app=web,app=web' }, true],
  [{ labels: 'app in (db,web),!canary' }, true],
  [{ namespaceLabels: 'team=shop' }, true],
  [{ namespace: 'b' }, false],
  [{ labels: 'app=web,tier!=front' }, false],
  [{ labels: 'team=shop' }, false],
  [{ namespaceLabels: 'app=web' }, false],
  [{ namespaceLabels: '!team' }, false],
  [{ ownerUid: 'uid-2' }, false],
])('finds the selection %j: %s', (selection, isFound) => {
  const index = new SelectionIndex(() => ({ team: 'shop' }));
  index.add('id', selection);
  expect(index.matching(object)).toHaveLength(Number(isFound));
});

it('keeps the selections that share terms with a deleted one', () => {
  const index = new SelectionIndex(() => undefined);
  for (const labels of ['', 'app=web', 'app=web,tier=front']) index.add(labels, { labels });
  index.delete('app=web');
  expect(index.matching(object)).toEqual(['', 'app=web,tier=front']);
  index.delete('app=web,tier=front');
  expect(index.matching(object)).toEqual(['']);
});

it.each<[string, (value: string) => Selection]>([
  ['a label', (value) => ({ labels: `app=web,tier=${value}` })],
  ['a label key', (value) => ({ labels: `app=web,${value}=yes` })],
  ['a namespace', (namespace) => ({ namespace, labels: 'app=web' })],
  ['a label of the namespace', (value) => ({ labels: 'app=web', namespaceLabels: `team=${value}` })],
])('does not look at the selections that %s excludes', (_, selectionOf) => {
  const index = new SelectionIndex(() => ({ team: 'shop' }));
  let reads = 0;
  for (let reader = 0; reader < 100; reader++) {
    const get = (selection: Selection, field: keyof Selection): unknown => {
      reads += 1;
      return selection[field];
    };
    index.add(String(reader), new Proxy(selectionOf(`r${reader}`), { get }));
  }
  reads = 0;
  expect(index.matching(object)).toEqual([]);
  expect(reads).toBe(0);
});
