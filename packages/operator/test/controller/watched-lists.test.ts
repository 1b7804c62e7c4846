/** `ctx.list` with `watch` and `namespaceSelector`, and events on the listed objects. */
import { ConfigMap, Event, Namespace, Node, ServiceAccount } from '@k8sop/builders/kinds';
import { type Context, customResource, type ListOptions, Operator, Type } from '@k8sop/operator';
import { checkRecovery, type OperatorTest, planUpdate } from '@k8sop/operator/testing';
import { describe, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const Router = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'Router',
  spec: Type.Object({ options: Type.String() }),
  status: Type.Object({ routes: Type.Optional(Type.String()) }),
});
type Ctx = Context<typeof Router>;

const router = (name: string, options: object, namespace = 'default') =>
  Router.manifest(name, { metadata: { namespace }, spec: { options: JSON.stringify(options) } });
const route = (namespace: string, name: string, labels: Record<string, string> = { router: 'edge' }, to = 'x') =>
  ConfigMap.manifest(name, { metadata: { namespace, labels }, data: { to } });
const team = (name: string, value: string, labels = {}) =>
  Namespace.manifest(name, { metadata: { labels: { team: value, ...labels } } });
const edge = { labels: 'router=edge', watch: true };
const ofShop = { ...edge, namespaceSelector: { matchLabels: { team: 'shop' } } };
const patience = { timeout: 30_000 };

/** Each Router lists with the options in its spec, and shows the result or the error in its status. */
function routing() {
  const reconciles: Pick<Ctx, 'name' | 'triggers'>[] = [];
  const bare = Operator.for(Router).reconcile(async (ctx) => {
    reconciles.push({ name: ctx.name, triggers: ctx.triggers });
    const routes = await ctx.list(ConfigMap, JSON.parse(ctx.resource.spec.options) as ListOptions).then(
      (found) => found.map(({ metadata, data }) => `${metadata.namespace}/${metadata.name}=${data?.['to']}`).join(),
      (error: Error) => error.message,
    );
    await ctx.setStatus({ routes });
  });
  const operator = bare.uses(ConfigMap, ['list', 'watch']).uses(Namespace, ['list', 'watch']);
  return { bare, operator, reconciles };
}

async function expectRoutes(t: OperatorTest, routes: string, namespace = 'default'): Promise<void> {
  await t.until(Router, 'edge', ({ status }) => status?.routes === routes, { namespace });
  await t.idle();
}

const requestsFor = (t: OperatorTest, resource: string, verb: string) =>
  t.api.trace.requests({ user: 'operator' }).filter((one) => one.resource === resource && one.verb === verb);

