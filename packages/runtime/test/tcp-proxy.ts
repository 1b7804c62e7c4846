/** The proxy of all tests. It listens on loopback, counts what passes, and fails like a network. It reads no payload, so TLS passes. */
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

/** Ending a TLS connection takes fewer bytes, a request with its token more. */
const requestBytes = 100;

export class TcpProxy implements AsyncDisposable {
  /** The `host:port` of each `CONNECT`. */
  readonly targets: string[] = [];
  /** Connections that the client reset instead of closing them. */
  resetCount = 0;
  /** Chunks that clients have sent: at least one for each request. */
  requestCount = 0;
  readonly #listener: Server;
  /** Also the closed ones. */
  readonly #connections: { readonly client: Socket; readonly server: Socket }[] = [];
  #isCut = false;

  private constructor(listener: Server) {
    this.#listener = listener;
  }

  /** Forwards each connection to the port on loopback that `route` returns, or closes it if there is none. */
  static forward(route: () => number | undefined): Promise<TcpProxy> {
    const proxy: TcpProxy = new TcpProxy(
      createServer((client) => {
        const port = proxy.#isCut ? undefined : route();
        if (port === undefined) client.destroy();
        else proxy.#join(client, connect(port, '127.0.0.1'));
      }),
    );
    return proxy.#listen();
  }

  /** An HTTP proxy that only tunnels. `open` also responds to the `CONNECT`; by default it maps every host to loopback. */
  static tunnel(open: (target: URL, client: Socket) => Socket = openOnLoopback): Promise<TcpProxy> {
    const listener = createHttpServer((_, response) => void response.writeHead(501).end('only https is relayed\n'));
    const proxy = new TcpProxy(listener);
    listener.on('connect', ({ url = '' }, client: Socket) => {
      proxy.targets.push(url);
      if (proxy.#isCut) client.destroy();
      else proxy.#join(client, open(new URL(`tcp://${url}`), client));
    });
    return proxy.#listen();
  }

  get port(): number {
    return (this.#listener.address() as AddressInfo).port;
  }

  /** Of a tunnel, for `proxy-url` or `HTTPS_PROXY`. */
  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  get connectionCount(): number {
    return this.#connections.length;
  }

  get openCount(): number {
    return this.#connections.filter(({ client }) => !client.destroyed).length;
  }

  /** Bytes that servers have sent. */
  get receivedBytes(): number {
    return this.#connections.reduce((sum, { server }) => sum + server.bytesRead, 0);
  }

  /** Existing connections stay open but carry no more bytes. New connections work. */
  freeze(): void {
    for (const socket of this.#sockets) socket.unpipe().removeAllListeners('data').pause();
  }

  /** Delays what the server sends on each open connection until the client sends again. Requests continue, and open watches fall silent. */
  stallWatches(): void {
    for (const { client, server } of this.#connections) {
      server.unpipe(client);
      client.once('data', () => server.pipe(client));
    }
  }

  /** Closes the existing connections. New connections work. */
  disconnect(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Closes all connections, and each new one until `mend`. */
  cut(): void {
    this.#isCut = true;
    this.disconnect();
  }

  mend(): void {
    this.#isCut = false;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cut();
    await once(this.#listener.close(), 'close');
  }

  get #sockets(): readonly Socket[] {
    return this.#connections.flatMap(({ client, server }) => [client, server]);
  }

  async #listen(): Promise<this> {
    await once(this.#listener.listen(0, '127.0.0.1'), 'listening');
    return this;
  }

  #join(client: Socket, server: Socket): void {
    this.#connections.push({ client, server });
    client.on('data', (chunk) => (this.requestCount += chunk.length < requestBytes ? 0 : 1));
    client.on('error', ({ code }: NodeJS.ErrnoException) => (this.resetCount += code === 'ECONNRESET' ? 1 : 0));
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      from.pipe(to);
      from.on('error', () => to.destroy()).on('close', () => to.destroySoon());
    }
  }
}

/** Connects to the target of a `CONNECT`, and then reports success to the client. */
export function openDirectly({ hostname, port }: Pick<URL, 'hostname' | 'port'>, client: Socket): Socket {
  const host = hostname.replace(/^\[|\]$/g, '');
  return connect(Number(port || 443), host, () => client.write('HTTP/1.1 200 Connection established\r\n\r\n'));
}

function openOnLoopback({ port }: URL, client: Socket): Socket {
  return openDirectly({ hostname: '127.0.0.1', port }, client);
}
