/** `.watches()` with namespaces and labels of its own, under the RBAC rules of the generated manifests. */
import { ConfigMap, Namespace, Secret, ServiceAccount } from '@k8sop/builders';
import { expect, it } from 'vitest';
import { options, Site, site, sites } from '../children/child-fixtures.ts';
import { testOperator } from '../test-operator.ts';

const shop = [{ namespace: 'default', name: 'shop' }];

it("watches and reads a Secret outside the operator's namespaces, and nothing else there", async () => {
  const cached: string[][] = [];
  const operator = sites(async (ctx) => {
    const secret = await ctx.get(Secret, 'token', { namespace: 'shared' });
    await ctx.apply(new ConfigMap('copy').data('token', String(secret?.data?.['token'])));
  })
    .namespaces('default')
    .watches(Secret, () => [])
    .watches(
      Secret,
      (_, cache) => {
        cached.push(cache.list(Secret).map(({ metadata }) => String(metadata.name)));
        return shop;
      },
      { namespaces: ['shared'] },
    )
    .uses(Secret, ['get'], { names: ['token'] });
  await using t = await testOperator(operator, options);
  await t.apply(new Secret('local'));
  await t.apply(site());
  await t.until(ConfigMap, 'copy');
  await t.apply(new Secret('token').namespace('shared').data('token', 'new'));
  await t.until(ConfigMap, 'copy', ({ data }) => data?.['token'] === btoa('new'));
  expect(cached.at(-1)).toEqual(['local', 'token']);
  const { objects } = await operator.manifests();
  const roles = objects.filter(({ kind }) => kind === 'Role');
  expect(roles.find(({ metadata }) => metadata.namespace === 'shared')).toHaveProperty('rules', [
    { apiGroups: [''], resources: ['secrets'], verbs: ['list', 'watch'] },
    { apiGroups: [''], resources: ['secrets'], verbs: ['get'], resourceNames: ['token'] },
  ]);
});

it('caches only labelled objects, and serves their reads and their index from the cache', async () => {
  const labels = 'role=runner';
  const operator = sites(async (ctx) => {
    const listed = await ctx.list(ServiceAccount, { labels });
    const indexed = await ctx.list(ServiceAccount, { index: { name: 'all', value: 'yes' } });
    const read = await Promise.all(listed.map(({ metadata }) => ctx.get(ServiceAccount, metadata.name)));
    await ctx.apply(
      new ConfigMap('names').data('names', [...indexed, ...read].map((one) => one?.metadata.name).join()),
    );
  })
    .watches(ServiceAccount, (_, cache) => cache.list(Site), { labels })
    .index(ServiceAccount, 'all', () => ['yes']);
  await using t = await testOperator(operator, options);
  await t.apply(site());
  await t.apply(new ServiceAccount('other'));
  await t.apply(new ServiceAccount('a').label('role', 'runner'));
  await t.until(ConfigMap, 'names', ({ data }) => data?.['names'] === 'a,a');
  await t.apply(new ServiceAccount('a'));
  await t.until(ConfigMap, 'names', ({ data }) => data?.['names'] === '');
  const requests = t.api.trace.requests({ user: 'operator', resource: 'serviceaccounts' });
  expect(requests.map(({ verb }) => verb)).toEqual(['list', 'watch']);
});

it.each([
  { kind: Secret, scope: { namespaces: [] }, message: '.watches(Secret): namespaces is []; list at least one' },
  { kind: Secret, scope: { namespaces: ['Shared'] }, message: 'namespaces is ["Shared"]' },
  { kind: Namespace, scope: { namespaces: ['a'] }, message: 'the kind is cluster-scoped' },
  { kind: Secret, scope: { labels: 'a in b' }, message: 'label selector "a in b" is invalid' },
])('rejects the scope $scope', ({ kind, scope, message }) => {
  expect(() => sites(async () => {}).watches(kind as typeof Secret, () => [], scope)).toThrow(message);
});
