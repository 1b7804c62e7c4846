import { expect, it } from 'vitest';
import { AtomicSteps } from '../rest/atomic-steps.ts';
import type { KubeObject } from '../store/kube-object.ts';
import { manualClock } from '../store/manual-clock.ts';
import { ObjectStore } from '../store/object-store.ts';
import { seededRandom } from '../store/random-source.ts';
import type { StoreEntry } from '../store/store-entry.ts';
import { ConvertedCollection } from './converted-collection.ts';

const object = (name: string, size: number): KubeObject => ({ apiVersion: 'v1', kind: 'A', metadata: { name }, size });

it('buffers only the last state of each object while a webhook is unavailable', async () => {
  const clock = manualClock();
  const store = new ObjectStore({ history: { events: 10, ms: 1000 }, nowMs: () => clock.nowMs() });
  const source = store.collection('a');
  let webhook = (_given: KubeObject): KubeObject => {
    throw new Error('away');
  };
  const core = { steps: new AtomicSteps(clock, seededRandom(1)), store };
  const converted = new ConvertedCollection(core, source, (given) => webhook(given));
  const target = converted.start();
  const events: unknown[] = [];
  target.subscribe(({ type, entry }) => events.push([type, entry.key, entry.object['size'], entry.object.apiVersion]));
  source.create('x', object('x', 0));
  for (let size = 1; size <= 10_001; size++) source.update(source.get('x') as StoreEntry, object('x', size));
  source.create('y', object('y', 1));
  await expect(converted.upToDate()).rejects.toThrow('away');
  await clock.advance('1s');
  webhook = (given) => ({ ...given, apiVersion: 'v2' });
  await converted.upToDate();
  expect(events).toEqual([
    ['ADDED', 'x', 10_001, 'v2'],
    ['ADDED', 'y', 1, 'v2'],
  ]);
});
