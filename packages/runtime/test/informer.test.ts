/** Informers against the embedded API server over TLS sockets: every way a watch can fail. */
import type { ApiServer } from '@k8sop/apiserver';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Change, Informer } from '../src/cache/informer.ts';
import { SharedInformers } from '../src/cache/shared-informers.ts';
import type { ClusterAuth } from '../src/client/cluster-auth.ts';
import { HttpKubeClient } from '../src/client/http-kube-client.ts';
import { type Leadership, unelectedLeadership } from '../src/leadership-gate.ts';
import { RuntimeError } from '../src/errors.ts';
import type { Metrics } from '../src/metrics.ts';
import type { KubeObject } from '../src/object/kube-object.ts';
import type { ResourceKind } from '../src/object/resource-kind.ts';
import { seededRandom } from '../src/random.ts';
import { ManualClock } from '../src/testing/manual-clock.ts';
import { TcpProxy } from './tcp-proxy.ts';
import { type ConfigMap, configMap, configMapKind, TestCluster, until } from './test-cluster.ts';

const { signal } = new AbortController();
const configMaps = { resource: 'configmaps' };
const watches = { ...configMaps, verb: 'watch' };
const namespaceKind: ResourceKind = { apiVersion: 'v1', kind: 'Namespace', plural: 'namespaces', namespaced: false };

/** Counts by metric and label values. */
class CountingMetrics implements Metrics {
  readonly counts = new Map<string, number>();

  counter({ name }: { readonly name: string }): ReturnType<Metrics['counter']> {
    return {
      inc: (labels = {}, by = 1) => {
        const id = [name, ...Object.values(labels)].join(' ');
        this.counts.set(id, (this.counts.get(id) ?? 0) + by);
      },
    };
  }

  gauge(): ReturnType<Metrics['gauge']> {
    return { set: () => {} };
  }

  histogram(): ReturnType<Metrics['histogram']> {
    return { observe: () => {} };
  }

  /** Total of one metric over all labels. */
  total(name: string): number {
    return [...this.counts].filter(([id]) => id.startsWith(name)).reduce((sum, [, count]) => sum + count, 0);
  }
}

