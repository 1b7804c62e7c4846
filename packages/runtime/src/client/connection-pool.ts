/**
 * The sockets of one client, HTTP/1.1 only. A short request has a socket of the pool to itself until its answer has come;
 * every watch opens a socket that serves nothing else, before or after, so a dead socket costs one watch and never replaces
 * another. A socket that is destroyed resets its connection (through a proxy: the one to the proxy), so a
 * write that was cut off cannot arrive later. When the server or the TLS material changes, new requests use new sockets
 * and the old ones drain.
 */
import { type buildConnector, Client, type Dispatcher, Pool, ProxyAgent } from 'undici';
import type { TlsMaterial } from './cluster-auth.ts';
import { resetConnector } from './reset-connector.ts';

const CONNECT_TIMEOUT_MS = 5_000;
const TCP_KEEP_ALIVE_MS = 15_000;
/** Idle sockets are closed before common load balancers (60 s) drop them silently. */
const IDLE_SOCKET_MS = 30_000;

const SOCKET = { timeout: CONNECT_TIMEOUT_MS, keepAliveInitialDelay: TCP_KEEP_ALIVE_MS } as const;

/** Closed as soon as idle: sockets of ended watches are not kept. */
const WATCH_IDLE_MS = 1;

/** Where the sockets lead. */
export interface Endpoint {
  /** `https://host:port`. */
  readonly origin: string;
  readonly tls: TlsMaterial;
}

/** A socket that serves one request at a time. Only the first call of `giveBack` or `discard` has an effect. */
export interface LeasedSocket {
  readonly dispatcher: Dispatcher;
  /** The whole answer has arrived: the socket may serve the next request. */
  giveBack(): void;
  /** Something went wrong: the socket is closed. */
  discard(): void;
}

export class ConnectionPool implements AsyncDisposable {
  readonly #draining = new Set<Sockets>();
  #current: Sockets | undefined;

  /** For a short request. How many there are at once is up to the caller. */
  lease(endpoint: Endpoint): LeasedSocket {
    return this.#socketsOf(endpoint).lease();
  }

  /**
   * Closes the idle sockets. Call it after a request timed out: a network fault that killed one connection has probably killed all,
   * and each of the others would cost another timeout.
   */
  dropIdle(): void {
    this.#current?.dropIdle();
  }

  /** For watches. */
  watchDispatcher(endpoint: Endpoint): Dispatcher {
    return this.#socketsOf(endpoint).watches;
  }

  /** Closes every socket; what is in flight fails. */
  async [Symbol.asyncDispose](): Promise<void> {
    const all = [...this.#draining, ...(this.#current === undefined ? [] : [this.#current])];
    this.#current = undefined;
    await Promise.all(all.map((sockets) => sockets.destroy()));
  }

  #socketsOf(endpoint: Endpoint): Sockets {
    const previous = this.#current;
    if (previous?.leadTo(endpoint) === true) {
      return previous;
    }
    const next = new Sockets(endpoint);
    this.#current = next;
    if (previous !== undefined) {
      this.#drain(previous);
    }
    return next;
  }

  /** Running requests and watches end by themselves. */
  #drain(sockets: Sockets): void {
    this.#draining.add(sockets);
    const forget = (): boolean => this.#draining.delete(sockets);
    sockets.close().then(forget, forget);
  }
}

/** All that lead to one endpoint. */
class Sockets {
  readonly watches: Dispatcher;
  readonly #open: () => Dispatcher;
  readonly #fingerprint: string;
  /** As it was given last; compared by identity first, because it is asked for per request. */
  #endpoint: Endpoint;
  readonly #all = new Set<Dispatcher>();
  /** The last one used comes first, so that surplus sockets become idle and close. */
  readonly #idle: Dispatcher[] = [];

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
    this.#fingerprint = JSON.stringify(endpoint.tls);
    const open = opener(endpoint);
    this.watches = open(openWatches);
    this.#open = () => open(openSocket);
  }

  leadTo({ origin, tls }: Endpoint): boolean {
    if (origin !== this.#endpoint.origin) {
      return false;
    }
    const same = tls === this.#endpoint.tls || JSON.stringify(tls) === this.#fingerprint;
    if (same) {
      this.#endpoint = { origin, tls };
    }
    return same;
  }

  lease(): LeasedSocket {
    const dispatcher = this.#idle.pop() ?? this.#open();
    this.#all.add(dispatcher);
    let over = false;
    const once = (end: () => void) => (): void => {
      if (!over) {
        over = true;
        end();
      }
    };
    return {
      dispatcher,
      giveBack: once(() => this.#idle.push(dispatcher)),
      discard: once(() => this.#discard(dispatcher)),
    };
  }

  dropIdle(): void {
    for (const dispatcher of this.#idle.splice(0)) this.#discard(dispatcher);
  }

  #discard(dispatcher: Dispatcher): void {
    this.#all.delete(dispatcher);
    void dispatcher.destroy();
  }

  async close(): Promise<void> {
    await Promise.all([this.watches.close(), ...[...this.#all].map((dispatcher) => dispatcher.close())]);
  }

  async destroy(): Promise<void> {
    await Promise.all([this.watches.destroy(), ...[...this.#all].map((dispatcher) => dispatcher.destroy())]);
  }
}

/** For requests that come one by one. */
function openSocket(origin: string, connect: buildConnector.connector): Dispatcher {
  // With 1, undici would wait a turn of the event loop before it takes the next request.
  return new Client(origin, { allowH2: false, pipelining: 2, keepAliveTimeout: IDLE_SOCKET_MS, connect });
}

/** For any number of requests, each on a socket that is closed as soon as it is idle. */
function openWatches(origin: string, connect: buildConnector.connector): Dispatcher {
  return new Pool(origin, { allowH2: false, pipelining: 1, keepAliveTimeout: WATCH_IDLE_MS, connect });
}

/** Makes dispatchers to the endpoint, behind a proxy where there is one, by means of an `open` above. */
function opener({ origin, tls }: Endpoint): (open: typeof openSocket) => Dispatcher {
  if (tls.proxyUrl !== undefined) {
    return (open) => throughProxy(tls, open);
  }
  const connect = resetConnector({ ...SOCKET, tls: secured(tls) }); // one for all: they resume its TLS sessions
  return (open) => open(origin, connect);
}

function secured({ proxyUrl: _proxyUrl, servername, ...material }: TlsMaterial): Readonly<Record<string, unknown>> {
  return { ...material, ...(servername === undefined ? {} : { servername }) };
}

/** `open` makes the dispatcher behind the tunnel; for a server without TLS, the one to the proxy, which passes requests on. */
function throughProxy(tls: TlsMaterial, open: typeof openSocket): Dispatcher {
  const toProxy = resetConnector({ ...SOCKET, tls: {} });
  return new ProxyAgent({
    allowH2: false,
    uri: tls.proxyUrl as string,
    requestTls: { ...SOCKET, keepAlive: true, ...secured(tls) },
    clientFactory: (proxy) => new Pool(proxy, { connect: toProxy }),
    factory: (target, { connect }: { readonly connect?: unknown }) =>
      open(String(target), connect as buildConnector.connector),
  });
}
