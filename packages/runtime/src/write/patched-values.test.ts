import { expect, it } from 'vitest';
import { ManualClock } from '../testing/index.ts';
import { patchedFields } from './merge-patch.ts';
import type { WriteOptions } from './object-writer.ts';
import { PatchedValues } from './patched-values.ts';

const by = { controller: 'sites' } as WriteOptions;
const metadata = { name: 'a', uid: 'u', resourceVersion: '1' };
const bucket = { apiVersion: 'example.com/v1', kind: 'Bucket', metadata, spec: { size: 1 } };
const service = { apiVersion: 'v1', kind: 'Service', metadata, spec: { type: 'ClusterIP' } };

it.each([
  ['skips a zero value that a custom resource lacks for a minute', bucket, false, [true, false]],
  ['always sends another value that a custom resource lacks', bucket, true, [false, false]],
  ['always skips a zero value that a built-in kind omits', service, false, [true, true]],
])('a repeated patch %s', async (_, object, value, skips) => {
  const clock = new ManualClock();
  const values = new PatchedValues(clock);
  const fields = patchedFields({ spec: { publishNotReadyAddresses: value } });
  const isSkippedAfter = async (ms: number): Promise<boolean> => {
    await clock.advanceAsync(ms);
    return values.isNoOp(fields, { object, shows: () => true }, by);
  };
  values.note(fields, object, by);
  expect([await isSkippedAfter(59_000), await isSkippedAfter(2_000)]).toEqual(skips);
});
