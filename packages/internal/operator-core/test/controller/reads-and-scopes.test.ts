/** Where reads are served from, which controllers run on which replica, and custom metrics. */
import { ConfigMap, Namespace, Service } from '@k8sop/builders';
import { Manager, Operator } from '@k8sop/operator-core';
import { Action, type Context, type LeadershipGate } from '@k8sop/runtime';
import { PrometheusMetrics } from '@k8sop/runtime/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { webApp, WebApp } from '../fixtures/web-app.ts';
import { RunningOperator } from '../running-operator.ts';
import { Tally } from '../tally.ts';
import { paths, type TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';
import { managedWebApps, startWithWebApps, webApps } from '../web-apps.ts';

type Ctx = Context<typeof WebApp>;
const probes = { port: 0, host: '127.0.0.1' };

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startWithWebApps();
});
afterEach(() => cluster[Symbol.asyncDispose]());

/** Never grants leadership. */
const closedGate: LeadershipGate = {
  current: undefined,
  observe: () => {},
  run: (_lead, { signal }) =>
    new Promise((resolve) => signal.addEventListener('abort', () => resolve(), { once: true })),
};

const failureOf = (promise: Promise<unknown>): Promise<unknown> => promise.then(undefined, (error: unknown) => error);
const namesOf = (all: readonly { readonly metadata: { readonly name?: string } }[]): string[] =>
  all.map(({ metadata }) => metadata.name ?? '').sort();

/** A controller that reports what it finds by the index `by`. */
const finding = (tell: (found: string) => void, who: string, value: string): Operator<typeof WebApp, never> =>
  managedWebApps(async (ctx) => {
    const found = await ctx.list(WebApp, { index: { name: 'by', value } });
    tell(`${who}: ${namesOf(found).join()}`);
    return Action.awaitChange();
  }).named(who);

