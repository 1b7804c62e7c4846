/** A server-side apply in an older version, of a list without keys whose items have fields that only the newer version shows. */
import { customResource, Operator, Type } from '@k8sop/operator';
import { testOperator } from '@k8sop/operator/testing';
import { expect, it } from 'vitest';

const route = { path: Type.String(), port: Type.Integer() };
const Site = customResource({
  group: 'example.com',
  version: 'v2',
  kind: 'Site',
  spec: Type.Object({ routes: Type.Array(Type.Object({ ...route, public: Type.Optional(Type.Boolean()) })) }),
  versions: {
    v1: {
      spec: Type.Object({ routes: Type.Array(Type.Object(route)) }),
      up: ({ spec }) => ({ spec }),
      down: ({ spec }) => ({ spec: { routes: spec.routes.map(({ path, port }) => ({ path, port })) } }),
    },
  },
});

it('rejects an apply that replaces such an item, also from the manager of its hidden fields, and accepts an edit', async () => {
  await using t = await testOperator(Operator.for(Site).reconcile(async () => {}));
  const other = { path: '/b', port: 2 };
  const applyInV1 = (...routes: (typeof other)[]) => t.apply(Site.version('v1').manifest('a', { spec: { routes } }));
  const stored = async () => (await t.get(Site, 'a'))?.spec.routes;
  await t.apply(Site.manifest('a', { spec: { routes: [{ path: '/a', port: 1, public: true }, other] } }));

  await expect(applyInV1({ path: '/admin', port: 9 }, other)).rejects.toThrow('make it in example.com/v2');
  await applyInV1({ path: '/a', port: 9 }, other);
  expect(await stored()).toEqual([{ path: '/a', port: 9, public: true }, other]);
  await applyInV1(other);
  expect(await stored()).toEqual([other]);
});