describe('a watched list', () => {
  it.each([
    ['without a cache', ({ operator }: ReturnType<typeof routing>) => operator],
    ['with a cache', ({ bare }: ReturnType<typeof routing>) => bare.owns({ kind: ConfigMap, metadataOnly: false })],
  ])('reconciles only its reader when an object enters, changes or leaves, %s', async (_, declare) => {
    const made = routing();
    await using t = await testOperator(declare(made), { rights: 'manifests' });
    await t.apply(team('away', 'none'));
    await t.apply(router('edge', edge));
    await t.apply(router('other', { selector: { matchLabels: { router: 'other' } }, watch: true }));
    await expectRoutes(t, '');
    made.reconciles.length = 0;

    await t.apply(route('away', 'a'));
    await t.apply(route('default', 'b', {}));
    await t.apply(route('default', 'a'));
    await expectRoutes(t, 'default/a=x');
    await t.apply(route('default', 'a', undefined, 'y'));
    await expectRoutes(t, 'default/a=y');
    await t.apply(route('default', 'a', { router: 'none' }));
    await expectRoutes(t, '');
    await t.apply(route('default', 'b'));
    await expectRoutes(t, 'default/b=x');
    await t.delete(ConfigMap, 'b');
    await expectRoutes(t, '');

    const causes = made.reconciles.map(({ name, triggers }) => `${name}: ${triggers.map((one) => one.name).join()}`);
    expect(causes).toEqual(['edge: a', 'edge: a', 'edge: a', 'edge: b', 'edge: b']);
    expect(t.api.closeWatches({ resource: 'configmaps' })).toBe(1);
  });

  it('ends when a reconcile succeeds without it', async () => {
    const { operator } = routing();
    await using t = await testOperator(operator);
    await t.apply(route('default', 'a'));
    await t.apply(router('edge', edge));
    await expectRoutes(t, 'default/a=x');
    await t.apply(router('edge', { labels: 'router=none' }));
    await expectRoutes(t, '');
    t.api.trace.clear();
    await t.apply(route('default', 'b'));
    await t.idle();
    expect(requestsFor(t, 'configmaps', 'list')).toEqual([]);
  });

  it('with owned is triggered by a change of a child, but not by its own write or a stranger', async () => {
    let reconciles = 0;
    const operator = Operator.for(Router)
      .uses(ServiceAccount, ['get', 'list', 'watch', 'create', 'patch'])
      .reconcile(async (ctx) => {
        reconciles += 1;
        await ctx.list(ServiceAccount, { owned: true, watch: true });
        const annotations = { generation: String(ctx.resource.metadata.generation) };
        await ctx.apply(ServiceAccount.manifest('child', { metadata: { annotations } }));
      });
    await using t = await testOperator(operator);
    await t.apply(router('edge', {}));
    await t.idle();
    reconciles = 0;
    await t.apply(router('edge', { changed: true }));
    await t.apply(ServiceAccount.manifest('stranger', {}));
    await t.idle();
    expect(reconciles).toBe(1);
    await t.apply(ServiceAccount.manifest('child', { metadata: { labels: { edited: 'yes' } } }));
    await t.idle();
    expect(reconciles).toBe(2);
  });

  it('notices that an object is gone which came and went while the watch was down', async () => {
    const { operator, reconciles } = routing();
    await using t = await testOperator(operator);
    await t.apply(router('edge', { labels: 'none', watch: true }));
    await t.apply(router('other', { labels: 'router=other', watch: true }));
    await expectRoutes(t, '');
    const outage = t.api.inject({ verb: 'watch', resource: 'configmaps' }, { status: 500 });
    t.api.closeWatches({ resource: 'configmaps' });
    await t.apply(route('default', 'a'));
    await t.apply(router('edge', edge));
    await t.until(Router, 'edge', ({ status }) => status?.routes === 'default/a=x');
    reconciles.length = 0;
    await t.delete(ConfigMap, 'a');
    t.api.compact();
    outage.remove();
    await expectRoutes(t, '');
    expect(reconciles.map(({ name }) => name)).toEqual(['edge']);
  });

  it('names the lines to add if RBAC denies its watches', async () => {
    const operator = routing().bare.uses(ConfigMap, ['list']).uses(Namespace, ['list']);
    await using t = await testOperator(operator, { rights: 'manifests' });
    await t.apply(team('a', 'shop'));
    await t.apply(route('a', 'a'));
    await t.apply(router('edge', ofShop));
    await expectRoutes(t, 'a/a=x');
    const messages = async () => JSON.stringify(await t.list(Event));
    for (const kind of ['ConfigMap', 'Namespace']) {
      await expect.poll(messages, patience).toContain(`add .uses(${kind}, ['list', 'watch'])`);
      expect(t.rbac().missing).toContain(`.uses(${kind}, ['watch'])`);
    }
  });

  it('works in a plan and passes checkRecovery', async () => {
    const { operator } = routing();
    const scenario = async (t: OperatorTest): Promise<void> => {
      await t.apply(team('a', 'bank'));
      await t.apply(route('a', 'a'));
      await t.apply(router('edge', ofShop));
      await t.apply(team('a', 'shop'));
      await t.until(Router, 'edge', ({ status }) => status?.routes === 'a/a=x');
    };
    await checkRecovery(operator, scenario);
    await using t = await testOperator(operator);
    await scenario(t);
    const { findings } = await planUpdate(operator, { from: t, for: '1s' });
    expect(findings).toEqual([]);
  }, 120_000);
});