describe('informer', () => {
  let cluster: TestCluster;
  let metrics: CountingMetrics;
  let informers: SharedInformers;

  beforeEach(async () => {
    cluster = await TestCluster.start({ controllers: 'none' });
    metrics = new CountingMetrics();
    informers = new SharedInformers({ client: cluster.client, metrics });
  });

  afterEach(async () => {
    await informers[Symbol.asyncDispose]();
    await cluster[Symbol.asyncDispose]();
  });

  const write = async (name: string, data: Record<string, string> = {}): Promise<void> => {
    await cluster.client.apply(configMapKind, configMap(name, data), { signal, fieldManager: 'test' });
  };
  const watchConfigMaps = async (): Promise<{ informer: Informer<ConfigMap>; changes: string[] }> => {
    const { informer } = informers.acquire({ kind: configMapKind, namespaces: ['default'], metadataOnly: false });
    const changes: string[] = [];
    informer.addHandler((change) => changes.push(describeChange(change)));
    await informer.waitForSync({ signal });
    return { informer, changes };
  };
  const has = (informer: Informer<ConfigMap>, name: string): boolean =>
    informer.get({ namespace: 'default', name }) !== undefined;

  describe('with a field selector, before the event of an own write', () => {
    const key = { namespace: 'default', name: 'a' };
    /** Returns the cached object with other metadata, as the response to a write whose event is late. */
    const watchSelected = async () => {
      await write('a');
      const { informer } = informers.acquire({ kind: configMapKind, fieldSelector: 'metadata.name=a' });
      await informer.waitForSync({ signal });
      const held = informer.get(key) as ConfigMap;
      const written = (metadata: object): ConfigMap => ({ ...held, metadata: { ...held.metadata, ...metadata } });
      return { informer, held, written };
    };

    it('shows the write to an object that it holds', async () => {
      const { informer, written } = await watchSelected();
      informer.observeWrite(written({ resourceVersion: '900000' }));
      expect(informer.get(key)?.metadata.resourceVersion).toBe('900000');
    });

    it('shows neither a successor of the same name, which the selector may exclude, nor its predecessor', async () => {
      const { informer, written } = await watchSelected();
      informer.observeWrite(written({ uid: 'successor', resourceVersion: '900000' }));
      expect(informer.get(key)).toBeUndefined();
    });

    it('ignores a late response for a predecessor', async () => {
      const { informer, held, written } = await watchSelected();
      informer.observeWrite(written({ uid: 'predecessor', resourceVersion: '1' }));
      expect(informer.get(key)).toBe(held);
    });
  });

  it('lists, then watches for changes, with old and new state', async () => {
    await write('a', { k: '1' });
    const { informer, changes } = await watchConfigMaps();
    await write('a', { k: '2' });
    await write('b');
    await cluster.client.delete(configMapKind, { namespace: 'default', name: 'a' }, { signal });
    await until(() => changes.length === 4);
    expect(changes).toEqual([
      'added a {"k":"1"} initial',
      'updated a {"k":"2"} from {"k":"1"}',
      'added b {}',
      'deleted a {"k":"2"}',
    ]);
    expect(informer.list().map((object) => object.metadata.name)).toEqual(['b']);
  });

  it('lists in one large page, and completely in several small ones after that has failed', async () => {
    const names = Array.from({ length: 1_203 }, (_, i) => `m-${String(i).padStart(4, '0')}`);
    await Promise.all(names.map((name) => cluster.client.create(configMapKind, configMap(name), { signal })));
    cluster.server.inject({ ...configMaps, verb: 'list' }, { status: 400, times: 1 });
    const { informer } = await watchConfigMaps();
    expect(informer.size).toBe(1_203);
    const lists = cluster.server.trace.requests({ ...configMaps, verb: 'list' });
    expect(lists.map(({ query }) => new URLSearchParams(query).get('limit'))).toEqual(['5000', '500', '500', '500']);
  });

  it('caches a large page while it arrives; after a truncation, the retry drops objects deleted meanwhile', async () => {
    const names = ['a', 'b', 'c', 'd', 'e', 'f'];
    for (const name of names) await write(name, { k: '🚢'.padEnd(900_000, name) });
    const lists = { ...configMaps, verb: 'list' };
    cluster.server.inject(lists, { truncate: 4_000_000, times: 1 });
    const clock = new ManualClock();
    await using client = new HttpKubeClient({ auth: tokenAuth(cluster.server, cluster.server.url), clock });
    await using own = new SharedInformers({ client });
    const { informer } = own.acquire({ kind: configMapKind, namespaces: ['default'], metadataOnly: false });
    await until(() => has(informer, 'a'));
    expect(informer.hasSynced).toBe(false);
    await cluster.client.delete(configMapKind, { namespace: 'default', name: 'a' }, { signal });
    await until(() => (clock.advance(50), informer.hasSynced));
    const { items } = await cluster.client.listPage(configMapKind, { signal, namespace: 'default' });
    const contents = (objects: readonly ConfigMap[]): unknown[] =>
      objects.map(({ kind, metadata, data }) => [kind, metadata.name, data?.['k']?.slice(0, 3), data?.['k']?.length]);
    const expected = names.slice(1).map((name) => ['ConfigMap', name, `🚢${name}`, 900_000]);
    expect([contents(informer.list()), contents(items)]).toEqual([expected, expected]);
  });

  it('a replaced object is a deletion and an addition', async () => {
    const key = { namespace: 'default', name: 'a' };
    await write('a', { k: '1' });
    const { changes } = await watchConfigMaps();
    await cluster.client.delete(configMapKind, key, { signal });
    await write('a', { k: '2' });
    await until(() => changes.length === 3);
    expect(changes.slice(1)).toEqual(['deleted a {"k":"1"}', 'added a {"k":"2"}']);
  });

  describe('recovers from', () => {
    it('410: relists, and reports the deletions that happened during the outage', async () => {
      await write('old');
      const { informer, changes } = await watchConfigMaps();
      const outage = cluster.server.inject(watches, { status: 503 });
      cluster.server.closeWatches();
      await until(() => outage.hits > 0);
      await cluster.client.delete(configMapKind, { namespace: 'default', name: 'old' }, { signal });
      await write('new');
      cluster.server.compact();
      outage.remove();
      await until(() => has(informer, 'new'));
      await until(() => !has(informer, 'old'));
      expect(changes.slice(1).toSorted()).toEqual(['added new {} relisted', 'deleted old {} relisted']);
      expect(metrics.total('k8sop_watch_missed_events_total')).toBe(0);
    });

    it('a restore from a backup: caches and reports the older state', async () => {
      await write('a', { k: '1' });
      const backup = cluster.server.snapshot();
      const { informer, changes } = await watchConfigMaps();
      await write('a', { k: '2' });
      await until(() => changes.length === 2);
      cluster.server.restore(backup);
      await until(() => changes.length === 3);
      expect(changes.at(-1)).toBe('updated a {"k":"1"} from {"k":"2"} relisted');
      expect(informer.get({ namespace: 'default', name: 'a' })?.data).toEqual({ k: '1' });
      expect(metrics.total('k8sop_watch_missed_events_total')).toBe(0);
    });

    it('an HTTP 500 on re-watch, without a full list', async () => {
      const { informer } = await watchConfigMaps();
      const fault = cluster.server.inject(watches, { status: 500, times: 2 });
      cluster.server.closeWatches();
      await until(() => fault.hits === 2);
      await write('a');
      await until(() => has(informer, 'a'));
      expect(fullLists(cluster)).toHaveLength(1);
    });

    it('a watch response that is truncated inside an event', async () => {
      cluster.server.inject(watches, { truncate: 100, times: 1 });
      const { informer } = await watchConfigMaps();
      await write('a', { k: 'x'.repeat(500) });
      await until(() => has(informer, 'a'));
      expect(metrics.total('k8sop_watch_restarts_total')).toBeGreaterThan(0);
    });

    it('a stream that arrives byte by byte', async () => {
      cluster.server.inject(watches, { slow: { bytes: 1, everyMs: 0 } });
      const { informer } = await watchConfigMaps();
      await write('a', { k: '🚢' });
      await until(() => has(informer, 'a'));
      expect(informer.get({ namespace: 'default', name: 'a' })?.data).toEqual({ k: '🚢' });
    });

    it('429 on the list', async () => {
      cluster.server.inject({ ...configMaps, verb: 'list' }, { status: 429, retryAfter: 1, times: 1 });
      const { informer } = await watchConfigMaps();
      expect(informer.state.phase).toBe('synced');
    });

    it('a restart of the server on the same port', async () => {
      const { informer } = await watchConfigMaps();
      await cluster.server.restart();
      await write('a');
      await until(() => has(informer, 'a'));
      expect(fullLists(cluster)).toHaveLength(1);
    });

    it('missing RBAC permissions: names the resource and verb, and syncs once they are granted', async () => {
      const clock = new ManualClock();
      await using manual = new SharedInformers({ client: cluster.client, clock });
      const forbidden = cluster.server.inject({ ...configMaps, verb: 'list' }, { status: 403 });
      const { informer } = manual.acquire({ kind: configMapKind, metadataOnly: false });
      await until(() => informer.state.phase === 'denied');
      expect(informer.state).toMatchObject({ phase: 'denied', verb: 'list', resource: 'configmaps' });
      forbidden.remove();
      clock.advance(5_500);
      await informer.waitForSync({ signal });
      expect(informer.state).toEqual({ phase: 'synced' });
    });

    it('a kind that is not installed yet', async () => {
      const clock = new ManualClock();
      await using manual = new SharedInformers({ client: cluster.client, clock });
      const kind: ResourceKind = { apiVersion: 'example.com/v1', kind: 'Thing', plural: 'things', namespaced: true };
      const { informer } = manual.acquire({ kind });
      await until(() => informer.state.phase === 'absent');
      expect(informer.state).toMatchObject({ phase: 'absent', verb: 'list', resource: 'things.example.com' });
      await installThings(cluster);
      clock.advance(5_500);
      await informer.waitForSync({ signal });
      expect(informer.size).toBe(0);
    });
  });

  const watchedKinds: readonly ResourceKind[] = [
    configMapKind as ResourceKind,
    { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true },
    { apiVersion: 'v1', kind: 'ServiceAccount', plural: 'serviceaccounts', namespaced: true },
  ];
  /** Advances the clock, and lets the requests that this starts complete. */
  const pass = async (clock: ManualClock, ms: number): Promise<void> => {
    clock.advance(ms);
    await new Promise((resolve) => setTimeout(resolve, 5));
  };

  it.each<[string, (pause: () => Promise<void>) => Promise<void>]>([
    ['that cannot be reached', (pause) => cluster.server.restart(pause)],
    [
      'that responds with errors',
      async (pause) => {
        const fault = cluster.server.inject({}, { status: 500 });
        cluster.server.closeWatches();
        await pause();
        fault.remove();
      },
    ],
  ])('after an outage of a server %s, however long, every watch resumes within a second', async (_what, outage) => {
    const clock = new ManualClock();
    await using manual = new SharedInformers({ client: cluster.client, clock });
    const watched = watchedKinds.map((kind) => manual.acquire<KubeObject>({ kind }).informer);
    await Promise.all(watched.map((informer) => informer.waitForSync({ signal })));
    let returns = 0;
    manual.onServerBack(() => (returns += 1));
    await outage(async () => {
      for (let waited = 0; waited < 20; waited++) await pass(clock, 30_000);
    });
    for (const kind of watchedKinds) {
      const object = {
        apiVersion: kind.apiVersion,
        kind: kind.kind,
        metadata: { name: 'new', namespace: 'default' },
      };
      await cluster.client.create<KubeObject>(kind, object, { signal });
    }
    clock.advance(1_000);
    await until(() => watched.every((informer) => informer.get({ namespace: 'default', name: 'new' }) !== undefined));
    expect(returns).toBe(1);
  });

  it.each([1, 2, 3])(
    'soak %i: the cache converges and misses no event under random churn, closed watches and compactions',
    async (seed) => {
      const random = seededRandom(seed);
      const clock = new ManualClock();
      await using manual = new SharedInformers({ client: cluster.client, metrics, clock });
      const { informer } = manual.acquire({ kind: configMapKind, namespaces: ['default'], metadataOnly: false });
      await informer.waitForSync({ signal });
      const pickName = (): string => `m-${Math.floor(random.next() * 20)}`;
      const actions: readonly (() => Promise<unknown> | number | void)[] = [
        ...Array.from({ length: 12 }, () => (): Promise<void> => write(pickName(), { at: String(random.next()) })),
        ...Array.from({ length: 4 }, () => (): Promise<unknown> => {
          return cluster.client.delete(configMapKind, { namespace: 'default', name: pickName() }, { signal });
        }),
        () => cluster.server.closeWatches(),
        () => cluster.server.compact(),
      ];
      for (let round = 0; round < 400; round++) {
        await actions[Math.floor(random.next() * actions.length)]?.();
        clock.advance(200);
      }
      await write('last');
      while (!has(informer, 'last')) await pass(clock, 200); // the watch may be in a backoff
      const { items } = await cluster.client.listPage(configMapKind, { signal, namespace: 'default' });
      const describeAll = (objects: readonly ConfigMap[]): string[] =>
        objects.map(({ metadata, data }) => `${metadata.name}@${metadata.resourceVersion} ${data?.['at']}`).toSorted();
      expect(describeAll(informer.list())).toEqual(describeAll(items));
      expect(metrics.total('k8sop_watch_missed_events_total')).toBe(0);
    },
  );

  it('a forbidden namespace blocks no other, and syncs once it may be listed', async () => {
    const clock = new ManualClock();
    await using manual = new SharedInformers({ client: cluster.client, clock });
    for (const name of ['open', 'closed']) {
      const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
      await cluster.client.create<KubeObject>(namespaceKind, namespace, { signal });
      const object = { ...configMap('a'), metadata: { name: 'a', namespace: name } };
      await cluster.client.create(configMapKind, object, { signal });
    }
    const forbidden = cluster.server.inject({ ...configMaps, namespace: 'closed' }, { status: 403 });
    const { informer } = manual.acquire({ kind: configMapKind, namespaces: ['open', 'closed'] });
    await informer.waitForSync({ signal });
    const find = (namespace: string): unknown => manual.find(configMapKind, { namespace, metadataOnly: true });
    expect([informer.size, find('open'), find('closed')]).toEqual([1, informer, undefined]);
    expect([informer.stateIn?.('open').phase, informer.state.phase]).toEqual(['synced', 'denied']);
    forbidden.remove();
    clock.advance(5_500);
    await until(() => informer.size === 2);
    await until(() => informer.state.phase === 'synced');
    expect(find('closed')).toBe(informer);
  });

  it('prefers a single-namespace informer to a cluster-wide informer that is forbidden', async () => {
    await using manual = new SharedInformers({ client: cluster.client, clock: new ManualClock() });
    const forbidden = cluster.server.inject(configMaps, { status: 403 });
    const { informer: wide } = manual.acquire({ kind: configMapKind, metadataOnly: false });
    await until(() => wide.state.phase === 'denied');
    forbidden.remove();
    const { informer } = manual.acquire({ kind: configMapKind, namespaces: ['default'], metadataOnly: false });
    await informer.waitForSync({ signal });
    expect(manual.find(configMapKind, { namespace: 'default' })).toBe(informer);
    expect(manual.find(configMapKind)).toBe(wide);
  });

  it('a failing kind does not affect the other kinds', async () => {
    cluster.server.inject({ resource: 'secrets' }, { status: 500 });
    const secrets = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };
    informers.acquire({ kind: secrets });
    const { informer } = await watchConfigMaps();
    await write('a');
    await until(() => has(informer, 'a'));
    expect(informers.statuses().map(({ kind, state }) => [kind.kind, state.phase])).toEqual([
      ['Secret', 'syncing'],
      ['ConfigMap', 'synced'],
    ]);
  });

  it('is shared by reference count, and stops when the last reference is released', async () => {
    const first = informers.acquire({ kind: configMapKind });
    const second = informers.acquire({ kind: configMapKind });
    expect(second.informer).toBe(first.informer);
    first.release();
    first.release();
    await second.informer.waitForSync({ signal });
    expect(informers.find(configMapKind, { metadataOnly: true })).toBe(second.informer);
    second.release();
    expect(informers.find(configMapKind, { metadataOnly: true })).toBeUndefined();
    expect(first.informer.state.phase).toBe('stopped');
  });

  it('is not used for reads outside its scope', () => {
    informers.acquire({ kind: configMapKind, namespaces: ['default'], metadataOnly: false });
    informers.acquire({ kind: configMapKind, labelSelector: 'app=a', metadataOnly: false });
    expect(informers.find(configMapKind, { namespace: 'default' })).toBeDefined();
    expect(informers.find(configMapKind, { namespace: 'other' })).toBeUndefined();
    expect(informers.find(configMapKind)).toBeUndefined();
  });

  it('a handler that throws is counted, and the others still run', async () => {
    const { informer, changes } = await watchConfigMaps();
    informer.addHandler(() => {
      throw new Error('handler bug');
    });
    await write('a');
    await until(() => changes.length === 1);
    expect(metrics.total('k8sop_handler_errors_total')).toBe(1);
  });

  it('caches only the metadata of Secrets and ConfigMaps by default', async () => {
    await write('a', { k: 'secret' });
    const { informer } = informers.acquire({ kind: configMapKind, namespaces: ['default'] });
    await informer.waitForSync({ signal });
    expect(informer.metadataOnly).toBe(true);
    expect(informer.list().map((object) => [object.kind, object.metadata.name, { ...object }.data])).toEqual([
      ['ConfigMap', 'a', undefined],
    ]);
    expect(() => informer.list()[0]?.data).toThrow('metadataOnly: false');
  });
});

