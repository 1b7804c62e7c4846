/**
 * The sockets of one client, HTTP/1.1 only. A short request has exclusive use of a pooled socket until its response has
 * arrived. Every watch opens a dedicated socket, so a dead socket affects only that watch. Destroying a socket resets
 * its connection (with a proxy: the connection to the proxy), so an aborted write cannot arrive later. When the server
 * or the TLS material changes, new requests use new sockets and the old sockets drain.
 */
import { type buildConnector, Client, type Dispatcher, Pool, ProxyAgent } from 'undici';
import type { TlsMaterial } from './cluster-auth.ts';
import { resetConnector } from './reset-connector.ts';

const connectTimeoutMs = 5_000;
const tcpKeepAliveMs = 15_000;
/** Idle sockets are closed before common load balancers (60 s) drop them silently. */
const idleSocketMs = 30_000;

const socketOptions = { timeout: connectTimeoutMs, keepAliveInitialDelay: tcpKeepAliveMs } as const;

/** Closed as soon as idle: sockets of finished watches are not kept. */
const watchIdleMs = 1;

/** The destination of the sockets. */
export interface Endpoint {
  /** `https://host:port`. */
  readonly origin: string;
  readonly tls: TlsMaterial;
}

/** A socket that serves one request at a time. Only the first call of `release` or `discard` has an effect. */
export interface LeasedSocket {
  readonly dispatcher: Dispatcher;
  /** Call when the whole response has arrived: the socket may serve the next request. */
  release(): void;
  /** Call after a failure: the socket is closed. */
  discard(): void;
}

export class ConnectionPool implements AsyncDisposable {
  readonly #draining = new Set<Sockets>();
  #current: Sockets | undefined;

  /** For a short request. The caller limits concurrency. */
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

  /** Closes every socket; requests in flight fail. */
  async [Symbol.asyncDispose](): Promise<void> {
    const all = [...this.#draining, ...(this.#current === undefined ? [] : [this.#current])];
    this.#current = undefined;
    await Promise.all(all.map((sockets) => sockets.destroy()));
  }

  #socketsOf(endpoint: Endpoint): Sockets {
    const previous = this.#current;
    if (previous?.matches(endpoint) === true) {
      return previous;
    }
    const next = new Sockets(endpoint);
    this.#current = next;
    if (previous !== undefined) {
      this.#drain(previous);
    }
    return next;
  }

  /** Requests and watches in flight may finish. */
  #drain(sockets: Sockets): void {
    this.#draining.add(sockets);
    const forget = (): boolean => this.#draining.delete(sockets);
    sockets.close().then(forget, forget);
  }
}

/** The sockets of one endpoint. */
class Sockets {
  readonly watches: Dispatcher;
  readonly #open: () => Dispatcher;
  readonly #fingerprint: string;
  /** The endpoint last passed in. It is compared by identity first, because every request checks it. */
  #endpoint: Endpoint;
  readonly #all = new Set<Dispatcher>();
  /** Last in, first out, so that surplus sockets become idle and close. */
  readonly #idle: Dispatcher[] = [];

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
    this.#fingerprint = JSON.stringify(endpoint.tls);
    const open = opener(endpoint);
    this.watches = open(openWatches);
    this.#open = () => open(openSocket);
  }

  matches({ origin, tls }: Endpoint): boolean {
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
      release: once(() => this.#idle.push(dispatcher)),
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

/** For sequential requests. */
function openSocket(origin: string, connect: buildConnector.connector): Dispatcher {
  // With 1, undici would wait a turn of the event loop before it accepts the next request.
  return new Client(origin, { allowH2: false, pipelining: 2, keepAliveTimeout: idleSocketMs, connect });
}

/** For any number of requests, each on a socket that is closed as soon as it is idle. */
function openWatches(origin: string, connect: buildConnector.connector): Dispatcher {
  return new Pool(origin, { allowH2: false, pipelining: 1, keepAliveTimeout: watchIdleMs, connect });
}

/**
 * Returns a factory of dispatchers for the endpoint, through the proxy if there is one. `open` is one of the two
 * functions above.
 */
function opener({ origin, tls }: Endpoint): (open: typeof openSocket) => Dispatcher {
  if (tls.proxyUrl !== undefined) {
    return (open) => throughProxy(tls, open);
  }
  const connect = resetConnector({ ...socketOptions, tls: secured(tls) }); // shared, so that sockets resume its TLS sessions
  return (open) => open(origin, connect);
}

/** Like kubectl, it trusts each certificate of the CA file, also an intermediate CA whose root is not there. */
function secured({ proxyUrl: _proxyUrl, servername, ...material }: TlsMaterial): Readonly<Record<string, unknown>> {
  return {
    ...material,
    allowPartialTrustChain: material.ca !== undefined,
    ...(servername === undefined ? {} : { servername }),
  };
}

/**
 * `open` creates the dispatcher behind the tunnel or, for a server without TLS, the dispatcher to the forwarding proxy.
 */
function throughProxy(tls: TlsMaterial, open: typeof openSocket): Dispatcher {
  const toProxy = resetConnector({ ...socketOptions, tls: {} });
  return new ProxyAgent({
    allowH2: false,
    uri: tls.proxyUrl as string,
    requestTls: { ...socketOptions, keepAlive: true, ...secured(tls) },
    clientFactory: (proxy) => new Pool(proxy, { connect: toProxy }),
    factory: (target, { connect }: { readonly connect?: unknown }) =>
      open(String(target), connect as buildConnector.connector),
  });
}
