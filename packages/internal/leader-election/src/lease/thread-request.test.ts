import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { runInThisContext } from 'node:vm';
import { startApiServer } from '@k8sop/apiserver';
import type { Credentials } from '@k8sop/runtime/internal';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { openDirectly, TcpProxy } from '../../../../runtime/test/tcp-proxy.ts';
import { sendJsonPatch, threadRequestSource } from './thread-request.ts';

/** As the thread has it: without this module's scope. */
const send = runInThisContext(
  `(() => {${threadRequestSource()}\nreturn ${sendJsonPatch.name}})()`,
) as typeof sendJsonPatch;

const api = await startApiServer();
afterAll(() => api[Symbol.asyncDispose]());

function patch(change: Partial<Credentials>): Promise<number> {
  const done = new AbortController();
  onTestFinished(() => done.abort());
  const headers = { authorization: `Bearer ${api.token()}` };
  return send({
    credentials: { server: api.url, tls: { ca: api.ca }, headers, ...change },
    path: '/api/v1/namespaces/default',
    operations: [{ op: 'test', path: '/metadata/name', value: 'default' }],
    signal: done.signal,
  });
}

async function portOf(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Demands a password, and records the three messages of the handshake. */
function socksProxy(messages: Buffer[]): Server {
  const serve = async (client: Socket): Promise<void> => {
    for (const reply of [
      [5, 2],
      [1, 0],
      [5, 0, 0, 1, 127, 0, 0, 1, 0, 0],
    ]) {
      messages.push(...((await once(client, 'data')) as [Buffer]));
      client.write(Buffer.from(reply));
    }
    client.pipe(connect(api.port, '127.0.0.1').on('error', () => {})).pipe(client);
  };
  return createTcpServer((client) => void serve(client.on('error', () => {})));
}

describe('a request of the renewal thread', () => {
  it('has the headers of its credentials', async () => {
    expect(await patch({})).toBe(200);
    expect(await patch({ headers: { authorization: 'Bearer expired' } })).toBe(401);
  });

  it('verifies the certificate and the name of the server', async () => {
    await expect(patch({ tls: {} })).rejects.toThrow(/certificate/);
    await expect(patch({ tls: { ca: api.ca, servername: 'other.example' } })).rejects.toThrow(/altnames/);
  });

  it('goes through the tunnel of an HTTP proxy', async () => {
    await using proxy = await TcpProxy.tunnel(openDirectly);
    expect(await patch({ tls: { ca: api.ca, proxyUrl: proxy.url } })).toBe(200);
    expect(proxy.targets).toEqual([new URL(api.url).host]);
  });

  it('fails if the proxy refuses the tunnel', async () => {
    const proxy = createServer().on('connect', (_request, client: Socket) => client.end('HTTP/1.1 407 Login\r\n\r\n'));
    const proxyUrl = `http://127.0.0.1:${await portOf(proxy)}`;
    await expect(patch({ tls: { ca: api.ca, proxyUrl } })).rejects.toThrow('refused the tunnel');
  });

  it('is forwarded by an HTTP proxy to a server without TLS, with the login of the proxy', async () => {
    const requests: IncomingMessage[] = [];
    const proxy = createServer((request, response) => void response.end(String(requests.push(request))));
    const proxyUrl = `http://me:p%40ss@127.0.0.1:${await portOf(proxy)}`;
    expect(await patch({ server: 'http://127.0.0.1:1/prefix', tls: { proxyUrl } })).toBe(200);
    expect(requests).toMatchObject([
      {
        url: 'http://127.0.0.1:1/prefix/api/v1/namespaces/default',
        headers: { 'proxy-authorization': `Basic ${btoa('me:p@ss')}` },
      },
    ]);
  });

  it('goes through a SOCKS proxy', async () => {
    const messages: Buffer[] = [];
    const proxyUrl = `socks5://me:p%40ss@127.0.0.1:${await portOf(socksProxy(messages))}`;
    expect(await patch({ tls: { ca: api.ca, proxyUrl } })).toBe(200);
    const [greeting, login, target] = messages.map((message) => message.toString('latin1'));
    expect([greeting, login]).toEqual(['\x05\x02\x00\x02', '\x01\x02me\x04p@ss']);
    expect(target).toBe(`\x05\x01\x00\x03\x09127.0.0.1${String.fromCodePoint(api.port >> 8, api.port & 255)}`);
  });
});