describe('sockets', () => {
  let cluster: TestCluster;
  let proxy: TcpProxy;
  let url: string;
  let client: HttpKubeClient;

  beforeEach(async () => {
    cluster = await TestCluster.start({ controllers: 'none' });
    proxy = await TcpProxy.forward(() => cluster.server.port);
    url = `https://127.0.0.1:${proxy.port}`;
    client = new HttpKubeClient({ auth: tokenAuth(cluster.server, url) });
  });

  afterEach(async () => {
    await client[Symbol.asyncDispose]();
    await proxy[Symbol.asyncDispose]();
    await cluster[Symbol.asyncDispose]();
  });

  it('50 lists use one connection', async () => {
    for (let i = 0; i < 50; i++) {
      await client.listPage(configMapKind, { signal });
    }
    expect(proxy.connectionCount).toBe(1);
  });

  it('five callers of sequential lists use five connections', async () => {
    const caller = async (): Promise<void> => {
      for (let i = 0; i < 20; i++) await client.listPage(configMapKind, { signal, limit: 1 });
    };
    await Promise.all(Array.from({ length: 5 }, caller));
    expect(proxy.connectionCount).toBe(5);
  });

  it('a thousand concurrent requests use at most 32 connections', async () => {
    const requests = Array.from({ length: 1_000 }, () => client.listPage(configMapKind, { signal, limit: 1 }));
    await Promise.all(requests);
    expect(proxy.connectionCount).toBeLessThanOrEqual(32);
  });

  it('ten informers keep ten connections', async () => {
    await using informers = new SharedInformers({ client });
    const namespaces = Array.from({ length: 10 }, (_, i) => `ns-${i}`);
    const leases = namespaces.map((namespace) => informers.acquire({ kind: configMapKind, namespaces: [namespace] }));
    await Promise.all(leases.map(({ informer }) => informer.waitForSync({ signal })));
    await until(() => cluster.server.trace.requests({ verb: 'watch' }).length === 10);
    // The lists' own connections are idle by now and counted too.
    expect(proxy.openCount).toBeGreaterThanOrEqual(10);
    expect(proxy.openCount).toBeLessThanOrEqual(20);
  });

  it('a half-open watch is replaced after 70 s, without a full list', async () => {
    const clock = new ManualClock();
    await using informers = new SharedInformers({ client, clock });
    const { informer } = informers.acquire({ kind: configMapKind, metadataOnly: false });
    await informer.waitForSync({ signal });
    await until(() => cluster.server.trace.requests({ verb: 'watch' }).length === 1);
    proxy.freeze();
    await cluster.client.create(configMapKind, configMap('a'), { signal });
    await clock.advanceAsync(70_001);
    await until(() => informer.get({ namespace: 'default', name: 'a' }) !== undefined);
    expect(fullLists(cluster)).toHaveLength(1);
  });

  it('a watch that loses its connection resumes, without being treated as an API server outage', async () => {
    await using informers = new SharedInformers({ client });
    let returns = 0;
    informers.onServerBack(() => (returns += 1));
    const { informer } = informers.acquire({ kind: configMapKind });
    await informer.waitForSync({ signal });
    for (const name of ['before', 'after']) {
      await cluster.client.create(configMapKind, configMap(name), { signal });
      await until(() => informer.get({ namespace: 'default', name }) !== undefined);
      proxy.disconnect();
    }
    expect(returns).toBe(0);
  });

  it('after a request times out on a dead connection, its retry opens a new one instead of trying the idle ones', async () => {
    await using manual = new HttpKubeClient({ auth: tokenAuth(cluster.server, url), readTimeoutMs: 1_500 });
    const get = (): Promise<unknown> => manual.get(configMapKind, { namespace: 'default', name: 'a' }, { signal });
    await Promise.all(Array.from({ length: 8 }, get)); // more idle connections than a call has attempts
    proxy.freeze();
    await expect(get()).resolves.toBeUndefined();
  });

  it('a write that still waits for a connection when the lease expires is never sent', async () => {
    await using narrow = new HttpKubeClient({ auth: tokenAuth(cluster.server, url), maxInflightRequests: 1 });
    let held = true;
    const assertHeld = (): void => [leadershipOver, () => {}][Number(held)]?.();
    const fence: Leadership = { ...unelectedLeadership, assertHeld };
    cluster.server.inject({ resource: 'configmaps', verb: 'list' }, { delayMs: 50, times: 1 });
    const occupies = narrow.listPage(configMapKind, { signal });
    const waits = narrow.create(configMapKind, configMap('a'), { signal, fence });
    held = false;
    await occupies;
    await expect(waits).rejects.toMatchObject({ code: 'LEADERSHIP_LOST' });
    expect(cluster.server.trace.requests({ verb: 'create', resource: 'configmaps' })).toEqual([]);
  });

  it.each([
    { status: 502, isUnanswered: true },
    { status: 504, isUnanswered: true },
    { status: 500, isUnanswered: false },
  ])(
    'after a $status the leadership may still have a write in flight: $isUnanswered',
    async ({ status, isUnanswered }) => {
      let wasCalled = false;
      const fence: Leadership = { ...unelectedLeadership, unanswered: () => (wasCalled = true) };
      cluster.server.inject({ resource: 'configmaps', verb: 'create' }, { status });
      await expect(client.create(configMapKind, configMap('a'), { signal, fence })).rejects.toThrow(/./);
      expect(wasCalled).toBe(isUnanswered);
    },
  );

  it("a write aborted by the lease's expiry resets its connection, so its bytes cannot arrive later", async () => {
    const lease = new AbortController();
    const fence: Leadership = { ...unelectedLeadership, signal: lease.signal, assertHeld: () => setImmediate(end) };
    const end = (): void => lease.abort();
    cluster.server.inject({ resource: 'configmaps', verb: 'create' }, { delayMs: 60_000 });
    const create = client.create(configMapKind, configMap('a'), { signal, fence });
    await expect(create).rejects.toMatchObject({ code: 'LEADERSHIP_LOST' });
    await until(() => proxy.resetCount === 1);
  });
});

