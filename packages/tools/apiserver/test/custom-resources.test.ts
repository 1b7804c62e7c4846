import { beforeAll, describe, expect, it } from 'vitest';
import { startApiServer } from '../src/index.ts';
import { type ApiResponse, ApiClient } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const widgets = '/apis/example.com/v1/namespaces/default/widgets';
const schema = {
  type: 'object',
  properties: {
    spec: {
      type: 'object',
      required: ['size'],
      properties: {
        size: { type: 'integer', minimum: 1 },
        color: { type: 'string', default: 'red' },
        note: { type: 'string' },
        tags: { type: 'object', additionalProperties: { type: 'string' } },
      },
    },
    status: { type: 'object', properties: { ready: { type: 'boolean' } } },
  },
};
const withDefault = (name: string, value: number): object => {
  const { spec } = schema.properties;
  const properties = { ...spec.properties, [name]: { type: 'integer', default: value } };
  return { ...schema, properties: { ...schema.properties, spec: { ...spec, properties } } };
};
const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'widgets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [
      { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema }, subresources: { status: {} } },
    ],
  },
};
const widget = (name: string, spec: object): object => ({
  apiVersion: 'example.com/v1',
  kind: 'Widget',
  metadata: { name },
  spec,
});

const { api, client } = await serveTests();

it('establishes a CRD, and serves its kind from then on', async () => {
  expect(await client.get(widgets)).toMatchObject({ status: 404, body: '404 page not found\n' });
  const stream = await client.watch(`${definitions}?watch=1&fieldSelector=metadata.name%3Dwidgets.example.com`);
  await client.create(definitions, definition);
  const [, established] = await stream.take(2);
  stream.close();
  expect(established?.object.status.conditions).toContainEqual(
    expect.objectContaining({ type: 'Established', status: 'True' }),
  );
  expect((await client.get(widgets)).body).toMatchObject({ kind: 'WidgetList', items: [] });
  const discovered = await client.get('/apis/example.com/v1');
  expect(discovered.body.resources.map(({ name }: { name: string }) => name)).toEqual(['widgets', 'widgets/status']);
});

it.each([
  [
    { metadata: { name: 'w' } },
    `the object provided is unrecognized (must be of type Widget): Object 'Kind' is missing in '{"metadata":{"name":"w"}}' ({"metadata":{"name":"w"}})`,
  ],
  [
    { apiVersion: 'example.com/v1', spec: { size: 1 } },
    `the object provided is unrecognized (must be of type Widget): Object 'Kind' is missing in '{"apiVersion":"example.com/v1","spec":{"size":1}}' ({"apiVersion":"example.com/v1" ...)`,
  ],
  [{ kind: 'Widget' }, 'the API version in the data () does not match the expected API version (example.com/v1)'],
  [
    { apiVersion: 'example.com/v1', kind: 'Gadget', metadata: { name: 'w' } },
    'Gadget.example.com "w" is invalid: kind: Invalid value: "Gadget": must be Widget',
  ],
])('rejects %j, which a built-in kind would accept', async (body, message) => {
  expect((await client.create(widgets, body)).body.message).toBe(message);
});

it('defaults, prunes with a warning, and increments the generation', async () => {
  const created = await client.create(widgets, widget('w', { size: 2, bogus: true }));
  expect(created.headers['warning']).toBe('299 - "unknown field \\"spec.bogus\\""');
  expect(created.body).toMatchObject({ metadata: { generation: 1 }, spec: { size: 2, color: 'red' } });
  expect(created.body.spec).not.toHaveProperty('bogus');
  const status = await client.merge(`${widgets}/w/status`, { status: { ready: true }, spec: { size: 9 } });
  expect(status.body).toMatchObject({ metadata: { generation: 1 }, spec: { size: 2 }, status: { ready: true } });
  const changed = await client.merge(`${widgets}/w`, { spec: { size: 3 } });
  expect(changed.body.metadata.generation).toBe(2);
});

