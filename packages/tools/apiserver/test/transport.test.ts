import { once } from 'node:events';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { Agent, request } from 'undici';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ApiServer, type CertificateAuthority, startApiServer } from '../src/index.ts';
import { type ApiResponse, ApiClient, configMap } from './api-client.ts';

const path = '/api/v1/namespaces/default/configmaps';

describe.each([
  { http2: false, name: 'HTTP/1.1' },
  { http2: true, name: 'HTTP/2' },
])('over $name', ({ http2, name }) => {
  let api: ApiServer;
  let client: ApiClient;
  beforeAll(async () => {
    api = await startApiServer();
    client = new ApiClient(api, { http2 });
  });
  afterAll(async () => {
    await client[Symbol.asyncDispose]();
    await api.stop();
  });

  it('is ready without credentials', async () => {
    const ready = await client.get('/readyz');
    expect(ready).toMatchObject({ status: 200, body: 'ok' });
  });

  it('creates, reads, lists and deletes', async () => {
    const created = await client.create(path, configMap('a', { k: name }));
    expect(created.status).toBe(201);
    expect(created.body.metadata).toMatchObject({ name: 'a', namespace: 'default' });
    expect((await client.get(`${path}/a`)).body).toEqual(created.body);
    expect((await client.get(path)).body.items).toHaveLength(1);
    const deleted = await client.delete(`${path}/a`);
    expect(deleted.body).toMatchObject({
      kind: 'Status',
      status: 'Success',
      details: { uid: created.body.metadata.uid },
    });
  });

  it('sends the headers of a watch before its first event, then every change in order', async () => {
    const { body: list } = await client.get(path);
    const stream = await client.watch(`${path}?watch=true&resourceVersion=${list.metadata.resourceVersion}`);
    expect(stream.status).toBe(200);
    await client.create(path, configMap('w', { n: '1' }));
    await client.merge(`${path}/w`, { data: { n: '2' } });
    await client.delete(`${path}/w`);
    const events = await stream.take(3);
    stream.close();
    expect(events.map(({ type, object }) => [type, object.data.n])).toEqual([
      ['ADDED', '1'],
      ['MODIFIED', '2'],
      ['DELETED', '2'],
    ]);
    const versions = events.map(({ object }) => Number(object.metadata.resourceVersion));
    expect(versions).toEqual([...versions].sort((a, b) => a - b));
  });
});

describe('limits and credentials', () => {
  let api: ApiServer;
  let client: ApiClient;
  beforeAll(async () => {
    api = await startApiServer({ auth: 'rbac' });
    client = new ApiClient(api);
  });
  afterAll(async () => {
    await client[Symbol.asyncDispose]();
    await api.stop();
  });

  it('rejects an unknown token with 401', async () => {
    const response = await client.get(path, { token: 'nobody' });
    expect(response).toMatchObject({ status: 401, body: { reason: 'Unauthorized', message: 'Unauthorized' } });
  });

  it('allows anonymous requests to health and version only', async () => {
    const agent = new Agent({ connect: { ca: api.ca } });
    const version = await request(`${api.url}/version`, { dispatcher: agent });
    const list = await request(api.url + path, { dispatcher: agent });
    expect(await version.body.json()).toMatchObject({ major: '1', minor: '36' });
    expect(await list.body.json()).toMatchObject({
      code: 403,
      message: expect.stringContaining('User "system:anonymous" cannot list resource "configmaps"'),
    });
    await agent.destroy();
  });

  it('accepts client certificates of its own CA: CN is the user, O the groups', async () => {
    const { certificate, key } = await authorityOf(api).issueClient('root', ['system:masters']);
    const agent = new Agent({ connect: { ca: api.ca, cert: certificate, key } });
    const response = await request(api.url + path, { dispatcher: agent });
    expect(response.statusCode).toBe(200);
    expect(api.trace.requests({ user: 'root' })).toHaveLength(1);
    await response.body.dump();
    await agent.destroy();
  });

  it('serves self reviews, and allows impersonation only with the permission', async () => {
    await using server = await startApiServer({
      auth: 'rbac',
      tokens: { root: { name: 'root', groups: ['system:masters'] }, eve: { name: 'eve' } },
    });
    await using asked = new ApiClient(server);
    const question = { spec: { resourceAttributes: { verb: 'list', resource: 'pods' } } };
    const mayList = async (token: string, headers = {}): Promise<ApiResponse> =>
      await asked.create('/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', question, { token, headers });
    expect(await mayList('root')).toMatchObject({ status: 201, body: { status: { allowed: true } } });
    expect(await mayList('eve')).toMatchObject({ status: 201, body: { status: { allowed: false } } });
    expect(await mayList('root', { 'impersonate-user': 'eve' })).toMatchObject({
      body: { status: { allowed: false } },
    });
    const rejected =
      'User "eve" cannot impersonate-on:user-info:create resource "selfsubjectaccessreviews" in API group';
    expect(await mayList('eve', { 'impersonate-user': 'root' })).toMatchObject({
      status: 403,
      body: { message: expect.stringContaining(rejected) },
    });
  });

  it('rejects bodies over 3 MiB', async () => {
    const response = await client.create(path, configMap('big', { text: 'x'.repeat(3_200_000) }));
    expect(response).toMatchObject({ status: 413, body: { reason: 'RequestEntityTooLarge' } });
  });

  it('reports a port that it cannot listen on', async () => {
    await expect(startApiServer({ port: api.port })).rejects.toMatchObject({ code: 'APISERVER_LISTEN_FAILED' });
  });
});