describe('reads', () => {
  it('of a kind that is not declared go to the server, are counted and logged once, and start no informer', async () => {
    const seen = new Tally<unknown[]>();
    const handler = async (ctx: Ctx): Promise<Action> => {
      const live = await ctx.get(ConfigMap, 'settings');
      const all = await ctx.list(ConfigMap);
      seen.add([live?.data, all.length, await failureOf(ctx.get(ConfigMap, 'settings', { from: 'cache' }))]);
      return Action.awaitChange();
    };
    const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data: { k: 'v' } };
    await cluster.create(paths.configmaps, settings);
    await cluster.create(paths.webapps, webApp('a'));
    await using running = await RunningOperator.start(cluster, webApps(handler));
    const [first] = await seen.atLeast(1);
    expect(first).toEqual([{ k: 'v' }, 1, expect.objectContaining({ code: 'CACHE_NOT_DECLARED' })]);
    const advice = running.log.lines.filter(({ level }) => level === 'warn').map(({ msg }) => msg);
    expect(advice).toEqual([
      'a read went to the API server, because its kind is not cached; declare it with owns(), caches() or uses()',
    ]);
    expect((await running.probe('/metrics')).text).toMatch(/k8sop_live_reads_total\{[^}]*kind="ConfigMap"\} 2/);
    expect((await running.probe('/readyz?verbose')).text).not.toContain('configmaps');
  });

  it('of a kind that is declared with uses() log no warning', async () => {
    const seen = new Tally<unknown>();
    const handler = async (ctx: Ctx): Promise<void> => {
      seen.add((await ctx.get(Namespace, 'default'))?.metadata.name);
    };
    await cluster.create(paths.webapps, webApp('a'));
    await using running = await RunningOperator.start(cluster, webApps(handler).uses(Namespace, ['get']));
    expect(await seen.atLeast(1)).toEqual(['default']);
    expect(running.log.lines.filter(({ level }) => level === 'warn')).toEqual([]);
  });

  it('of Secrets and ConfigMaps get metadata from the cache, and data if that was declared', async () => {
    const seen = new Tally<unknown>();
    const handler = async (ctx: Ctx): Promise<Action> => {
      seen.add((await ctx.get(ConfigMap, 'settings'))?.data);
      seen.add(await failureOf(ctx.get(ConfigMap, 'settings', { from: 'cache' })));
      return Action.awaitChange();
    };
    await cluster.create(paths.configmaps, { metadata: { name: 'settings' }, data: { k: 'v' } });
    await cluster.create(paths.webapps, webApp('a'));
    const remedy = '.caches(ConfigMap, { metadataOnly: false })';
    await using running = await RunningOperator.start(
      cluster,
      webApps(handler).watches(ConfigMap, () => []),
    );
    const [live, refusal] = await seen.atLeast(2);
    expect([live, String(refusal)]).toEqual([{ k: 'v' }, expect.stringContaining(remedy)]);
    const told = running.log.lines.filter((line) => JSON.stringify(line).includes(remedy));
    expect(told).toEqual([]);
    await running.stop();
    const whole = webApps(handler).watches(ConfigMap, () => [], { metadataOnly: false });
    await using _whole = await RunningOperator.start(cluster, whole);
    expect((await seen.atLeast(4)).slice(2)).toEqual([{ k: 'v' }, expect.objectContaining({ data: { k: 'v' } })]);
  });

  it('of what an apply returned give a copy, so that mutating it does not corrupt the cache', async () => {
    const seen = new Tally<unknown>();
    const handler = async (ctx: Ctx): Promise<Action> => {
      const applied = (await ctx.apply(new ConfigMap('own').data('k', '1'))) as { data: Record<string, string> };
      applied.data['k'] = '2';
      await ctx.apply(new ConfigMap('own').data('k', '2'));
      seen.add((await ctx.get(ConfigMap, 'own', { from: 'live' }))?.data);
      return Action.awaitChange();
    };
    await cluster.create(paths.webapps, webApp('a'));
    const whole = webApps(handler).owns({ kind: ConfigMap, metadataOnly: false });
    await using _running = await RunningOperator.start(cluster, whole);
    expect(await seen.atLeast(1)).toEqual([{ k: '2' }]);
  });

  it('of what an apply returned contain the applied fields, also when nothing was sent and only metadata is cached', async () => {
    const seen = new Tally<unknown>();
    const handler = async (ctx: Ctx): Promise<Action> => {
      seen.add(await ctx.apply(new ConfigMap('own').data('k', '1')));
      seen.add(await ctx.apply(new ConfigMap('own').data('k', '1')));
      return Action.awaitChange();
    };
    await cluster.create(paths.webapps, webApp('a'));
    await using _running = await RunningOperator.start(cluster, webApps(handler).owns(ConfigMap));
    const [sent, skipped] = await seen.atLeast(2);
    expect(sent).toMatchObject({ kind: 'ConfigMap', data: { k: '1' } });
    expect(skipped).toEqual(sent);
  });

  it('by an index over owned objects with a label find these, and map functions find data that is cached', async () => {
    const seen = new Tally<unknown>();
    const handler = async (ctx: Ctx): Promise<Action> => {
      seen.add(namesOf(await ctx.list(ConfigMap, { index: { name: 'k', value: '1' } })));
      return Action.awaitChange();
    };
    const settings = { metadata: { name: 'settings', labels: { tier: 'web' } }, data: { k: '1' } };
    await cluster.create(paths.configmaps, settings);
    await cluster.create(paths.webapps, webApp('a'));
    const labelled = webApps(handler)
      .owns({ kind: ConfigMap, labels: 'tier=web', metadataOnly: false })
      .index(ConfigMap, 'k', ({ data }) => Object.values({ ...data }));
    await using running = await RunningOperator.start(cluster, labelled);
    expect(await seen.atLeast(1)).toEqual([['settings']]);
    await running.stop();
    const looking = webApps(async () => {})
      .owns(ConfigMap)
      .watches(
        ConfigMap,
        (_change, cache) => {
          seen.add(cache.get(ConfigMap, { namespace: 'default', name: 'settings' })?.data);
          return [];
        },
        { metadataOnly: false },
      );
    await using _looking = await RunningOperator.start(cluster, looking);
    await cluster.patch(`${paths.configmaps}/settings`, { data: { k: '2' } });
    expect((await seen.atLeast(2))[1]).toEqual({ k: '2' });
  });

  it('of a namespace that was named twice come from a single watch', async () => {
    const runs = new Tally<string>();
    const operator = webApps(async ({ name }) => runs.add(name)).namespaces('default', 'default');
    await cluster.create(paths.webapps, webApp('a'));
    await using _running = await RunningOperator.start(cluster, operator.namespaces('default'));
    await runs.atLeast(1);
    expect(cluster.api.trace.requests({ resource: 'webapps.example.com', verb: 'list' })).toHaveLength(1);
  });

  it('of a cluster-scoped kind ignore a namespace, from the cache as from the server', async () => {
    const seen = new Tally<unknown[]>();
    const handler = async (ctx: Ctx): Promise<Action> => {
      const options = { namespace: ctx.namespace, labels: 'tier=web' };
      seen.add(namesOf(await ctx.list(Namespace, { ...options, from: 'cache' })));
      seen.add(namesOf(await ctx.list(Namespace, { ...options, from: 'live' })));
      return Action.awaitChange();
    };
    const operator = webApps(handler).watches(Namespace, ({ object }, cache) => {
      const { name } = object.metadata;
      const found = cache.get(Namespace, { namespace: 'default', name });
      const listed = cache.list(Namespace, { namespace: 'default', labels: 'tier=web' });
      seen.add([found, ...listed].map((one) => one?.metadata.name));
      return [];
    });
    await cluster.create('/api/v1/namespaces', { metadata: { name: 'web', labels: { tier: 'web' } } });
    await cluster.create(paths.webapps, webApp('a'));
    await using _running = await RunningOperator.start(cluster, operator);
    await seen.atLeast(2);
    await cluster.patch('/api/v1/namespaces/web', { metadata: { annotations: { a: 'b' } } });
    expect((await seen.atLeast(3)).slice(0, 3)).toEqual([['web'], ['web'], ['web', 'web']]);
  });

  it('of owned objects find the children of the object, those in other namespaces, too', async () => {
    const seen = new Tally<unknown>();
    const handler = async (ctx: Ctx): Promise<Action> => {
      await ctx.apply(new ConfigMap(`${ctx.name}-near`).data('k', '1'));
      await ctx.apply(new ConfigMap(`${ctx.name}-far`).namespace('kube-public').data('k', '1'));
      const everywhere = { owned: true, allNamespaces: true } as const;
      seen.add([
        namesOf(await ctx.list(ConfigMap, { owned: true, from: 'cache' })),
        namesOf(await ctx.list(ConfigMap, { ...everywhere, from: 'cache' })),
        namesOf(await ctx.list(ConfigMap, { ...everywhere, from: 'live' })),
      ]);
      return Action.awaitChange();
    };
    await cluster.create(paths.webapps, webApp('a'));
    await cluster.create(paths.webapps, webApp('b'));
    const operator = webApps(handler).owns({ kind: ConfigMap, metadataOnly: false }).withFinalizer();
    await using _running = await RunningOperator.start(cluster, operator);
    const both = ['a-far', 'a-near'];
    expect((await seen.atLeast(2)).slice(0, 2)).toContainEqual([['a-near'], both, both]);
  });

  it('by an index report why the cache is not synced', async () => {
    const seen = new Tally<unknown>();
    const handler = async (ctx: Ctx): Promise<Action> => {
      seen.add(await failureOf(ctx.list(Service, { index: { name: 'k', value: '1' } })));
      return Action.awaitChange();
    };
    await cluster.create(paths.webapps, webApp('a'));
    cluster.api.deny('admin', [{ resources: ['services'], verbs: ['list'] }]);
    const operator = webApps(handler)
      .owns(Service)
      .index(Service, 'k', () => ['1']);
    await using _running = RunningOperator.launch(cluster.kubeconfig, operator);
    const message = expect.stringMatching(
      /^the cache of services is not complete yet: services is forbidden/,
    ) as string;
    expect(await seen.atLeast(1)).toEqual([expect.objectContaining({ message })]);
  });

  it('by an index are served from the cache, filtered by namespace and labels', async () => {
    const seen = new Tally<unknown[]>();
    const handler = async (ctx: Ctx): Promise<Action> => {
      const index = { name: 'image', value: 'nginx:1' };
      seen.add([
        namesOf(await ctx.list(WebApp, { index })),
        namesOf(await ctx.list(WebApp, { index, labels: 'tier=web' })),
        namesOf(await ctx.list(WebApp, { index, namespace: 'other' })),
        await failureOf(ctx.list(WebApp, { index: { name: 'none', value: '' } })),
        await failureOf(ctx.list(ConfigMap, { index })),
      ]);
      return Action.awaitChange();
    };
    const operator = webApps(handler).index('image', ({ spec }) => [spec.image]);
    await cluster.create(paths.webapps, { ...webApp('a'), metadata: { name: 'a', labels: { tier: 'web' } } });
    await cluster.create(paths.webapps, webApp('b'));
    await cluster.create(paths.webapps, webApp('c', 'nginx:2'));
    await using _running = await RunningOperator.start(cluster, operator);
    const [first] = await seen.atLeast(1);
    const undeclared: unknown = expect.objectContaining({ code: 'CACHE_NOT_DECLARED' });
    expect(first).toEqual([['a', 'b'], ['a'], [], undeclared, undeclared]);
  });

  it('names allNamespaces if the cache of an index holds only some namespaces', async () => {
    const seen = new Tally<unknown>();
    const handler = async (ctx: Ctx): Promise<void> =>
      seen.add(await failureOf(ctx.list(WebApp, { allNamespaces: true, index: { name: 'image', value: 'nginx' } })));
    const operator = webApps(handler).index('image', ({ spec }) => [spec.image]);
    await cluster.create(paths.webapps, webApp('a'));
    await using _running = await RunningOperator.start(cluster, operator.namespaces('default'));
    const [first] = await seen.atLeast(1);
    expect(first).toMatchObject({ code: 'CACHE_NOT_DECLARED', message: expect.stringContaining('allNamespaces') });
  });
});