it('prunes a non-nullable null on create, and rejects it on apply', async () => {
  const created = await client.create(`${widgets}?dryRun=All`, widget('null', { size: 1, color: null, note: null }));
  expect(created.body.spec).toEqual({ size: 1, color: 'red' });
  const headers = { 'content-type': 'application/apply-patch+yaml' };
  const apply = (name: string, spec: object): Promise<ApiResponse> =>
    client.send('PATCH', `${widgets}/${name}?fieldManager=m&dryRun=All`, { body: widget(name, spec), headers });
  expect((await apply('null', { size: 1, color: null })).body.spec).toEqual({ size: 1, color: 'red' });
  for (const name of ['null', 'w']) {
    const rejected = await apply(name, { note: null });
    expect(rejected.status).toBe(422);
    expect(rejected.body.message).toContain('spec.note in body must be of type string: "null"');
  }
});

it('rejects an apply that empties a non-nullable map', async () => {
  const headers = { 'content-type': 'application/apply-patch+yaml' };
  const apply = (tags: object): Promise<ApiResponse> => {
    const body = widget('emptied', { size: 1, tags });
    return client.send('PATCH', `${widgets}/emptied?fieldManager=m`, { body, headers });
  };
  expect((await apply({ a: 'b' })).status).toBe(201);
  const rejected = await apply({});
  expect(rejected.status).toBe(422);
  expect(rejected.body.message).toContain('spec.tags in body must be of type object: "null"');
  await client.delete(`${widgets}/emptied`);
});

it('rejects an object that violates the schema, with every cause', async () => {
  const rejected = await client.create(widgets, widget('bad', { size: 0, color: 5 }));
  expect(rejected).toMatchObject({ status: 422, body: { reason: 'Invalid' } });
  expect(rejected.body.details.causes.map(({ field }: { field: string }) => field)).toEqual(
    expect.arrayContaining(['spec.size', 'spec.color']),
  );
});

it('applies the defaults of a changed schema when stored objects are read', async () => {
  const [version] = definition.spec.versions;
  const changed = { ...version, schema: { openAPIV3Schema: withDefault('weight', 7) } };
  await client.merge(`${definitions}/widgets.example.com`, { spec: { versions: [changed] } });
  await new Promise((done) => setImmediate(done));
  expect((await client.get(`${widgets}/w`)).body.spec).toMatchObject({ size: 3, weight: 7 });
});

it('evaluates validation rules on every write, and rejects CRDs whose rules do not compile', async () => {
  const guarded = (rule: string): object => {
    const [version] = definition.spec.versions;
    const openAPIV3Schema = { ...schema, 'x-kubernetes-validations': [{ rule, message: 'at most 9' }] };
    return { spec: { versions: [{ ...version, schema: { openAPIV3Schema } }] } };
  };
  const path = `${definitions}/widgets.example.com`;
  const broken = await client.merge(path, guarded('self.spec.sise < 10'));
  expect(broken).toMatchObject({ status: 422, body: { reason: 'Invalid' } });
  expect(broken.body.message).toContain("compilation failed: ERROR: <input>:1:10: undefined field 'sise'");
  expect((await client.merge(path, guarded('self.spec.size < 10'))).status).toBe(200);
  await new Promise((done) => setImmediate(done));
  const rejected = await client.create(widgets, widget('large', { size: 10 }));
  expect(rejected).toMatchObject({
    status: 422,
    body: {
      details: { causes: [{ reason: 'FieldValueInvalid', message: 'Invalid value: at most 9', field: '<nil>' }] },
    },
  });
  expect((await client.create(widgets, widget('small', { size: 9 }))).status).toBe(201);
  expect((await client.merge(`${widgets}/small`, { spec: { size: 11 } })).status).toBe(422);
});

it('closes the watches of its objects when the spec changes, and on no other change', async () => {
  const path = `${definitions}/widgets.example.com`;
  const objects = await client.watch(`${widgets}?watch=1`);
  await objects.take(2);
  await client.merge(path, { metadata: { annotations: { note: 'nothing for those who watch' } } });
  await client.merge(`${widgets}/small`, { metadata: { annotations: { seen: 'yes' } } });
  expect((await objects.take(1)).map(({ type }) => type)).toEqual(['MODIFIED']);
  await client.merge(path, { spec: { names: { shortNames: ['wdg'] } } });
  expect(await objects.rest()).toEqual([]);
});

