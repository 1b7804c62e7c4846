import { describe, expect, it } from 'vitest';
import { configMap, type WatchEvent } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const maps = '/api/v1/namespaces/default/configmaps';
const secrets = '/api/v1/namespaces/default/secrets';
const { client } = await serveTests();

/** The events of one named object up to and including its deletion. */
async function untilDeleted(collection: string, name: string, act: () => Promise<unknown>): Promise<WatchEvent[]> {
  const { body } = await client.get(collection);
  const selector = `fieldSelector=metadata.name%3D${name}`;
  const stream = await client.watch(
    `${collection}?watch=1&${selector}&resourceVersion=${body.metadata.resourceVersion}`,
  );
  await act();
  const events: WatchEvent[] = [];
  do events.push(...(await stream.take(1)));
  while (events.at(-1)?.type !== 'DELETED');
  stream.close();
  return events;
}

async function owned(ownerName: string, name: string, blockOwnerDeletion = false): Promise<void> {
  const { body: owner } = await client.get(`${maps}/${ownerName}`);
  const ownerReferences = [
    { apiVersion: 'v1', kind: 'ConfigMap', name: ownerName, uid: owner.metadata.uid, blockOwnerDeletion },
  ];
  const created = await client.create(secrets, {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, ownerReferences },
  });
  expect(created.status).toBe(201);
}