describe('a namespaceSelector', () => {
  it('reconciles its reader only when a namespace enters or leaves', async () => {
    const { operator, reconciles } = routing();
    await using t = await testOperator(operator, { rights: 'manifests' });
    await t.apply(team('a', 'bank'));
    await t.apply(route('a', 'a'));
    await t.apply(route('default', 'own'));
    await t.apply(router('edge', ofShop));
    await expectRoutes(t, '');
    reconciles.length = 0;
    await t.apply(route('a', 'a', undefined, 'y'));
    await t.idle();
    await t.apply(team('a', 'shop'));
    await expectRoutes(t, 'a/a=y');
    await t.apply(team('a', 'shop', { unrelated: 'yes' }));
    await t.apply(team('b', 'bank'));
    await t.idle();
    await t.apply(team('a', 'bank'));
    await expectRoutes(t, '');
    const trigger = { reason: 'watched', kind: 'Namespace', name: 'a' };
    expect(reconciles.map(({ triggers }) => triggers)).toEqual([[trigger], [trigger]]);
  });

  it('costs two requests however many namespaces match', async () => {
    await using t = await testOperator(routing().operator, { rights: 'manifests' });
    await t.apply(team('n0', 'bank'));
    for (let index = 1; index < 20; index++) await t.apply(team(`n${index}`, 'shop'));
    for (const namespace of ['n0', 'n9', 'n10']) await t.apply(route(namespace, 'a'));
    await t.apply(router('edge', { ...ofShop, watch: false }));
    await expectRoutes(t, 'n10/a=x,n9/a=x');
    expect([requestsFor(t, 'configmaps', 'list').length, requestsFor(t, 'namespaces', 'list').length]).toEqual([1, 1]);
  });

  it.each([
    ['.namespaces()', routing().operator.namespaces('a', 'b')],
    ['.namespaceSelector()', routing().operator.namespaceSelector('shard=ours')],
  ])("selects among the operator's %s", async (_, operator) => {
    await using t = await testOperator(operator, { rights: 'manifests' });
    await t.apply(team('a', 'bank', { shard: 'ours' }));
    await t.apply(team('b', 'shop', { shard: 'ours' }));
    await t.apply(team('c', 'shop'));
    for (const namespace of ['a', 'b', 'c']) await t.apply(route(namespace, 'r'));
    await t.apply(router('edge', ofShop, 'a'));
    await expectRoutes(t, 'b/r=x', 'a');
    await t.apply(router('edge', { ...edge, namespaceSelector: {} }, 'a'));
    await expectRoutes(t, 'a/r=x,b/r=x', 'a');
    await t.delete(ConfigMap, 'r', { namespace: 'b' });
    await expectRoutes(t, 'a/r=x', 'a');
    expect(t.rbac().missing).toEqual([]);
  });

  it("means the object's own namespace if it is undefined, and throws if the object has none", async () => {
    const results: unknown[] = [];
    const list = async (ctx: Pick<Ctx, 'list'>): Promise<void> => {
      const listing = ctx.list(ConfigMap, { labels: 'router', namespaceSelector: undefined });
      results.push(await listing.then(({ length }) => length, String));
    };
    await using t = await testOperator(Operator.for(Router).reconcile(list));
    await t.apply(team('a', 'shop'));
    for (const namespace of ['a', 'default']) await t.apply(route(namespace, 'r'));
    await t.apply(router('edge', {}));
    await t.idle();
    await using ofNodes = await testOperator(Operator.for(Node).reconcile(list));
    await ofNodes.apply(Node.manifest('node', {}));
    await ofNodes.idle();
    expect(results).toEqual([1, expect.stringContaining('pass namespaceSelector ?? {}')]);
  });
});

it('ctx.list rejects options that it cannot follow, for that reader alone', async () => {
  const cases: readonly (readonly [object, string])[] = [
    [
      { namespaceSelector: { matchLabels: { team: 'a b' } } },
      'namespaceSelector {"matchLabels":{"team":"a b"}} is invalid',
    ],
    [{ namespaceSelector: null }, 'namespaceSelector null is invalid'],
    [{ selector: { matchLabels: { team: 'a'.repeat(64) } } }, 'is not a label value'],
    [{ labels: 'a in' }, 'label selector "a in" is invalid'],
    [{ namespaceSelector: {}, namespace: 'default' }, 'both namespaceSelector and namespace'],
    [{ namespaceSelector: {}, allNamespaces: true }, 'both namespaceSelector and allNamespaces'],
    [{ index: { name: 'a', value: 'b' } }, 'cannot watch an index'],
    [{ namespace: 'kube-public' }, 'cannot watch namespace kube-public'],
    [{ allNamespaces: true }, 'pass { namespaceSelector: {} }'],
  ];
  await using t = await testOperator(routing().operator.namespaces('default'));
  await t.apply(router('edge', edge));
  for (const [at, [options]] of cases.entries()) await t.apply(router(`r${at}`, { ...options, watch: true }));
  await t.apply(route('default', 'a'));
  await expectRoutes(t, 'default/a=x');
  for (const [at, [, message]] of cases.entries())
    expect((await t.get(Router, `r${at}`))?.status?.routes).toContain(message);
});

describe('an event with on', () => {
  it('is about that object, and counts for its limit', async () => {
    const operator = Operator.for(Node)
      .namespaces('a')
      .uses(ConfigMap, ['list'])
      .reconcile(async (ctx) => {
        for (const on of await ctx.list(ConfigMap, { namespace: 'a', labels: 'router' }))
          for (let index = 0; index < 26; index++) await ctx.warning('Rejected', `problem ${index}`, { on });
        await ctx.event('Done', 'all are checked');
      });
    await using t = await testOperator(operator, { rights: 'manifests' });
    await t.apply(team('a', 'shop'));
    const routes = [await t.apply(route('a', 'one')), await t.apply(route('a', 'two'))];
    await t.apply(Node.manifest('node', {}));
    await t.idle();
    const events = await t.list(Event, { namespace: 'a' });
    for (const { metadata } of routes)
      expect(events.filter((event) => JSON.stringify(event).includes(`${metadata.uid}`))).toHaveLength(25);
    expect((await t.list(Event)).map(({ reason }) => reason)).toEqual(['Done']);
  });

  it('throws for a manifest, whose events nobody would see', async () => {
    const errors: string[] = [];
    const operator = Operator.for(Router).reconcile(async (ctx) => {
      await ctx.event('Seen', 'fine', { on: route('default', 'a') as never }).catch((error) => errors.push(`${error}`));
    });
    await using t = await testOperator(operator);
    await t.apply(router('edge', {}));
    await t.idle();
    expect(errors).toEqual([expect.stringContaining('pass a result of ctx.get, ctx.list or ctx.apply')]);
  });
});