function authorityOf({ authority }: ApiServer): CertificateAuthority {
  if (authority === undefined) throw new Error('the server has no authority');
  return authority;
}

it.each([
  { options: { port: 70_000 }, names: 'option port is 70000' },
  { options: { history: { events: 0 } }, names: 'option history.events is 0' },
  { options: { traceSize: -1 }, names: 'option traceSize is -1' },
  { options: { auth: 'RBAC' as 'rbac' }, names: "option auth is RBAC: choose 'allow' or 'rbac'" },
])('fails to start: $names', async ({ options, names }) => {
  await expect(startApiServer(options)).rejects.toThrow(names);
  await expect(startApiServer(options)).rejects.toMatchObject({ code: 'APISERVER_OPTION_INVALID' });
});

it('throws for a user without a token', async () => {
  await using api = await startApiServer({ tls: false });
  expect(() => api.kubeconfig('nobody')).toThrow('no token belongs to user nobody');
  expect(api.url).toMatch(/^http:/);
});

it('stops although a client has connected and never begins its TLS handshake', async () => {
  const api = await startApiServer();
  await using client = new ApiClient(api);
  const silent = connect(api.port, '127.0.0.1').on('error', () => undefined);
  await once(silent, 'connect');
  await client.get('/readyz'); // the server accepts connections in order, so it has the silent one by now
  await expect(api.stop()).resolves.toBeUndefined();
});

describe('the certificate', () => {
  const addresses = Object.values(networkInterfaces()).flatMap(
    (of = []) => of.filter(({ address }) => !address.startsWith('fe80:')), // needs a zone, which URLs cannot have
  );

  it.each(['localhost', ...addresses.map(({ address }) => address)])(
    'is valid for the configured host: %s',
    async (host) => {
      await using api = await startApiServer({ host });
      await using client = new ApiClient(api);
      expect(await client.get('/readyz')).toMatchObject({ status: 200 });
    },
  );

  it.each(['0.0.0.0', '0', '::', '::0'])('is valid for every address when listening on all: %s', async (host) => {
    await using api = await startApiServer({ host });
    const dispatcher = new Agent({ connect: { ca: api.ca } });
    for (const { address } of addresses.filter(({ family }) => family === 'IPv4')) {
      const { statusCode, body } = await request(`https://${address}:${api.port}/readyz`, { dispatcher });
      await body.dump();
      expect(statusCode).toBe(200);
    }
    await dispatcher.close();
  });
});
