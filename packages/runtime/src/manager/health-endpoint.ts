/**
 * The plain HTTP server for probes and metrics: `/healthz`, `/readyz`, `/leader`, `/metrics`.
 *
 * Plain HTTP on purpose: kubelet probes cannot present a client certificate. `?verbose` lists every check. `/health`
 * and `/ready` are aliases. Nothing here names an object, so the port may be scraped from anywhere in the cluster.
 */

import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { RuntimeError } from '../errors.ts';

// An import statement would evaluate every export of node:http, and some of them load Node's fetch: 14 MB and 20 ms.
const { createServer } = process.getBuiltinModule('node:http');

/** The result of one check. `detail` says what is wrong and how to fix it; it is shown with `?verbose` and when failing. */
export interface CheckResult {
  readonly ok: boolean;
  readonly detail?: string;
}

/** One line of a probe. Synchronous and cheap: it reads state, it never makes a request. */
export interface HealthCheck {
  readonly name: string;
  check(): CheckResult;
}

export interface HealthEndpointOptions {
  /** TCP port; 0 picks a free port. */
  readonly port: number;
  /** Address to listen on. @default every interface, which kubelet needs */
  readonly host?: string;
  readonly live: () => readonly HealthCheck[];
  readonly ready: () => readonly HealthCheck[];
  readonly leader: () => CheckResult;
  readonly metrics: () => Promise<{ readonly contentType: string; readonly body: string }>;
  /** Further pages by path, such as `/raft`: what they resolve with is shown as JSON. */
  readonly pages?: Readonly<Record<string, () => Promise<unknown>>>;
}

/** A running probe server. */
export interface HealthEndpoint extends AsyncDisposable {
  readonly port: number;
  close(): Promise<void>;
}

interface ProbeResponse {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

const text = 'text/plain; charset=utf-8';
const maxConnections = 100; // the kubelet and a few scrapers need a handful

/**
 * Serves requests until closed.
 * @throws RuntimeError `STATE_CONFLICT` when the port cannot be opened; `cause` is Node's error.
 */
export async function startHealthEndpoint(options: HealthEndpointOptions): Promise<HealthEndpoint> {
  // By default, Node checks for timed-out connections every 30 s.
  const server = createServer({ connectionsCheckingInterval: 1_000 }, (request, response) => {
    void respond(request, options)
      .catch((error: unknown) => failed(error))
      .then((result) => send(request, response, result));
  });
  server.keepAliveTimeout = 5_000;
  server.headersTimeout = 5_000;
  server.requestTimeout = 10_000;
  limitConnections(server);
  await listen(server, options);
  server.on('error', () => {}); // a connection that could not be accepted; the next probe retries
  // Probes must not keep a finished process alive.
  server.unref();
  const { port } = server.address() as AddressInfo;
  const close = (): Promise<void> => closeServer(server);
  return { port, close, [Symbol.asyncDispose]: close };
}

/** Every connection is accepted, so that no client can make probes fail: at the limit, the one that was idle for longest is closed. */
function limitConnections(server: Server): void {
  const longestIdleFirst = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    const [idle] = longestIdleFirst;
    if (idle !== undefined && longestIdleFirst.size === maxConnections) {
      longestIdleFirst.delete(idle);
      idle.destroy();
    }
    longestIdleFirst.add(socket);
    socket.once('close', () => longestIdleFirst.delete(socket));
  });
  server.on('request', ({ socket }: IncomingMessage) => {
    if (longestIdleFirst.delete(socket)) longestIdleFirst.add(socket);
  });
}

function listen(server: Server, { port, host }: HealthEndpointOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    const onError = (cause: NodeJS.ErrnoException): void => {
      const message = `probe port ${port} cannot be opened (${cause.code ?? cause.message}); set K8SOP_PROBE_PORT or .probes({ port }) to another port, or to 0 for any free port`;
      reject(new RuntimeError('STATE_CONFLICT', message, { cause }));
    };
    server.once('error', onError);
    server.listen({ port, ...(host === undefined ? {} : { host }) }, () => {
      server.off('error', onError);
      resolve();
    });
  });
}

function closeServer(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    server.closeAllConnections();
  });
}

async function respond(request: IncomingMessage, options: HealthEndpointOptions): Promise<ProbeResponse> {
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    return { status: 405, contentType: text, body: 'only GET and HEAD\n' };
  }
  const [path = '/', query = ''] = (request.url ?? '/').split('?', 2); // a URL parser would throw for some paths
  const verbose = new URLSearchParams(query).has('verbose');
  switch (path) {
    case '/healthz':
    case '/health':
    case '/livez':
      return checks('healthz', options.live(), verbose);
    case '/readyz':
    case '/ready':
      return checks('readyz', options.ready(), verbose);
    case '/leader':
      return leader(options.leader());
    case '/metrics':
      return metrics(options);
    default:
      return await page(options.pages ?? {}, path);
  }
}

function failed(error: unknown): ProbeResponse {
  return { status: 500, contentType: text, body: `${error instanceof Error ? error.message : String(error)}\n` };
}

async function page(pages: NonNullable<HealthEndpointOptions['pages']>, path: string): Promise<ProbeResponse> {
  const read = Object.hasOwn(pages, path) ? pages[path] : undefined;
  if (read === undefined) {
    const known = ['/healthz', '/readyz?verbose', '/leader', '/metrics', ...Object.keys(pages)].join(', ');
    return { status: 404, contentType: text, body: `try one of ${known}\n` };
  }
  try {
    return { status: 200, contentType: 'application/json', body: `${JSON.stringify(await read())}\n` };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return { status: 503, contentType: text, body: `${path}: ${message}\n` };
  }
}

function checks(name: string, list: readonly HealthCheck[], verbose: boolean): ProbeResponse {
  const results = list.map((item) => ({ name: item.name, ...runCheck(item) }));
  const ok = results.every((result) => result.ok);
  const status = ok ? 200 : 503;
  if (ok && !verbose) return { status, contentType: text, body: 'ok\n' };
  const lines = results.map(({ name: check, ok: passed, detail }) => {
    const suffix = detail === undefined ? '' : `: ${detail}`;
    return passed ? `[+]${check} ok${suffix}` : `[-]${check} failed${suffix}`;
  });
  lines.push(`${name} check ${ok ? 'passed' : 'failed'}`);
  return { status, contentType: text, body: `${lines.join('\n')}\n` };
}

function runCheck(item: HealthCheck): CheckResult {
  try {
    return item.check();
  } catch (error) {
    return { ok: false, detail: error instanceof Error ? error.message : String(error) };
  }
}

function leader(result: CheckResult): ProbeResponse {
  return {
    status: result.ok ? 200 : 503,
    contentType: text,
    body: `${result.detail ?? (result.ok ? 'leader' : 'standby')}\n`,
  };
}

async function metrics(options: HealthEndpointOptions): Promise<ProbeResponse> {
  try {
    return { status: 200, ...(await options.metrics()) };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return { status: 500, contentType: text, body: `metrics: ${message}\n` };
  }
}

function send(request: IncomingMessage, response: ServerResponse, result: ProbeResponse): void {
  response.writeHead(result.status, {
    'content-type': result.contentType,
    'content-length': Buffer.byteLength(result.body),
    'cache-control': 'no-store',
  });
  response.end(request.method === 'HEAD' ? undefined : result.body);
}