/** Without the lists of one item that compare resourceVersions. */
function fullLists({ server }: TestCluster): readonly unknown[] {
  return server.trace.requests({ ...configMaps, verb: 'list' }).filter(({ query }) => !/limit=1\b/.test(query));
}

function leadershipOver(): never {
  throw new RuntimeError('LEADERSHIP_LOST', 'over');
}

function tokenAuth(server: ApiServer, url: string): ClusterAuth {
  return {
    credentials: () =>
      Promise.resolve({ server: url, tls: { ca: server.ca }, headers: { authorization: `Bearer ${server.token()}` } }),
    refresh: () => Promise.resolve(false),
  };
}

function describeChange(change: Change<ConfigMap>): string {
  const { type, object, initial, relisted } = change;
  const from = change.type === 'updated' ? [`from ${JSON.stringify(change.previous.data)}`] : [];
  const flags = [...(initial ? ['initial'] : []), ...(relisted === true ? ['relisted'] : [])];
  return [type, object.metadata.name, JSON.stringify(object.data ?? {}), ...from, ...flags].join(' ');
}

async function installThings(cluster: TestCluster): Promise<void> {
  const kind: ResourceKind<KubeObject> = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    plural: 'customresourcedefinitions',
    namespaced: false,
  };
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const crd = {
    apiVersion: kind.apiVersion,
    kind: kind.kind,
    metadata: { name: 'things.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'things', singular: 'thing', kind: 'Thing', listKind: 'ThingList' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  };
  await cluster.client.create(kind, crd, { signal });
  const thing: ResourceKind = { apiVersion: 'example.com/v1', kind: 'Thing', plural: 'things', namespaced: true };
  while (!(await cluster.client.serves(thing, { signal }))) {
    await new Promise((resolve) => {
      setTimeout(resolve, 5);
    });
  }
}
