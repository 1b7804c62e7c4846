/** What the records of one reconcile keep alive after its handler has dropped it. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf } from '../../object/object-key.ts';
import { WriteLog } from '../reconcile-state/write-log.ts';
import { WriteResults } from './write-results.ts';

const text = 'x'.repeat(600_000);
const configMap = (name: string, data: object = { text }): KubeObject & { readonly data: object } => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, uid: name },
  data,
});

/** Passes 30 large objects to `record`, and counts those whose data stays alive. */
async function survivors(record: (object: ReturnType<typeof configMap>) => void): Promise<number> {
  const references = Array.from({ length: 30 }, (_, index) => {
    const object = configMap(`c-${index}`);
    record(object);
    return new WeakRef(object.data);
  });
  await nextTurn(); // a WeakRef keeps its target until the current job has ended
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  return references.filter((reference) => reference.deref() !== undefined).length;
}

it('holds a bounded amount of results, and the original of each copy that the handler holds', async () => {
  const results = new WriteResults();
  expect(await survivors((object) => results.copyOf(object))).toBe(7);
  const [large, small] = [configMap('large'), configMap('small', { a: 'b' })];
  expect(results.originalOf(results.copyOf(large))).toBe(large);
  expect(results.originalOf(structuredClone(results.copyOf(small)))).toBe(small);
});

it('holds a bounded amount of changed fields, and those of each small change', async () => {
  const log = new WriteLog();
  const change = (object: ReturnType<typeof configMap>): void => {
    const fields = [{ path: 'data', before: undefined, after: object.data }];
    log.add(object, keyOf(object), { action: 'changes', fields });
  };
  expect(await survivors(change)).toBe(7);
  change(configMap('small', { a: 'b' }));
  expect(log.close().slice(-2)).toMatchObject([{ fields: [] }, { fields: [{ path: 'data' }] }]);
});
