/**
 * Our applies send `fieldValidation=Ignore`, which spares the API server a second parse. That is safe only while an apply treats unknown
 * fields alike at each level. `npm run test:release -- versions` runs this file on each version.
 */
import { startApiServer } from '@k8sop/apiserver';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { type ApiAccess, ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const namespace = 'unknown-fields';
const group = `${namespace}.example.com`;
const levels = ['Strict', 'Warn', 'Ignore'];

const string = { type: 'string' };
const objectOf = (properties: object, more: object = {}) => ({ type: 'object', properties, ...more });
const embedded = { 'x-kubernetes-embedded-resource': true };
const open = { 'x-kubernetes-preserve-unknown-fields': true };
const keyed = { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['name'] };
const item = objectOf({ name: string }, { required: ['name'] });
const openAPIV3Schema = objectOf({
  spec: objectOf({
    atomicList: { type: 'array', items: item },
    keyedList: { type: 'array', items: item, ...keyed },
    atomicMap: objectOf({ name: string }, { 'x-kubernetes-map-type': 'atomic' }),
    map: { type: 'object', additionalProperties: item },
    open: objectOf({ closed: item }, open),
    resource: objectOf({ spec: item }, embedded),
    openResource: { type: 'object', ...embedded, ...open },
  }),
  status: objectOf({ phase: string, items: { type: 'array', items: item } }),
});
const crd = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `things.${group}` },
  spec: {
    group,
    scope: 'Namespaced',
    names: { kind: 'Thing', plural: 'things' },
    versions: [{ name: 'v1', served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema } }],
  },
};

const named = { name: 'a' };
const labels = { app: 'a' };
const owner = { apiVersion: 'v1', kind: 'Namespace', name: namespace, uid: 'a' };
const resource = { apiVersion: 'example.com/v1', kind: 'Part', metadata: named };
const pod = { containers: [{ name: 'a', image: 'a:1' }], tolerations: [{ key: 'a', operator: 'Exists' }] };

/** Valid content, for the object and for its status. */
const samples = {
  Deployment: {
    type: { apiVersion: 'apps/v1', kind: 'Deployment' },
    path: `/apis/apps/v1/namespaces/${namespace}/deployments`,
    spec: { replicas: 0, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
    status: { conditions: [{ type: 'Tested', status: 'True' }] },
  },
  Thing: {
    type: { apiVersion: `${group}/v1`, kind: 'Thing' },
    path: `/apis/${group}/v1/namespaces/${namespace}/things`,
    spec: {
      atomicList: [named],
      keyedList: [named],
      atomicMap: named,
      map: { a: named },
      open: { closed: named },
      resource: { ...resource, spec: named },
      openResource: resource,
    },
    status: { phase: 'Ready', items: [named] },
  },
};
type Kind = keyof typeof samples;

const inEachKind = ['', 'metadata', 'metadata.ownerReferences.0', 'spec', 'status'];
const inDeployment = ['selector', 'template.metadata', 'template.spec.containers.0', 'template.spec.tolerations.0'];
const inThing = ['atomicList.0', 'keyedList.0', 'atomicMap', 'map.a'];
const inResources = ['resource', 'resource.metadata', 'resource.spec', 'openResource.metadata'];
const places: Readonly<Record<Kind, readonly string[]>> = {
  Deployment: [...inEachKind, ...inDeployment.map((place) => `spec.${place}`), 'status.conditions.0'],
  Thing: [...inEachKind, ...[...inThing, ...inResources].map((place) => `spec.${place}`), 'status.items.0'],
};
const kinds = Object.keys(samples) as Kind[];
const targets = ['new', 'stored', 'stored/status'];

/** The sample, with the field `typo` at `place`, if there is one. */
function manifestOf(kind: Kind, name: string, place?: string): object {
  const { type, spec, status } = samples[kind];
  const manifest = JSON.parse(JSON.stringify({ ...type, metadata: { name, ownerReferences: [owner] }, spec, status }));
  if (place === undefined) return manifest;
  const steps = place.split('.').filter((step) => step !== '');
  steps.reduce((parent, step) => parent[step], manifest).typo = 'a';
  return manifest;
}

async function embeddedAccess(resources: AsyncDisposableStack): Promise<ApiAccess> {
  const api = resources.use(await startApiServer());
  return { url: api.url, ca: api.ca, token: api.token() };
}

async function realAccess(resources: AsyncDisposableStack): Promise<ApiAccess> {
  return resources.use(await sharedControlPlane()).access;
}

describe.each([
  ['the embedded server', embeddedAccess],
  ['a real control plane', realAccess],
])('an apply to %s', { timeout: 60_000 }, (_server, accessOf) => {
  const resources = new AsyncDisposableStack();
  let api: ApiClient;

  beforeAll(async () => {
    api = resources.use(new ApiClient(await accessOf(resources)));
    await api.create('/api/v1/namespaces', { metadata: { name: namespace } });
    await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', crd);
    for (const { type, path, spec } of Object.values(samples)) {
      const stored = { ...type, metadata: { name: 'stored' }, spec };
      await vi.waitFor(() => api.patch(`${path}/stored?fieldManager=test`, stored, 'apply'), 60_000);
    }
  }, 240_000);
  afterAll(() => resources.disposeAsync());

  /** For each level, `accepted`, or the error of a dry run. */
  async function outcomesOf(kind: Kind, target: string, place?: string): Promise<string[]> {
    const body = manifestOf(kind, target.replace('/status', ''), place);
    const responses = levels.map((level) => {
      const query = `fieldManager=test&force=true&dryRun=All&fieldValidation=${level}`;
      return api.send('PATCH', `${samples[kind].path}/${target}?${query}`, body, 'apply');
    });
    return (await Promise.all(responses)).map(({ status, body: { message } }) =>
      status < 400 ? 'accepted' : `${status} ${message}`,
    );
  }

  describe.each(kinds.flatMap((kind) => targets.map((target) => [kind, target] as const)))(
    'of %s %s',
    (kind, target) => {
      it('accepts the sample at each level', async () => {
        expect(await outcomesOf(kind, target)).toEqual(levels.map(() => 'accepted'));
      });

      it.each(places[kind])("rejects an unknown field in '%s' alike at each level", async (place) => {
        const outcomes = await outcomesOf(kind, target, place);
        expect(outcomes).toEqual(levels.map(() => outcomes[0]));
        expect(outcomes[0]).toContain('typo');
      });
    },
  );

  // A real API server accepts this field, even with Strict.
  it.each(targets)('treats an unknown field below x-kubernetes-preserve-unknown-fields alike in %s', async (target) => {
    const outcomes = await outcomesOf('Thing', target, 'spec.open.closed');
    expect(outcomes).toEqual(levels.map(() => outcomes[0]));
  });
});
