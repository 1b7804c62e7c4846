/** One case for each row of the table in `patch-entries.ts`, on the embedded API server. */
import { expect, it } from 'vitest';
import { TestCluster, configMap, configMapKind as kind } from '../../test/test-cluster.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { asRead } from './attempt.ts';
import { PatchEntries } from './patch-entries.ts';

const key = { namespace: 'default', name: 'web' };
const patches = { verb: 'patch', resource: 'configmaps' } as const;

/** A ConfigMap whose only key a content patch and then an apply have written. */
async function withEntry(cluster: TestCluster, signal = new AbortController().signal) {
  const { client } = cluster;
  const desired = configMap('web', { level: 'info' });
  const request = { kind, desired, fieldManager: 'sites', controller: 'sites', signal };
  await client.apply(kind, configMap('web'), request);
  await client.mergePatch(kind, key, { data: desired.data }, { signal, fieldManager: 'sites/apply' });
  const { object } = await client.apply(kind, desired, request);
  const clock = new ManualClock();
  const entries = new PatchEntries(clock);
  const attempt = { ...asRead(object), desired, lock: undefined, isProbe: false, isPatched: true };
  return {
    clock,
    remove: () => entries.removeAll(client, request, attempt, object),
    isDue: () => entries.isRemovalDue(request, object),
    object,
  };
}

it('removes the entry after a dry run', async () => {
  await using cluster = await TestCluster.start({ controllers: 'none' });
  const { remove } = await withEntry(cluster);
  const before = cluster.server.trace.requests({ method: 'PATCH' }).length;
  expect((await remove()).metadata.managedFields?.map(({ manager }) => manager)).toEqual(['sites']);
  expect(cluster.server.trace.requests({ method: 'PATCH' })).toHaveLength(before + 2);
});

it.for([
  { status: 409, isDue: true },
  { status: 429, isDue: true },
  { status: 503, isDue: true },
  { status: 403, isDue: false },
  { status: 422, isDue: false },
  { status: 500, isDue: false },
  { status: 504, isDue: false },
])('returns after one $status, and is due again: $isDue', async ({ status, isDue }) => {
  await using cluster = await TestCluster.start({ controllers: 'none' });
  const subject = await withEntry(cluster);
  const fault = cluster.server.inject(patches, { status });
  expect(await subject.remove()).toBe(subject.object);
  expect([fault.hits, subject.isDue()]).toEqual([1, isDue]);
});

it('returns after 2 s without a response, and does not try again', async () => {
  await using cluster = await TestCluster.start({ controllers: 'none' });
  const subject = await withEntry(cluster);
  cluster.server.inject(patches, { delayMs: 600_000 });
  const removal = subject.remove();
  subject.clock.advance(2_000);
  expect(await removal).toBe(subject.object);
  expect(subject.isDue()).toBe(false);
});

it('tries again after its reconcile was aborted', async () => {
  await using cluster = await TestCluster.start({ controllers: 'none' });
  const reconcile = new AbortController();
  const subject = await withEntry(cluster, reconcile.signal);
  reconcile.abort();
  expect(await subject.remove()).toBe(subject.object);
  expect(subject.isDue()).toBe(true);
});
