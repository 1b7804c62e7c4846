/** The warnings of `customResource()`, and the reference's table of cases without one, agree with a real API server. */
import { cel, customResource, immutable, IntOrString, Raw, withRules } from '@k8sop/builders/crd';
import { type TSchema, Type } from 'typebox';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/apiserver/test/harness/api-client.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const group = 'schema-warnings.example.com';
const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const probes = `/apis/${group}/v1/namespaces/default/probes?dryRun=All`;
const Event = Type.Enum(['push', 'v1.0']);
const fields = {
  on: Type.Union([Event, Type.Array(Event)]),
  minimum: Type.Number({ minimum: 0.1 }),
  maximum: Type.Number({ maximum: -1.5 }),
  rule: withRules(Type.Number(), cel('self >= 0.1')),
  above: Type.Number({ exclusiveMinimum: 0.5 }),
  below: Type.Number({ exclusiveMaximum: 0.5 }),
  host: Type.String({ format: 'hostname' }),
  uri: Type.String({ format: 'uri' }),
  space: Type.String({ pattern: String.raw`^\s$` }),
  port: Type.Intersect([IntOrString(), Type.Integer()]),
  raw: Raw(),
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
  [{ minimum: 0 }, 201],
  [{ maximum: -1 }, 201],
  [{ rule: 0 }, 422],
  [{ rule: 1 }, 201],
  [{ above: 0 }, 422],
  [{ below: 0 }, 422],
  [{ port: 'http' }, 201],
  [{ host: 'db-1' }, 422],
  [{ uri: '/a' }, 201],
  [{ space: '\u00a0' }, 422],
])('responds to the spec %j with %i', async (spec, status) => {
  expect((await create(spec)).status).toBe(status);
});

it('names the two bounds that let a wrong whole number pass', () => {
  expect(Probe.warnings.map(({ path }) => path.split('.').at(-1))).toEqual(['minimum', 'maximum']);
});

it('prunes null in Raw(), unless it is nullable', async () => {
  expect((await create({ raw: null, nullable: null })).body['spec']).toEqual({ nullable: null });
});

it.each<[string, TSchema, boolean]>([
  ['a rule on Raw()', immutable(Raw()), true],
  ['a rule on a list of Raw()', immutable(Type.Array(Raw())), true],
  ['a key pattern on Raw()', Type.Record(Type.String({ pattern: '^a' }), Raw()), true],
  ['a rule on an open object', immutable(Type.Object({}, { additionalProperties: true })), false],
])('warns of %s exactly if the API server rejects the CRD', async (_, field, isRejected) => {
  const Chart = customResource({ group, version: 'v1', kind: 'Chart', spec: Type.Object({ field }) });
  const { status } = await api.send('POST', `${crds}?dryRun=All`, Chart.crd());
  expect([status !== 201, Chart.warnings.length > 0]).toEqual([isRejected, isRejected]);
});
