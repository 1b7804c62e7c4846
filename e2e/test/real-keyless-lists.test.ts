/** A write in an older version loses no data of a list without keys, on a real control plane. */
import { customResource, Operator, Type } from '@k8sop/operator';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { partsOf } from '../../packages/internal/operator-core/src/operator-settings.ts';
import { serveWebhooksLocally } from '../../packages/internal/webhooks/src/server/local-webhooks.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const group = 'keyless-lists.example.com';
const route = { path: Type.String(), port: Type.Integer() };
const flag = Type.Optional(Type.Boolean());
/** v1 shows neither the field `public` nor the gRPC routes. */
const Site = customResource({
  group,
  version: 'v2',
  kind: 'Site',
  spec: Type.Object({ routes: Type.Array(Type.Object({ ...route, public: flag, grpc: flag })) }),
  versions: {
    v1: {
      spec: Type.Object({ routes: Type.Array(Type.Object(route)) }),
      up: ({ spec }) => ({ spec }),
      down: ({ spec }) => ({
        spec: { routes: spec.routes.filter(({ grpc }) => !grpc).map(({ path, port }) => ({ path, port })) },
      }),
    },
  },
});
const crd = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/sites.${group}`;
const admission = '/apis/admissionregistration.k8s.io/v1';
const sites = (version: string): string => `/apis/${group}/${version}/namespaces/default/sites`;
const rejection = new RegExp(`422 .*make it in ${group}/v2`);
const home = { path: '/', port: 80 };
const admin = { path: '/admin', port: 9 };

const resources = new AsyncDisposableStack();
let api: ApiClient;

const apply = (version: string, name: string, routes: readonly object[]) =>
  api.patch(
    `${sites(version)}/${name}?fieldManager=git`,
    { apiVersion: `${group}/${version}`, kind: 'Site', metadata: { name }, spec: { routes } },
    'apply',
  );
const editInV1 = (name: string, routes: readonly object[]) => api.patch(`${sites('v1')}/${name}`, { spec: { routes } });
const specOf = async (name: string): Promise<unknown> => (await api.get(`${sites('v2')}/${name}`))?.['spec'];

beforeAll(async () => {
  api = resources.use(new ApiClient(resources.use(await sharedControlPlane()).access));
  const { controllers } = partsOf(Operator.for(Site).reconcile(async () => {}));
  const webhooks = resources.use(await serveWebhooksLocally(controllers.map(({ spec }) => spec)));
  const [converted, ...configurations] = webhooks.manifests;
  await api.patch(`${crd}?fieldManager=test`, { ...converted }, 'apply');
  const paths = configurations.map(({ kind }) => `${admission}/${kind.toLowerCase()}s/${group}`);
  for (const [index, object] of configurations.entries())
    await api.patch(`${paths[index]}?fieldManager=test`, { ...object, metadata: { name: group } }, 'apply');
  // The other users of the control plane must not meet a CRD whose conversion webhook is gone.
  resources.defer(async () => {
    for (const path of [...paths, crd]) await api.delete(path);
    await vi.waitUntil(async () => (await api.get(crd)) === undefined, { timeout: 30_000 });
  });
  await vi.waitFor(() => apply('v2', 'first', [home]), { timeout: 30_000 });
}, 180_000);
afterAll(() => resources.disposeAsync(), 60_000);

/** The API server calls a new webhook only after a moment, so each attempt stores the routes again. */
const expectRejected = (name: string, routes: readonly object[], write: () => Promise<unknown>): Promise<void> =>
  vi.waitFor(
    async () => {
      await api.send('DELETE', `${sites('v2')}/${name}`);
      await apply('v2', name, routes);
      await expect(write()).rejects.toThrow(rejection);
    },
    { timeout: 30_000, interval: 200 },
  );

it('rejects a write in v1 that would delete a hidden item', async () => {
  const routes = [home, { path: '/rpc', port: 50, grpc: true }];
  await expectRejected('hidden', routes, () => editInV1('hidden', [home, admin]));
  expect(await specOf('hidden')).toEqual({ routes });
});

it.each([
  ['patch', editInV1],
  ['apply', (name: string, routes: readonly object[]) => apply('v1', name, routes)],
])('rejects each %s in v1 that replaces an item with hidden fields, and accepts an edit', async (name, write) => {
  await expectRejected(name, [{ ...home, public: true }], () => write(name, [admin]));
  await write(name, [{ ...home, port: 81 }]);
  expect(await specOf(name)).toEqual({ routes: [{ ...home, port: 81, public: true }] });
});