describe('a manager', () => {
  it('lets each controller read its own index, also where another one caches more or fewer namespaces', async () => {
    let seen = new Tally<string>();
    const tell = (found: string): void => seen.add(found);
    const wide = finding(tell, 'wide', 'nginx:2').index('by', ({ spec }) => [spec.image]);
    const narrow = finding(tell, 'narrow', '3')
      .namespaces('default')
      .index('by', ({ spec }) => [String(spec.replicas)]);
    await cluster.create(paths.webapps, webApp('a', 'nginx:2', 3));
    for (const order of [
      [wide, narrow],
      [narrow, wide],
    ]) {
      seen = new Tally();
      const manager = order.reduce((all, one) => all.add(one), new Manager({ name: 'shared' })).probes(probes);
      await using _running = new RunningOperator(manager, cluster.kubeconfig);
      expect((await seen.atLeast(2)).toSorted()).toEqual(['narrow: a', 'wide: a']);
    }
  });

  it('runs controllers added with everywhere on every replica, and no others on a standby', async () => {
    const runs = new Tally<string>();
    const noting = (who: string) => async (): Promise<Action> => {
      runs.add(who);
      return Action.awaitChange();
    };
    const manager = new Manager({ name: 'both' })
      .add(managedWebApps(noting('elected')))
      .add(Operator.for(ConfigMap).reconcile(noting('everywhere')), { everywhere: true })
      .withLeaderElection(closedGate)
      .probes(probes);
    await cluster.create(paths.webapps, webApp('a'));
    await cluster.create(paths.configmaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'c' } });
    await using running = new RunningOperator(manager, cluster.kubeconfig);
    await runs.atLeast(1);
    expect((await running.probe('/leader')).text).toContain('standby');
    await running.stop();
    expect(new Set(runs.seen)).toEqual(new Set(['everywhere']));
  });

  it('blocks only the controller whose kind cannot be listed, and runs the others', async () => {
    const runs = new Tally<string>();
    const manager = new Manager({ name: 'both' })
      .add(managedWebApps(async ({ name }) => runs.add(name)))
      .add(Operator.for(ConfigMap).reconcile(async ({ name }) => runs.add(name)))
      .probes(probes);
    const fault = cluster.api.inject({ resource: 'configmaps', verb: 'list' }, { status: 503 });
    await cluster.create(paths.webapps, webApp('a'));
    await cluster.create(paths.configmaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'c' } });
    await using running = new RunningOperator(manager, cluster.kubeconfig);
    expect(await runs.atLeast(1)).toEqual(['a']);
    expect((await running.probe('/readyz?verbose')).text).toContain(
      'waiting for the first list of configmaps (http-503)',
    );
    fault.remove();
    expect(await runs.atLeast(2)).toEqual(['a', 'c']);
  });

  it('lets each controller read its own index, although another one has given the name to another index', async () => {
    const seen = new Tally<string>();
    const tell = (found: string): void => seen.add(found);
    const manager = new Manager({ name: 'shared' })
      .add(finding(tell, 'images', 'nginx:2').index('by', ({ spec }) => [spec.image]))
      .add(finding(tell, 'replicas', '3').index('by', ({ spec }) => [String(spec.replicas)]))
      .add(finding(tell, 'reader', 'nginx:2'))
      .probes(probes);
    await cluster.create(paths.webapps, webApp('a', 'nginx:2', 3));
    await using _running = new RunningOperator(manager, cluster.kubeconfig);
    expect((await seen.atLeast(3)).toSorted()).toEqual(['images: a', 'reader: a', 'replicas: a']);
  });

  it('serves custom metrics together with its own', async () => {
    const metrics = new PrometheusMetrics();
    const seen = metrics.counter({ name: 'webapps_seen_total', help: 'WebApps seen.', labels: [] });
    const runs = new Tally<string>();
    const operator = webApps(async (ctx) => {
      seen.inc();
      runs.add(ctx.name);
      return Action.awaitChange();
    }).metrics(metrics.registry);
    await using running = await RunningOperator.start(cluster, operator);
    await cluster.create(paths.webapps, webApp('a'));
    await runs.atLeast(1);
    const { text } = await running.probe('/metrics');
    expect(text).toContain('webapps_seen_total 1');
    expect(text).toContain('controller_runtime_active_workers');
  });
});