describe('garbage collection', () => {
  it('deletes dependents after their owner, by default in the background', async () => {
    await client.create(maps, configMap('bg'));
    await owned('bg', 'bg-child');
    const events = await untilDeleted(secrets, 'bg-child', () => client.delete(`${maps}/bg`));
    expect(events.map(({ type }) => type)).toEqual(['DELETED']);
  });

  it('keeps a foreground-deleted owner until blocking dependents are gone', async () => {
    await client.create(maps, configMap('fg'));
    await owned('fg', 'fg-child', true);
    await client.merge(`${secrets}/fg-child`, { metadata: { finalizers: ['example.com/hold'] } });
    const response = await client.delete(`${maps}/fg?propagationPolicy=Foreground`);
    expect(response.body.metadata).toMatchObject({ finalizers: ['foregroundDeletion'] });
    expect((await client.get(`${maps}/fg`)).status).toBe(200);
    const events = await untilDeleted(maps, 'fg', () =>
      client.merge(`${secrets}/fg-child`, { metadata: { finalizers: null } }),
    );
    expect(events.at(-1)?.type).toBe('DELETED');
    expect((await client.get(`${secrets}/fg-child`)).status).toBe(404);
  });

  it('orphans dependents under the Orphan policy', async () => {
    await client.create(maps, configMap('or'));
    await owned('or', 'or-child');
    await untilDeleted(maps, 'or', () => client.delete(`${maps}/or?propagationPolicy=Orphan`));
    const { body } = await client.get(`${secrets}/or-child`);
    expect(body.metadata.ownerReferences).toBeUndefined();
  });

  it('orphans the pods of a Job that is deleted without a policy, with a warning', async () => {
    const jobs = '/apis/batch/v1/namespaces/default/jobs';
    const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'i' }] } };
    const job = { metadata: { name: 'job' }, spec: { template } };
    const { body: owner } = await client.create(jobs, job);
    const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name: 'job', uid: owner.metadata.uid }];
    await client.create(maps, configMap('of-job', {}, { ownerReferences }));
    const deleted = await client.delete(`${jobs}/job`);
    expect(deleted.headers['warning']).toBe(
      '299 - "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning"',
    );
    expect((await client.get(`${maps}/of-job`)).body.metadata.ownerReferences).toBeUndefined();
    expect((await client.get(`${jobs}/job`)).status).toBe(404);
    await client.create(jobs, job);
    const plain = await client.delete(`${jobs}/job?propagationPolicy=Background`);
    expect(plain.headers['warning']).toBeUndefined();
  });

  it('deletes an object whose owner never existed', async () => {
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'never', uid: 'no-such-uid' }];
    await untilDeleted(maps, 'stray', () => client.create(maps, configMap('stray', {}, { ownerReferences })));
    expect((await client.get(`${maps}/stray`)).status).toBe(404);
  });

  it.each([
    { owner: { apiVersion: 'v1', kind: 'ConfigMap' }, why: 'namespaced, which its dependent is not' },
    { owner: { apiVersion: 'example.com/v1', kind: 'Unheard' }, why: 'of a kind that is not served' },
  ])('keeps an object whose owner cannot be looked up: $why', async ({ owner }) => {
    const ownerReferences = [{ ...owner, name: 'owner', uid: 'unknown' }];
    const priorities = '/apis/scheduling.k8s.io/v1/priorityclasses';
    const { body: created } = await client.create(priorities, {
      metadata: { name: 'kept', ownerReferences },
      value: 1,
    });
    expect(created.metadata.ownerReferences).toEqual(ownerReferences);
    await new Promise((done) => setImmediate(done));
    expect((await client.get(`${priorities}/kept`)).status).toBe(200);
    await client.delete(`${priorities}/kept`);
  });

  it('deletes dependents of custom resources that were deleted with their CRD', async () => {
    const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
    const openAPIV3Schema = { type: 'object' };
    await client.create(definitions, {
      metadata: { name: 'parents.example.com' },
      spec: {
        group: 'example.com',
        scope: 'Namespaced',
        names: { plural: 'parents', kind: 'Parent' },
        versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }],
      },
    });
    const parent = { apiVersion: 'example.com/v1', kind: 'Parent', metadata: { name: 'p' } };
    const { body: owner } = await client.create('/apis/example.com/v1/namespaces/default/parents', parent);
    const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Parent', name: 'p', uid: owner.metadata.uid }];
    await client.create(maps, configMap('child', {}, { ownerReferences }));
    await untilDeleted(maps, 'child', () => client.delete(`${definitions}/parents.example.com`));
    expect((await client.get(`${definitions}/parents.example.com`)).status).toBe(404);
  });

  it('keeps dependents whose owner reference has a version that is no longer served', async () => {
    const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
    const version = (name: string, served: boolean): object => ({
      name,
      served,
      storage: name === 'v2',
      schema: { openAPIV3Schema: { type: 'object' } },
    });
    await client.create(definitions, {
      metadata: { name: 'elders.example.com' },
      spec: {
        group: 'example.com',
        scope: 'Namespaced',
        names: { plural: 'elders', kind: 'Elder' },
        versions: [version('v2', true), version('v1', true)],
      },
    });
    const elders = '/apis/example.com/v2/namespaces/default/elders';
    const elder = { apiVersion: 'example.com/v2', kind: 'Elder', metadata: { name: 'e' } };
    const { uid } = (await client.create(elders, elder)).body.metadata;
    for (const name of ['v1', 'v2']) {
      const ownerReferences = [{ apiVersion: `example.com/${name}`, kind: 'Elder', name: 'e', uid }];
      await client.create(maps, configMap(`by-${name}`, {}, { ownerReferences }));
    }
    const versions = [version('v2', true), version('v1', false)];
    await client.merge(`${definitions}/elders.example.com`, { spec: { versions } });
    await untilDeleted(maps, 'by-v2', () => client.delete(`${elders}/e`));
    expect((await client.get(`${maps}/by-v1`)).status).toBe(200);
    await client.delete(`${maps}/by-v1`);
  });

  it.each([
    { change: 'names its owner no more', ownerReferences: () => null },
    {
      change: 'blocks its owner no more',
      ownerReferences: (old: object[]) => [{ ...old[0], blockOwnerDeletion: false }],
    },
  ])('deletes a foreground-deleted owner once its last dependent $change', async ({ ownerReferences }) => {
    await client.create(maps, configMap('blocked'));
    await owned('blocked', 'blocker', true);
    await client.merge(`${secrets}/blocker`, { metadata: { finalizers: ['example.com/hold'] } });
    await client.delete(`${maps}/blocked?propagationPolicy=Foreground`);
    const { body: blocker } = await client.get(`${secrets}/blocker`);
    await untilDeleted(maps, 'blocked', () =>
      client.merge(`${secrets}/blocker`, {
        metadata: { ownerReferences: ownerReferences(blocker.metadata.ownerReferences) },
      }),
    );
    expect((await client.get(`${secrets}/blocker`)).status).toBe(200);
    await client.merge(`${secrets}/blocker`, { metadata: { finalizers: null } });
  });

  it('removes the reference to a deleted owner while another owner exists', async () => {
    const { body: alive } = await client.create(maps, configMap('alive'));
    const ownerReferences = [
      { apiVersion: 'v1', kind: 'ConfigMap', name: 'alive', uid: alive.metadata.uid },
      { apiVersion: 'v1', kind: 'ConfigMap', name: 'dead', uid: 'gone' },
    ];
    const { body: list } = await client.get(maps);
    const stream = await client.watch(`${maps}?watch=1&resourceVersion=${list.metadata.resourceVersion}`);
    await client.create(maps, configMap('shared', {}, { ownerReferences }));
    const [, modified] = await stream.take(2);
    stream.close();
    expect(modified?.object.metadata.ownerReferences).toEqual([ownerReferences[0]]);
  });
});