it('deletes all objects before the CRD, and then stops serving', async () => {
  const stream = await client.watch(`${definitions}?watch=1`);
  const objects = await client.watch(`${widgets}?watch=1`);
  const deleted = await client.delete(`${definitions}/widgets.example.com`);
  expect(deleted.body.metadata.finalizers).toEqual(['customresourcecleanup.apiextensions.k8s.io']);
  expect((await objects.take(4)).map(({ type }) => type)).toEqual(['ADDED', 'ADDED', 'DELETED', 'DELETED']);
  const events = await stream.take(4);
  expect(events.map(({ type }) => type)).toEqual(['ADDED', 'MODIFIED', 'MODIFIED', 'DELETED']);
  expect(events[2]?.object.status.conditions).toContainEqual(
    expect.objectContaining({ type: 'Terminating', status: 'True', reason: 'InstanceDeletionInProgress' }),
  );
  stream.close();
  expect(await objects.rest()).toEqual([]);
  expect((await client.get(widgets)).status).toBe(404);
});

it('rejects new objects while the CRD is terminating, and deletes it after the last one', async () => {
  const path = `${definitions}/widgets.example.com`;
  await client.create(definitions, definition);
  const held = { ...widget('held', { size: 1 }), metadata: { name: 'held', finalizers: ['example.com/hold'] } };
  expect((await client.create(widgets, held)).status).toBe(201);
  await client.delete(path);
  const message =
    'widgets.example.com "late" is forbidden: create not allowed while custom resource definition is terminating';
  const late = widget('late', { size: 1 });
  expect(await client.create(widgets, late)).toMatchObject({ status: 403, body: { reason: 'Forbidden', message } });
  const headers = { 'content-type': 'application/apply-patch+yaml' };
  const applied = await client.merge(`${widgets}/late?fieldManager=m`, late, { headers });
  expect(applied).toMatchObject({ status: 403, body: { reason: 'Forbidden', message } });
  const objects = await client.watch(`${widgets}?watch=1`);
  expect((await client.merge(`${widgets}/held`, { spec: { size: 2 } })).status).toBe(200);
  await client.merge(`${widgets}/held`, { metadata: { finalizers: null } });
  expect((await objects.rest()).map(({ type }) => type)).toEqual(['ADDED', 'MODIFIED', 'DELETED']);
  expect((await client.get(path)).status).toBe(404);
});

it('still serves the objects of a terminating CRD after a start from a snapshot', async () => {
  await client.create(definitions, definition);
  const held = { ...widget('held', { size: 1 }), metadata: { name: 'held', finalizers: ['example.com/hold'] } };
  await client.create(widgets, held);
  await client.delete(`${definitions}/widgets.example.com`);
  await using next = await startApiServer({ snapshot: api.snapshot() });
  await using nextClient = new ApiClient(next);
  expect((await nextClient.merge(`${widgets}/held`, { metadata: { finalizers: null } })).status).toBe(200);
  expect((await nextClient.get(`${definitions}/widgets.example.com`)).status).toBe(404);
});

it('prunes and defaults by the storage version, whichever version is requested', async () => {
  const [version] = definition.spec.versions;
  const properties = { size: { type: 'integer' }, color: { type: 'string' }, weight: { type: 'integer', default: 7 } };
  const openAPIV3Schema = { type: 'object', properties: { spec: { type: 'object', properties } } };
  const versions = [version, { name: 'v2', served: true, storage: false, schema: { openAPIV3Schema } }];
  const names = { plural: 'crates', kind: 'Crate' };
  const metadata = { name: 'crates.example.com' };
  await client.create(definitions, { ...definition, metadata, spec: { ...definition.spec, names, versions } });
  const crates = '/apis/example.com/v2/namespaces/default/crates';
  const crate = { apiVersion: 'example.com/v2', kind: 'Crate', metadata: { name: 'c' }, spec: { size: 1 } };
  expect((await client.create(crates, crate)).body.spec).toEqual({ size: 1, color: 'red' });
  expect((await client.get(`${crates}/c`)).body.spec).toEqual({ size: 1, color: 'red' });
});

