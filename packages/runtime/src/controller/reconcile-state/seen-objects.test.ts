import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../object/kube-object.ts';
import { objectId } from '../../object/object-key.ts';
import type { EarlierState, Update } from '../../write/write-record.ts';
import { SeenObjects } from './seen-objects.ts';
import { effectOfDelete, effectOfUpdate } from '../report/write-effect.ts';

function secret(name: string, sizeBytes: number, metadata: object = {}): KubeObject {
  const identity = { name, uid: name, resourceVersion: '5', ...metadata };
  return { apiVersion: 'v1', kind: 'Secret', metadata: identity, data: { blob: 'a'.repeat(sizeBytes) } } as KubeObject;
}

/** The states that are left after a reconcile has read `objects` in this order. */
function statesAfter(objects: readonly KubeObject[]): readonly EarlierState[] {
  const seen = new SeenObjects();
  for (const object of objects) seen.add({ object, metadataOnly: false });
  return [...new Set(objects.map(objectId))].flatMap((id) => seen.get(id) ?? []);
}

it.each([
  { count: 150, sizeBytes: 10, whole: 100 },
  { count: 150, sizeBytes: 19_000, whole: 100 },
  { count: 150, sizeBytes: 800_000, whole: 2 },
  { count: 3, sizeBytes: 3_000_000, whole: 1 },
])('keeps the content of the newest $whole of $count objects of $sizeBytes bytes', ({ count, sizeBytes, whole }) => {
  const names = Array.from({ length: count }, (_, index) => `s${index}`);
  const states = statesAfter(names.map((name) => secret(name, sizeBytes)));
  const withContent = states.filter(({ object }) => 'data' in object);
  expect(withContent.map(({ object }) => object.metadata.name)).toEqual(names.slice(-whole));
  expect(states).toHaveLength(Math.min(count, 100));
});

it('counts an object once, however often it is read', () => {
  const large = secret('large', 800_000);
  expect(statesAfter([secret('first', 10), large, large, large])[0]?.object).toHaveProperty('data');
});

describe('true-report: after the content of an object was dropped', () => {
  const dropped = (object: KubeObject) => statesAfter([object, secret('large', 3_000_000)]).slice(0, 1);
  const labels = { team: 'a' };
  const paths = () => [['metadata', 'labels', 'team']];
  const patchTo = (object: KubeObject): Update => ({
    type: 'updated',
    result: { object, created: false },
    lock: undefined,
    explains: () => false,
    paths,
  });

  it('a deletion of the terminating object is no change', () => {
    const object = secret('a', 10, { deletionTimestamp: '2026-01-01T00:00:00Z' });
    expect(effectOfDelete(dropped(object), { outcome: 'terminating', object })).toBeUndefined();
  });

  it('a patch that keeps the resourceVersion is no change', () => {
    const object = secret('a', 10, { labels });
    expect(effectOfUpdate(patchTo(object), undefined, dropped(object))).toBeUndefined();
  });

  it('any other patch has an unknown effect, also if a cache has an older state', () => {
    const cached = { object: secret('a', 10, { resourceVersion: '4' }), metadataOnly: false };
    const earlier = [cached, ...dropped(secret('a', 10, { labels }))];
    const object = secret('a', 20, { labels, resourceVersion: '6' });
    expect(effectOfUpdate(patchTo(object), undefined, earlier)?.action).toBe('unknown');
  });
});