describe('namespace deletion', () => {
  const namespace = (name: string): object => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });

  it('empties the namespace, then removes it', async () => {
    await client.create('/api/v1/namespaces', namespace('full'));
    await client.create('/api/v1/namespaces/full/configmaps', configMap('a'));
    await untilDeleted('/api/v1/namespaces', 'full', () => client.delete('/api/v1/namespaces/full'));
    expect((await client.get('/api/v1/configmaps')).body.items).not.toContainEqual(
      expect.objectContaining({ metadata: expect.objectContaining({ namespace: 'full' }) }),
    );
  });

  it('deletes Jobs inside in the background, not as if each were deleted alone', async () => {
    await client.create('/api/v1/namespaces', namespace('batch'));
    const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'i' }] } };
    const job = { metadata: { name: 'job', finalizers: ['example.com/hold'] }, spec: { template } };
    await client.create('/apis/batch/v1/namespaces/batch/jobs', job);
    await client.delete('/api/v1/namespaces/batch');
    const { body } = await client.get('/apis/batch/v1/namespaces/batch/jobs/job');
    expect(body.metadata.finalizers).toEqual(['example.com/hold']);
    await client.merge('/apis/batch/v1/namespaces/batch/jobs/job', { metadata: { finalizers: null } });
  });

  it('waits for finalizers of its content, reports them, and rejects new objects meanwhile', async () => {
    await client.create('/api/v1/namespaces', namespace('held'));
    const inside = '/api/v1/namespaces/held/configmaps';
    await client.create(inside, configMap('a', {}, { finalizers: ['example.com/hold'] }));
    const { body: list } = await client.get('/api/v1/namespaces');
    const stream = await client.watch(`/api/v1/namespaces?watch=1&resourceVersion=${list.metadata.resourceVersion}`);
    await client.delete('/api/v1/namespaces/held');
    const [, described] = await stream.take(2);
    expect(described?.object.status.conditions).toContainEqual(
      expect.objectContaining({
        type: 'NamespaceFinalizersRemaining',
        status: 'True',
        message: expect.stringContaining('example.com/hold in 1 resource instances'),
      }),
    );
    const rejected = await client.create(inside, configMap('late'));
    expect(rejected).toMatchObject({ status: 403, body: { reason: 'Forbidden', code: 403 } });
    expect(rejected.body.details.causes[0].reason).toBe('NamespaceTerminating');
    await client.merge(`${inside}/a`, { metadata: { finalizers: null } });
    const [emptied, deleted] = await stream.take(2);
    const remaining = { type: 'NamespaceContentRemaining', status: 'False' };
    expect(emptied?.object.status.conditions).toContainEqual(expect.objectContaining(remaining));
    expect(deleted?.type).toBe('DELETED');
    stream.close();
  });
});