describe('a no-op write', () => {
  const gadgets = '/apis/example.com/v1/namespaces/default/gadgets';
  const path = `${definitions}/gadgets.example.com`;
  const applied = { headers: { 'content-type': 'application/apply-patch+yaml' } };
  const [version] = definition.spec.versions;
  const gadget = { apiVersion: 'example.com/v1', kind: 'Gadget', metadata: { name: 'g' }, spec: { size: 1 } };
  const revisionOf = ({ body }: ApiResponse): number => Number(body.metadata.resourceVersion);

  beforeAll(async () => {
    const names = { plural: 'gadgets', kind: 'Gadget' };
    const metadata = { name: 'gadgets.example.com' };
    await client.create(definitions, { ...definition, metadata, spec: { ...definition.spec, names } });
    await client.merge(`${gadgets}/g?fieldManager=m`, gadget, applied);
  });

  it.each<{ change: string; versions: object[] }>([
    {
      change: 'storage version',
      versions: [
        { ...version, storage: false },
        { ...version, name: 'v2' },
      ],
    },
    {
      change: 'default',
      versions: [
        { ...version, storage: false, schema: { openAPIV3Schema: withDefault('weight', 7) } },
        { ...version, name: 'v2', schema: { openAPIV3Schema: withDefault('weight', 7) } },
      ],
    },
  ])('rewrites the object after a change of the $change, and only then', async ({ versions }) => {
    await client.merge(path, { spec: { versions } });
    await new Promise((done) => setImmediate(done));
    const read = await client.get(`${gadgets}/g`);
    const written = await client.put(`${gadgets}/g`, read.body);
    expect(revisionOf(written)).toBeGreaterThan(revisionOf(read));
    expect(written.body).toMatchObject({ spec: read.body.spec, metadata: { generation: 1 } });
    expect((await client.put(`${gadgets}/g`, written.body)).body).toEqual(written.body);
    expect((await client.merge(`${gadgets}/g?fieldManager=m`, gadget, applied)).body).toEqual(written.body);
  });

  it('also rewrites the object when it is an apply', async () => {
    await client.merge(path, { spec: { versions: [version, { ...version, name: 'v2', storage: false }] } });
    await new Promise((done) => setImmediate(done));
    const read = await client.get(`${gadgets}/g`);
    const written = await client.merge(`${gadgets}/g?fieldManager=m`, gadget, applied);
    expect(revisionOf(written)).toBeGreaterThan(revisionOf(read));
    expect((await client.merge(`${gadgets}/g?fieldManager=m`, gadget, applied)).body).toEqual(written.body);
  });

  it.each<{ metadata: object; rests: boolean }>([
    { metadata: { labels: { a: 'b' } }, rests: true },
    { metadata: { labels: { a: 'b' }, annotations: {} }, rests: false },
    { metadata: { finalizers: [] }, rests: false },
  ])('is a change each time if an apply has empty metadata: $metadata', async ({ metadata, rests }) => {
    const body = { ...gadget, metadata: { name: 'rest', ...metadata } };
    const apply = (): Promise<ApiResponse> => client.merge(`${gadgets}/rest?fieldManager=m`, body, applied);
    await apply();
    const [once, again] = [await apply(), await apply()];
    expect(revisionOf(again) === revisionOf(once)).toBe(rests);
    expect(again.body.metadata.generation).toBe(1);
  });

  it('is needed before an apply once a version in managedFields has been removed', async () => {
    const newer = { ...gadget, apiVersion: 'example.com/v2' };
    await client.merge(`${gadgets.replace('v1', 'v2')}/g?fieldManager=newer`, newer, applied);
    await client.merge(`${path}/status`, { status: { storedVersions: ['v1'] } });
    expect((await client.merge(path, { spec: { versions: [version] } })).status).toBe(200);
    await new Promise((done) => setImmediate(done));
    expect(await client.merge(`${gadgets}/g?fieldManager=m`, gadget, applied)).toMatchObject({
      status: 500,
      body: { message: 'request to convert CR to an invalid group/version: example.com/v2' },
    });
    const written = await client.put(`${gadgets}/g`, (await client.get(`${gadgets}/g`)).body);
    expect(written.body.metadata.managedFields).toBeUndefined();
    expect((await client.merge(`${gadgets}/g?fieldManager=m`, gadget, applied)).status).toBe(200);
  });
});

