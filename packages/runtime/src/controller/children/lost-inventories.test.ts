import { expect, it } from 'vitest';
import type { KubeObject } from '../../object/kube-object.ts';
import { LostInventories } from './lost-inventories.ts';

const entryOf = (kind: string) => ({
  apiVersion: 'v1',
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: true,
  keys: ['shop/*'],
});

function owner(uid: string, kind?: string, metadata: object = {}): KubeObject {
  const annotations =
    kind === undefined ? {} : { 'children.k8sop.dev/sites': JSON.stringify({ resources: [entryOf(kind)] }) };
  return {
    apiVersion: 'example.com/v1',
    kind: 'Site',
    metadata: { uid, resourceVersion: '1', annotations, ...metadata },
  };
}

function after(...states: readonly KubeObject[]): LostInventories {
  const lost = new LostInventories({ name: 'sites', namespaces: [] });
  for (const [at, object] of states.slice(1).entries())
    lost.observe({ type: 'updated', previous: states[at] as KubeObject, object, initial: false });
  return lost;
}

it('keeps the entries of each loss', () => {
  const lost = after(owner('a', 'Secret'), owner('a'), owner('a', 'Pod'), owner('a'));
  expect(lost.of(owner('a'))?.resources).toEqual([entryOf('Pod'), entryOf('Secret')]);
});

it('has nothing for a successor of the same name', () => {
  const lost = after(owner('a', 'Secret'), owner('a'), owner('a', 'Secret'), owner('b'));
  expect([lost.of(owner('a')), lost.of(owner('b'))]).toEqual([undefined, undefined]);
});

it('lets a user remove the annotation of a terminating owner', () => {
  const terminating = owner('a', undefined, { deletionTimestamp: '2026-01-01T00:00:00Z' });
  expect(after(owner('a', 'Secret'), terminating).of(terminating)).toBeUndefined();
});
