/** The client against the embedded API server over TLS sockets, faults included. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { isRuntimeError, RuntimeError } from '../src/errors.ts';
import { type Leadership, unelectedLeadership } from '../src/leadership-gate.ts';
import { silentLogger } from '../src/logger.ts';
import { type Metrics, noMetrics } from '../src/metrics.ts';
import { configMap, configMapKind, TestCluster, until } from './test-cluster.ts';
import { ManualClock } from '../src/testing/manual-clock.ts';

const { signal } = new AbortController();
const key = { namespace: 'default', name: 'a' };
const configMaps = { resource: 'configmaps' };

describe('HttpKubeClient', () => {
  let cluster: TestCluster;

  beforeEach(async () => {
    cluster = await TestCluster.start({ controllers: 'none' });
  });

  afterEach(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  it('creates, reads, patches and deletes', async () => {
    const { client } = cluster;
    const created = await client.create(configMapKind, configMap('a', { k: '1' }), { signal, fieldManager: 'm' });
    expect(created).toMatchObject({ created: true, object: { kind: 'ConfigMap', data: { k: '1' } } });
    const operations = [
      { op: 'test', path: '/data/k', value: '1' },
      { op: 'replace', path: '/data/k', value: '2' },
    ] as const;
    await client.jsonPatch(configMapKind, key, operations, { signal });
    await client.mergePatch(configMapKind, key, { data: { l: '3' } }, { signal });
    expect(await client.get(configMapKind, key, { signal })).toMatchObject({ data: { k: '2', l: '3' } });
    expect(await client.delete(configMapKind, key, { signal })).toMatchObject({ outcome: 'gone' });
    expect(await client.get(configMapKind, key, { signal })).toBeUndefined();
    expect(await client.delete(configMapKind, key, { signal })).toEqual({ outcome: 'absent' });
  });

  it('applies; a second equal apply is a no-op with an unchanged version', async () => {
    const { client } = cluster;
    const options = { signal, fieldManager: 'm' };
    const first = await client.apply(configMapKind, configMap('a', { k: '1' }), options);
    const second = await client.apply(configMapKind, configMap('a', { k: '1' }), options);
    expect([first.created, second.created]).toEqual([true, false]);
    expect(second.object.metadata.resourceVersion).toBe(first.object.metadata.resourceVersion);
  });

  it('deletes only the object with the given UID', async () => {
    const { client } = cluster;
    await client.create(configMapKind, configMap('a'), { signal });
    expect(await client.delete(configMapKind, key, { signal, uid: 'another' })).toEqual({ outcome: 'absent' });
    expect(await client.get(configMapKind, key, { signal })).toBeDefined();
  });

  it('returns whether a kind is served', async () => {
    const missing = { apiVersion: 'example.com/v1', kind: 'Thing', plural: 'things', namespaced: true };
    expect(await cluster.client.serves(configMapKind, { signal })).toBe(true);
    expect(await cluster.client.serves(missing, { signal })).toBe(false);
  });

  it('list items carry apiVersion and kind, and pages continue', async () => {
    const { client } = cluster;
    await client.create(configMapKind, configMap('a'), { signal });
    await client.create(configMapKind, configMap('b'), { signal });
    const scope = { signal, namespace: 'default', limit: 1 };
    const first = await client.listPage(configMapKind, scope);
    expect(first.continue).toBeDefined();
    const next = await client.listPage(configMapKind, { ...scope, continue: String(first.continue) });
    expect([first.items[0], next.items[0]]).toMatchObject([
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } },
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'b' } },
    ]);
    expect(next.continue).toBeUndefined();
  });

  it('lists metadata only, and restores the kind of the items', async () => {
    const { client } = cluster;
    await client.create(configMapKind, configMap('a', { big: 'x' }), { signal });
    const { items } = await client.listPage(configMapKind, { signal, namespace: 'default', metadataOnly: true });
    expect(items[0]).toMatchObject({ kind: 'ConfigMap', metadata: { name: 'a' } });
    expect(items[0]?.data).toBeUndefined();
  });

  describe('failures', () => {
    it('retries a 429 after its Retry-After', async () => {
      const clock = new ManualClock();
      await using timed = await TestCluster.start({}, { clock });
      timed.server.inject({ ...configMaps, verb: 'create' }, { status: 429, retryAfter: 3, times: 1 });
      const created = timed.client.create(configMapKind, configMap('a'), { signal });
      await expect.poll(() => clock.nextDelayMs).toBe(3_000);
      clock.advance(3_000);
      await expect(created).resolves.toMatchObject({ object: { metadata: { name: 'a' } } });
    });

    it.each([
      { reason: new RuntimeError('API_UNREACHABLE', 'no response'), message: /^GET \S+ failed, .*: HTTP 429: / },
      { reason: new RuntimeError('SHUTTING_DOWN', 'stopped'), message: /^stopped$/ },
    ])('names a 429 only if a timeout ends the wait for its Retry-After: $reason.code', async ({ reason, message }) => {
      const clock = new ManualClock();
      await using timed = await TestCluster.start({}, { clock });
      timed.server.inject(configMaps, { status: 429, retryAfter: 8 });
      const limit = new AbortController();
      const read = timed.client.get(configMapKind, key, { signal: limit.signal });
      await expect.poll(() => clock.nextDelayMs).toBe(8_000);
      limit.abort(reason);
      await expect(read).rejects.toMatchObject({ code: reason.code, message: expect.stringMatching(message) });
    });

    it('never retries a create whose response was lost', async () => {
      cluster.server.inject({ ...configMaps, verb: 'create' }, { drop: 'after' });
      const create = cluster.client.create(configMapKind, configMap('a'), { signal });
      await expect(create).rejects.toMatchObject({ code: 'WRITE_OUTCOME_UNKNOWN' });
      expect(await cluster.client.get(configMapKind, key, { signal })).toBeDefined();
      expect(cluster.server.trace.requests({ verb: 'create', resource: 'configmaps' })).toHaveLength(1);
    });

    it('retries an apply whose response was lost', async () => {
      cluster.server.inject({ ...configMaps, method: 'PATCH' }, { drop: 'after', times: 1 });
      const options = { signal, fieldManager: 'm' };
      const { object } = await cluster.client.apply(configMapKind, configMap('a', { k: '1' }), options);
      expect(object.data).toEqual({ k: '1' });
    });

    it('retries a read whose response was truncated', async () => {
      await cluster.client.create(configMapKind, configMap('a'), { signal });
      cluster.server.inject({ ...configMaps, verb: 'get' }, { truncate: 20, times: 2 });
      expect(await cluster.client.get(configMapKind, key, { signal })).toBeDefined();
    });

    it('throws other error responses as StatusError', async () => {
      cluster.server.inject({ ...configMaps, verb: 'create' }, { status: 500 });
      const create = cluster.client.create(configMapKind, configMap('a'), { signal });
      await expect(create).rejects.toMatchObject({ name: 'StatusError', code: 500, reason: 'InternalError' });
    });

    it('rejects immediately with the abort reason', async () => {
      cluster.server.inject({ ...configMaps, verb: 'get' }, { delayMs: 60_000 });
      const aborting = new AbortController();
      const reading = cluster.client.get(configMapKind, key, { signal: aborting.signal });
      aborting.abort(new Error('shutting down'));
      await expect(reading).rejects.toThrow('shutting down');
    });

    it("sends the API server's own timeout of 34 s with a mutation", async () => {
      await cluster.client.create(configMapKind, configMap('a'), { signal });
      const [request] = cluster.server.trace.requests({ verb: 'create', resource: 'configmaps' });
      expect(request?.query).toContain('timeout=34s');
    });

    it('fails a mutation with WRITE_OUTCOME_UNKNOWN after its timeout', async () => {
      await using slow = await TestCluster.start({ controllers: 'none' }, { mutationTimeoutMs: 200 });
      slow.server.inject({ ...configMaps, verb: 'create' }, { delayMs: 60_000 });
      const create = slow.client.create(configMapKind, configMap('a'), { signal });
      await expect(create).rejects.toMatchObject({ code: 'WRITE_OUTCOME_UNKNOWN' });
    });

    it('fails with API_UNREACHABLE when the connection is refused', async () => {
      await cluster.server.stop();
      const create = cluster.client.create(configMapKind, configMap('a'), { signal });
      await expect(create).rejects.toMatchObject({ code: 'API_UNREACHABLE' });
    });

    it('survives a restart of the server on the same port', async () => {
      let down: Promise<unknown> = Promise.resolve();
      await cluster.server.restart(() => {
        down = cluster.client.create(configMapKind, configMap('a'), { signal });
        return Promise.resolve();
      });
      expect(await down).toMatchObject({ created: true });
    });
  });

  // Invariant `fenced-write`.
  describe('fence', () => {
    it('a lost leadership sends nothing', async () => {
      const fence: Leadership = { ...unelectedLeadership, stamp: 'c.7', assertHeld: leadershipOver };
      const create = cluster.client.create(configMapKind, configMap('a'), { signal, fence });
      await expect(create).rejects.toMatchObject({ code: 'LEADERSHIP_LOST' });
      expect(cluster.server.trace.requests({ verb: 'create', resource: 'configmaps' })).toHaveLength(0);
    });

    it('is checked again before each attempt', async () => {
      const aborting = new AbortController();
      let checks = 0;
      const fence: Leadership = {
        ...unelectedLeadership,
        signal: aborting.signal,
        assertHeld: () => [() => {}, leadershipOver][checks++]?.(),
      };
      cluster.server.inject({ ...configMaps, verb: 'create' }, { status: 429, retryAfter: 0, times: 3 });
      const create = cluster.client.create(configMapKind, configMap('a'), { signal, fence });
      await expect(create).rejects.toSatisfy((error) => isRuntimeError(error, 'LEADERSHIP_LOST'));
      expect(cluster.server.trace.requests({ verb: 'create', resource: 'configmaps' })).toHaveLength(1);
    });

    it('aborts a write in flight when the lease expires', async () => {
      const lease = new AbortController();
      cluster.server.inject({ ...configMaps, verb: 'create' }, { delayMs: 60_000 });
      const fence: Leadership = { ...unelectedLeadership, signal: lease.signal, assertHeld: () => lease.abort() };
      const create = cluster.client.create(configMapKind, configMap('a'), { signal, fence });
      await expect(create).rejects.toMatchObject({ code: 'LEADERSHIP_LOST' });
    });

    it('is notified of writes that were sent and got no response', async () => {
      const lease = new AbortController();
      let left = 0;
      let unanswered = 0;
      const fence: Leadership = {
        ...unelectedLeadership,
        signal: lease.signal,
        assertHeld: () => void left++,
        unanswered: () => void unanswered++,
      };
      await cluster.client.create(configMapKind, configMap('a'), { signal, fence });
      expect({ left, unanswered }).toEqual({ left: 1, unanswered: 0 });
      cluster.server.inject({ ...configMaps, verb: 'create' }, { delayMs: 60_000 });
      const create = cluster.client.create(configMapKind, configMap('b'), { signal, fence });
      await until(() => left === 2);
      lease.abort();
      await expect(create).rejects.toMatchObject({ code: 'LEADERSHIP_LOST' });
      expect(unanswered).toBe(1);
    });

    it('affects only its own write, not concurrent reads and writes', async () => {
      const over: Leadership = { ...unelectedLeadership, assertHeld: leadershipOver };
      const outcomes = await Promise.allSettled([
        cluster.client.get(configMapKind, key, { signal }),
        cluster.client.create(configMapKind, configMap('a'), { signal, fence: over }),
        cluster.client.create(configMapKind, configMap('b'), { signal, fence: unelectedLeadership }),
        cluster.client.get(configMapKind, key, { signal }),
      ]);
      expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled', 'fulfilled']);
    });

    it('logs and counts a write that was sent after the lease expired, and treats its outcome as unknown', async () => {
      const logged: unknown[] = [];
      const logger = {
        ...silentLogger,
        warn: (message: string, fields?: object) => void logged.push({ message, ...fields }),
      };
      const counted: unknown[] = [];
      const counter: Metrics['counter'] = ({ name }) => ({ inc: (labels) => void counted.push({ name, ...labels }) });
      const metrics = { ...noMetrics, counter };
      await using late = await TestCluster.start({ controllers: 'none' }, { logger, metrics });
      let unanswered = 0;
      const fence: Leadership = {
        ...unelectedLeadership,
        stamp: 'c.7',
        remainingMs: inTurn(
          () => 50,
          () => 0,
        ),
        assertHeld: inTurn(() => {}, leadershipOver),
        unanswered: () => void unanswered++,
      };
      const create = late.client.create(configMapKind, configMap('a'), { signal, fence });
      await expect(create).rejects.toMatchObject({ code: 'LEADERSHIP_LOST' });
      const request = 'POST /api/v1/namespaces/default/configmaps';
      expect(logged).toEqual([expect.objectContaining({ request, fence: 'c.7', lateMs: expect.any(Number) })]);
      expect(counted).toContainEqual({ name: 'k8sop_late_writes_total', method: 'POST' });
      expect(unanswered).toBe(1);
    });

    it('is sent as a header', async () => {
      const fence: Leadership = { ...unelectedLeadership, stamp: 'cluster.0000000007' };
      await cluster.client.create(configMapKind, configMap('a'), { signal, fence });
      const [request] = cluster.server.trace.requests({ verb: 'create', resource: 'configmaps' });
      expect(request?.fence).toBe('cluster.0000000007');
    });
  });

  it('logs each warning of the server once', async () => {
    const warnings: unknown[] = [];
    const logger = { ...silentLogger, warn: (_message: string, fields?: object) => void warnings.push(fields) };
    await using warned = await TestCluster.start({ controllers: 'none' }, { logger });
    const odd = { ...configMap('a'), extra: 1 };
    await warned.client.create(configMapKind, odd, { signal });
    await warned.client.create(configMapKind, { ...odd, metadata: { ...odd.metadata, name: 'b' } }, { signal });
    expect(warnings).toEqual([expect.objectContaining({ warning: 'unknown field "extra"' })]);
  });
});

/** Calls one step per call, then always the last step. */
function inTurn<T>(...steps: readonly (() => T)[]): () => T {
  let turn = 0;
  return () => (steps[turn++] ?? steps.at(-1))?.() as T;
}

function leadershipOver(): never {
  throw new RuntimeError('LEADERSHIP_LOST', 'the lease is over');
}
