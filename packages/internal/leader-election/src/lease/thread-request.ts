/**
 * One HTTP request to the API server, through the proxy of its credentials. The renewal thread uses it, so the rules in the header of
 * `renewal-program.ts` apply here too.
 *
 * The tunnels repeat what undici does for the main thread, because this thread cannot load undici. In a user's bundle, the only file that
 * has undici also starts the operator. Node's own copy exports no proxy agent, and the proxy support of `node:http` lacks SOCKS.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import type { Credentials } from '@k8sop/runtime/internal';

export interface JsonPatchRequest {
  readonly credentials: Credentials;
  readonly path: string;
  readonly operations: readonly object[];
  /** Also closes the connection. */
  readonly signal: AbortSignal;
}

/** Resolves with the status of the response. */
export async function sendJsonPatch({ credentials, path, operations, signal }: JsonPatchRequest): Promise<number> {
  const { proxyUrl, ...tls } = credentials.tls;
  const url = new URL(credentials.server + path);
  const proxy = proxyUrl === undefined ? undefined : new URL(proxyUrl);
  const isForwarded = proxy !== undefined && url.protocol === 'http:' && proxy.protocol.startsWith('http');
  const first = proxy === undefined ? connectTo(url, signal) : secured(connectTo(proxy, signal), proxy, {});
  if (proxy !== undefined && !isForwarded) await openTunnel(first, { proxy, url }, signal);
  const socket = secured(first, url, { ...tls, allowPartialTrustChain: tls.ca !== undefined });
  const headers = {
    ...credentials.headers,
    ...(credentials.listHeaders as Record<string, string[]> | undefined),
    ...(isForwarded && proxyLogin(proxy)),
    host: url.host,
    'user-agent': 'k8sop',
    'content-type': 'application/json-patch+json',
  };
  const request = process.getBuiltinModule('node:http').request({
    method: 'PATCH',
    path: isForwarded ? url.href : url.pathname,
    headers,
    createConnection() {
      return socket;
    },
  });
  request.on('error', () => {}).end(JSON.stringify(operations));
  const [response] = await process.getBuiltinModule('node:events').once(request, 'response', { signal });
  return (response as IncomingMessage).resume().statusCode ?? 0;
}

function addressOf({ protocol, hostname, port }: URL): { host: string; port: number } {
  const usualPort = { 'http:': 80, 'https:': 443 }[protocol] ?? 1080;
  return { host: hostname.replace(/^\[|\]$/g, ''), port: port === '' ? usualPort : Number(port) };
}

function connectTo(url: URL, signal: AbortSignal): Socket {
  const socket = process.getBuiltinModule('node:net').connect({ ...addressOf(url), signal });
  return socket.on('error', () => {}); // the step that waits reports it
}

function secured(socket: Socket, url: URL, tls: ConnectionOptions): Socket {
  if (url.protocol !== 'https:') return socket;
  const { host } = addressOf(url);
  const name = process.getBuiltinModule('node:net').isIP(host) === 0 && { servername: host };
  const secure = process.getBuiltinModule('node:tls').connect({ socket, host, ...name, ...tls });
  return secure.on('error', () => {});
}

function proxyLogin({ username, password }: URL): Record<string, string> {
  if (username === '') return {};
  const login = Buffer.from(decodeURIComponent(`${username}:${password}`));
  return { 'proxy-authorization': `Basic ${login.toString('base64')}` };
}

async function openTunnel(socket: Socket, route: { proxy: URL; url: URL }, signal: AbortSignal): Promise<void> {
  const { proxy, url } = route;
  if (!proxy.protocol.startsWith('http')) return await openSocksTunnel(socket, route, signal);
  const target = `${url.hostname}:${addressOf(url).port}`;
  const request = process.getBuiltinModule('node:http').request({
    method: 'CONNECT',
    path: target,
    headers: { ...proxyLogin(proxy), host: target, connection: 'keep-alive' },
    createConnection() {
      return socket;
    },
  });
  const [response] = await process.getBuiltinModule('node:events').once(request.end(), 'connect', { signal });
  if ((response as IncomingMessage).statusCode !== 200) throw new Error('the proxy refused the tunnel');
}

/** RFC 1928, with the login of RFC 1929. */
async function openSocksTunnel(
  socket: Socket,
  { proxy, url }: { proxy: URL; url: URL },
  signal: AbortSignal,
): Promise<void> {
  const [version, noLogin, byPassword, connect, byName] = [5, 0, 2, 1, 3];
  socket.write(Buffer.from(proxy.username === '' ? [version, 1, noLogin] : [version, 2, noLogin, byPassword]));
  const [, method] = await readBytes(socket, 2, signal);
  if (method === byPassword) {
    const login = [proxy.username, proxy.password].flatMap((part) => withLength(decodeURIComponent(part)));
    socket.write(Buffer.from([1, ...login]));
    await readBytes(socket, 2, signal); // after a wrong password, the proxy closes the connection
  }
  const { host, port } = addressOf(url);
  socket.write(Buffer.from([version, connect, 0, byName, ...withLength(host), port >> 8, port & 255]));
  const [, failure, , addressType, firstByte = 0] = await readBytes(socket, 5, signal);
  if (failure !== 0) throw new Error('the proxy refused the tunnel');
  const restOfAddress = addressType === byName ? firstByte : addressType === 1 ? 3 : 15;
  await readBytes(socket, restOfAddress + 2, signal);
}

function withLength(text: string): number[] {
  return [Buffer.byteLength(text), ...Buffer.from(text)];
}

async function readBytes(socket: Socket, count: number, signal: AbortSignal): Promise<Buffer> {
  for (;;) {
    const bytes = socket.read(count) as Buffer | null;
    if (bytes !== null) return bytes;
    await process.getBuiltinModule('node:events').once(socket, 'readable', { signal });
  }
}

/** The declarations that a program needs to call `sendJsonPatch`. */
export function threadRequestSource(): string {
  const tunnels = [proxyLogin, openTunnel, openSocksTunnel, withLength, readBytes];
  return [sendJsonPatch, addressOf, connectTo, secured, ...tunnels].join('\n');
}
