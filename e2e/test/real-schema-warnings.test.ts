/** The rules and warnings of `customResource()`, and the reference's table of keywords that differ, agree with a real API server. */
import { cel, customResource, immutable, Raw, withRules } from '@k8sop/builders/crd';
import { type TSchema, Type } from 'typebox';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const group = 'schema-warnings.example.com';
const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const probes = `/apis/${group}/v1/namespaces/default/probes?dryRun=All`;
const Event = Type.Enum(['push', 'v1.0']);
const fields = {
  on: Type.Union([Event, Type.Array(Event)]),
  rule: withRules(Type.Number(), cel('self >= 0.1')),
  above: Type.Number({ exclusiveMinimum: 0.5 }),
  below: Type.Number({ exclusiveMaximum: 0.5 }),
  host: Type.String({ format: 'hostname' }),
  uri: Type.String({ format: 'uri' }),
  space: Type.String({ pattern: String.raw`^\s$` }),
  raw: Raw(),
  zone: immutable(Type.String()),
  owner: immutable(Type.Union([Type.String(), Type.Null()])),
  storage: Type.Union([
    Type.Object({ type: Type.Literal('disk'), class: Type.Optional(immutable(Type.String())) }),
    Type.Object({ type: Type.Literal('bucket') }),
  ]),
  nullable: Raw(undefined, { nullable: true }),
};
const Probe = customResource({ group, version: 'v1', kind: 'Probe', spec: Type.Partial(Type.Object(fields)) });

const resources = new AsyncDisposableStack();
let api: ApiClient;
const create = (spec: object) => api.send('POST', probes, Probe.manifest('a', { spec }));

beforeAll(async () => {
  api = resources.use(new ApiClient(resources.use(await sharedControlPlane()).access));
  await api.create(crds, Probe.crd());
  await vi.waitFor(() => api.create(probes, Probe.manifest('a', { spec: {} })), { timeout: 60_000 });
}, 180_000);
afterAll(() => resources.disposeAsync(), 60_000);

it.each([
  [{ on: 'v1.0' }, 201],
  [{ on: ['push', 'v1.0'] }, 201],
  [{ on: 'v1x0' }, 422],
  [{ on: ['pull'] }, 422],
  [{ on: true }, 422],
  [{ rule: 0 }, 422],
  [{ rule: 1 }, 201],
  [{ above: 0 }, 422],
  [{ below: 0 }, 422],
  [{ host: 'db-1' }, 422],
  [{ uri: '/a' }, 201],
  [{ space: '\u00a0' }, 422],
])('responds to the spec %j with %i', async (spec, status) => {
  expect((await create(spec)).status).toBe(status);
});

const disk = (fields: object) => ({ storage: { type: 'disk', ...fields } });

it.each<[string, object, object, number]>([
  ['set later', {}, { zone: 'a' }, 200],
  ['removed', { zone: 'a' }, {}, 422],
  ['replaced by null', { owner: 'a' }, { owner: null }, 422],
  ['removed from a member of a union', disk({ class: 'a' }), disk({}), 422],
  ['removed with its member of a union', disk({ class: 'a' }), { storage: { type: 'bucket' } }, 422],
  ['absent while the member changes', disk({}), { storage: { type: 'bucket' } }, 200],
])('responds to an immutable value that is %s', async (title, spec, changed, status) => {
  const name = title.replaceAll(' ', '-');
  const stored = `/apis/${group}/v1/namespaces/default/probes`;
  const { metadata } = await api.create(stored, Probe.manifest(name, { spec }));
  const object = { ...Probe.manifest(name, { spec: changed }), metadata };
  expect((await api.send('PUT', `${stored}/${name}`, object)).status).toBe(status);
});

it('prunes null in Raw(), unless it is nullable', async () => {
  expect((await create({ raw: null, nullable: null })).body['spec']).toEqual({ nullable: null });
});

const chartWith = (field: TSchema) =>
  customResource({ group, version: 'v1', kind: 'Chart', spec: Type.Object({ field }) });

it.each<[string, TSchema, string]>([
  ['a rule on Raw()', Raw(), 'self == oldSelf'],
  ['a rule on a list of Raw()', Type.Array(Raw()), 'self == oldSelf'],
  ['a key pattern on Raw()', Type.Record(Type.String(), Raw()), "self.all(key, key.matches('^a'))"],
])('rejects %s, as the API server does', async (_, field, rule) => {
  expect(() => chartWith(withRules(field, cel(rule)))).toThrow('without a type');
  const marked = JSON.stringify(chartWith({ ...field, title: 'rule' }).crd());
  const crd = JSON.parse(marked.replace('"title":"rule"', `"x-kubernetes-validations":${JSON.stringify([{ rule }])}`));
  expect((await api.send('POST', `${crds}?dryRun=All`, crd)).status).toBe(422);
});

it('accepts a rule on an open object, as the API server does', async () => {
  const Chart = chartWith(immutable(Type.Object({}, { additionalProperties: true })));
  expect((await api.send('POST', `${crds}?dryRun=All`, Chart.crd())).status).toBe(201);
});
