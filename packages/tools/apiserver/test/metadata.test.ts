import { beforeAll, describe, expect, it, vi } from 'vitest';
import { configMap } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const maps = '/api/v1/namespaces/default/configmaps';
const roles = '/apis/rbac.authorization.k8s.io/v1/clusterroles';
const gadgets = '/apis/example.com/v1/gadgets';
const { client } = await serveTests();

beforeAll(async () => {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  await client.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: 'gadgets.example.com', finalizers: ['any.finalizer.example.com'] },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { plural: 'gadgets', kind: 'Gadget' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  await vi.waitUntil(async () => (await client.get(gadgets)).status === 200, 30_000);
});

const gadget = (name: string, metadata: object): object => ({
  apiVersion: 'example.com/v1',
  kind: 'Gadget',
  metadata: { name, ...metadata },
});
const advice = (name: string): string =>
  String.raw`299 - "metadata.finalizers: \"${name}\": prefer a domain-qualified finalizer name including a path (/) to avoid accidental conflicts with other finalizer writers"`;

describe('finalizers without a slash', () => {
  it('are accepted on custom resources, with a warning from the write that adds them', async () => {
    const created = await client.create(
      gadgets,
      gadget('held', { finalizers: ['one.example.com', 'example.com/two'] }),
    );
    expect(created).toMatchObject({ status: 201, headers: { warning: advice('one.example.com') } });
    const finalizers = ['one.example.com', 'example.com/two', 'three'];
    const patched = await client.merge(`${gadgets}/held`, { metadata: { finalizers } });
    expect(patched).toMatchObject({ status: 200, headers: { warning: advice('three') } });
    const headers = { 'content-type': 'application/apply-patch+yaml' };
    const applied = gadget('held', { finalizers: ['four'] });
    expect(await client.merge(`${gadgets}/held?fieldManager=t`, applied, { headers })).toMatchObject({
      status: 200,
      body: { metadata: { finalizers: expect.arrayContaining(['four']) } },
      headers: { warning: advice('four') },
    });
  });

  it('are rejected on most built-in kinds, except for the standard ones', async () => {
    expect((await client.create(maps, configMap('f', {}, { finalizers: ['orphan'] }))).status).toBe(201);
    const rejected = await client.create(maps, configMap('g', {}, { finalizers: ['one.example.com'] }));
    expect(rejected.body.details.causes).toEqual([
      {
        field: 'metadata.finalizers[0]',
        reason: 'FieldValueInvalid',
        message:
          'Invalid value: "one.example.com": name is neither a standard finalizer name nor is it fully qualified',
      },
    ]);
    const lease = { metadata: { name: 'g', finalizers: ['one.example.com'] }, spec: {} };
    expect((await client.create('/apis/coordination.k8s.io/v1/namespaces/default/leases', lease)).status).toBe(201);
  });
});

it('deduplicates owner references, with a warning', async () => {
  const owner = { apiVersion: 'v1', kind: 'ConfigMap', name: 'o', uid: 'u1' };
  const ownerReferences = [owner, { ...owner, uid: 'u2' }, owner];
  const created = await client.create(`${maps}?dryRun=All`, configMap('owned', {}, { ownerReferences }));
  expect(created.body.metadata.ownerReferences).toEqual(ownerReferences.slice(0, 2));
  expect(created.headers['warning']).toMatch(/^299 - ".metadata.ownerReferences contains duplicate entries;.*: u1"$/);
});

describe('the namespace in the body', () => {
  it.each([
    { path: roles, object: { metadata: { name: 'reader', namespace: 'default' }, rules: [] } },
    { path: gadgets, object: gadget('placed', { namespace: 'default' }) },
  ])('is cleared for the cluster-scoped $path, on create and on update', async ({ path, object }) => {
    const created = await client.create(path, object);
    expect(created.status).toBe(201);
    expect(created.body.metadata).not.toHaveProperty('namespace');
    const { name } = created.body.metadata;
    const changed = { ...created.body, metadata: { ...created.body.metadata, namespace: 'other', labels: { a: 'b' } } };
    const updated = await client.put(`${path}/${name}`, changed);
    expect(updated).toMatchObject({ status: 200, body: { metadata: { labels: { a: 'b' } } } });
    expect(updated.body.metadata).not.toHaveProperty('namespace');
  });

  it('may be omitted from the subjects of a RoleBinding, but not of a ClusterRoleBinding', async () => {
    const rbac = '/apis/rbac.authorization.k8s.io/v1';
    const binding = {
      metadata: { name: 'readers' },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'reader' },
      subjects: [{ kind: 'ServiceAccount', name: 'app' }],
    };
    expect((await client.create(`${rbac}/namespaces/default/rolebindings`, binding)).status).toBe(201);
    const rejected = await client.create(`${rbac}/clusterrolebindings`, binding);
    expect(rejected.body.details.causes).toMatchObject([
      { reason: 'FieldValueRequired', field: 'subjects[0].namespace' },
    ]);
  });

  it('must match that of the request for namespaced objects, with every verb', async () => {
    await client.create(maps, configMap('here'));
    const elsewhere = configMap('here', {}, { namespace: 'elsewhere' });
    const headers = { 'content-type': 'application/apply-patch+yaml' };
    const responses = [
      await client.create(maps, elsewhere),
      await client.put(`${maps}/here`, elsewhere),
      await client.merge(`${maps}/here`, elsewhere),
      await client.merge(`${maps}/here?fieldManager=t`, elsewhere, { headers }),
      await client.merge(`${maps}/new?fieldManager=t`, configMap('new', {}, { namespace: 'elsewhere' }), { headers }),
    ];
    const message = 'the namespace of the provided object does not match the namespace sent on the request';
    expect(responses.map(({ status, body }) => [status, body.message])).toEqual(responses.map(() => [400, message]));
  });
});