describe('/scale of a custom resource without replicas', () => {
  const boats = '/apis/example.com/v1/namespaces/default/boats';
  const empty = 'the spec replicas field ".spec.oars" cannot be empty';

  beforeAll(async () => {
    const counted = { type: 'object', properties: { oars: { type: 'integer' } } };
    const openAPIV3Schema = { type: 'object', properties: { spec: counted, status: counted } };
    const paths = { specReplicasPath: '.spec.oars', statusReplicasPath: '.status.oars' };
    const version = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } };
    const names = { plural: 'boats', kind: 'Boat' };
    const versions = [{ ...version, subresources: { status: {}, scale: paths } }];
    const metadata = { name: 'boats.example.com' };
    await client.create(definitions, { ...definition, metadata, spec: { ...definition.spec, names, versions } });
    await client.create(boats, { apiVersion: 'example.com/v1', kind: 'Boat', metadata: { name: 'b' }, spec: {} });
  });

  it('reports that the field is missing, and does not default it', async () => {
    expect(await client.get(`${boats}/b/scale`)).toMatchObject({
      status: 500,
      body: {
        reason: 'InternalError',
        message: 'Internal error occurred: the spec replicas field ".spec.oars" does not exist',
      },
    });
    const rejected = { status: 400, body: { reason: 'BadRequest', message: empty } };
    expect(await client.merge(`${boats}/b/scale`, { metadata: { labels: { a: 'b' } } })).toMatchObject(rejected);
    expect((await client.get(`${boats}/b`)).body.spec).toEqual({});
  });

  it('accepts replicas from a patch, but not from an apply', async () => {
    const given = await client.merge(`${boats}/b/scale`, { spec: { replicas: 2 } });
    expect(given).toMatchObject({ status: 200, body: { kind: 'Scale', spec: { replicas: 2 } } });
    const scale = { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name: 'b' }, spec: { replicas: 4 } };
    const headers = { 'content-type': 'application/apply-patch+yaml' };
    const applied = await client.merge(`${boats}/b/scale?fieldManager=m&force=true`, scale, { headers });
    const reason = 'request to convert CR to an invalid group/version: autoscaling/v1';
    expect(applied).toMatchObject({ status: 500, body: { message: expect.stringContaining(reason) } });
    expect((await client.get(`${boats}/b`)).body.spec).toEqual({ oars: 2 });
  });

  it('accepts integers only', async () => {
    const { status, body } = await client.merge(`${boats}/b/scale`, { spec: { replicas: 1.5 } });
    expect([status, body.message]).toEqual([400, expect.stringContaining('ScaleSpec.spec.replicas of type int32')]);
  });

  it('rejects a strategic merge patch', async () => {
    const headers = { 'content-type': 'application/strategic-merge-patch+json' };
    expect((await client.merge(`${boats}/b/scale`, { spec: { replicas: 2 } }, { headers })).status).toBe(415);
  });
});

it('ignores a mismatched uid in a patch of the status of a custom resource, and only there', async () => {
  await using server = await startApiServer();
  await using own = new ApiClient(server);
  await own.create(definitions, definition);
  await expect.poll(async () => (await own.get(widgets)).status).toBe(200);
  const { metadata } = (await own.create(widgets, widget('w', { size: 1 }))).body;
  const foreign = { ...widget('w', { size: 1 }), metadata: { name: 'w', uid: 'another' }, status: { ready: true } };
  const written = { status: 200, body: { metadata: { uid: metadata.uid }, status: { ready: true } } };
  const apply = { body: foreign, headers: { 'content-type': 'application/apply-patch+yaml' } };
  expect(await own.send('PATCH', `${widgets}/w/status?fieldManager=test`, apply)).toMatchObject(written);
  expect(await own.merge(`${widgets}/w/status`, foreign)).toMatchObject(written);
  expect((await own.merge(`${widgets}/w`, foreign)).status).toBe(422);
});
