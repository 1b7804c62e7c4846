import { connect } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type CheckResult, type HealthEndpoint, startHealthEndpoint } from './health-endpoint.ts';

let endpoint: HealthEndpoint;
let ready: CheckResult;
let leaderCheck: () => CheckResult;

beforeEach(async () => {
  ready = { ok: true };
  leaderCheck = () => ({ ok: false, detail: 'standby' });
  endpoint = await startHealthEndpoint({
    port: 0,
    host: '127.0.0.1',
    live: () => [{ name: 'event-loop', check: () => ({ ok: true }) }],
    ready: () => [
      { name: 'watch/pods', check: () => ready },
      { name: 'other', check: () => ({ ok: true, detail: 'fine' }) },
    ],
    leader: () => leaderCheck(),
    metrics: async () => ({ contentType: 'text/plain; version=0.0.4', body: 'up 1\n' }),
    pages: {
      '/raft': async () => ({ term: 3 }),
      '/away': () => Promise.reject(new Error('not now')),
    },
  });
});
afterEach(() => endpoint.close());

async function get(path: string): Promise<{ status: number; text: string; type: string | null }> {
  const response = await fetch(`http://127.0.0.1:${endpoint.port}${path}`);
  return { status: response.status, text: await response.text(), type: response.headers.get('content-type') };
}

describe('probes', () => {
  it.each(['/healthz', '/health', '/livez', '/readyz', '/ready'])('%s returns ok', async (path) => {
    expect(await get(path)).toMatchObject({ status: 200, text: 'ok\n' });
  });

  it('lists every check with ?verbose', async () => {
    expect((await get('/readyz?verbose')).text).toBe('[+]watch/pods ok\n[+]other ok: fine\nreadyz check passed\n');
  });

  it('lists failing checks without ?verbose', async () => {
    ready = { ok: false, detail: 'Pod: may not list pods' };
    expect(await get('/readyz')).toMatchObject({
      status: 503,
      text: '[-]watch/pods failed: Pod: may not list pods\n[+]other ok: fine\nreadyz check failed\n',
    });
    expect((await get('/healthz')).status).toBe(200);
  });

  it('responds to /leader, /metrics, unknown paths and unknown methods', async () => {
    expect(await get('/leader')).toMatchObject({ status: 503, text: 'standby\n' });
    expect(await get('/metrics')).toMatchObject({ status: 200, text: 'up 1\n', type: 'text/plain; version=0.0.4' });
    expect(await get('/else')).toMatchObject({ status: 404, text: expect.stringContaining('/metrics, /raft') });
    const posted = await fetch(`http://127.0.0.1:${endpoint.port}/healthz`, { method: 'POST' });
    expect(posted.status).toBe(405);
  });

  it('returns 500 when a check throws, and keeps serving', async () => {
    leaderCheck = () => {
      throw new Error('not known');
    };
    expect(await get('/leader')).toMatchObject({ status: 500, text: 'not known\n' });
    expect((await get('/healthz')).status).toBe(200);
  });

  it('serves extra pages as JSON, and reports an error for one that fails', async () => {
    expect(await get('/raft')).toMatchObject({ status: 200, text: '{"term":3}\n', type: 'application/json' });
    expect(await get('/away')).toMatchObject({ status: 503, text: '/away: not now\n' });
    expect((await get('/toString')).status).toBe(404);
  });

  it.each(['//[', '//', '/%', '/healthz/../raft?%', '*'])('survives a request for %s', async (target) => {
    const responded = Promise.withResolvers<string>();
    const socket = connect(endpoint.port, '127.0.0.1');
    socket.once('data', (data) => responded.resolve(data.toString()));
    socket.write(`GET ${target} HTTP/1.1\r\nHost: probe\r\nConnection: close\r\n\r\n`);
    expect(await responded.promise).toMatch(/^HTTP\/1\.1 404 /);
    expect(await get('/healthz')).toMatchObject({ status: 200 });
  });

  it('fails to start on a port in use', async () => {
    const again = startHealthEndpoint({
      port: endpoint.port,
      host: '127.0.0.1',
      live: () => [],
      ready: () => [],
      leader: () => ({ ok: true }),
      metrics: async () => ({ contentType: '', body: '' }),
    });
    await expect(again).rejects.toMatchObject({
      code: 'STATE_CONFLICT',
      message: expect.stringContaining(`probe port ${endpoint.port} cannot be opened (EADDRINUSE)`),
    });
  });
});
