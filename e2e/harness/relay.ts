/**
 * An HTTP proxy on loopback between operators and their API server, which breaks like a network. It sees no more than encrypted bytes,
 * which is enough to notice a request.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';

/** Ending a TLS connection takes fewer bytes, a request with its token more. */
const requestBytes = 100;

export class Relay implements AsyncDisposable {
  readonly #server = createServer((_request, response) => void response.writeHead(501).end('only https is relayed\n'));
  readonly #sockets = new Set<Duplex>();
  /** The client's end of each connection, with the server's end. */
  readonly #servers = new WeakMap<Duplex, Socket>();
  readonly #proxy: URL | undefined;
  #isCut = false;
  #requests = 0;

  private constructor(proxy: URL | undefined) {
    this.#proxy = proxy;
    this.#server.on('connect', (request: IncomingMessage, client: Duplex) => this.#connect(request, client));
  }

  /** @param proxy the one by which the server is reached from here, with `http:` */
  static async open(proxy?: URL): Promise<Relay> {
    const relay = new Relay(proxy);
    relay.#server.listen(0, '127.0.0.1');
    await once(relay.#server, 'listening');
    return relay;
  }

  /** For `proxy-url` of a kubeconfig. */
  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** What clients have sent, in pieces: at least one for each request. */
  get requests(): number {
    return this.#requests;
  }

  /** Closes all connections, and each new one until `mend`. */
  cut(): void {
    this.#isCut = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Delays what the server sends on each open connection until the client sends again. Requests continue, and open watches fall silent. */
  stallWatches(): void {
    for (const client of this.#sockets) {
      const server = this.#servers.get(client)?.unpipe(client);
      if (server !== undefined) client.once('data', () => server.pipe(client));
    }
  }

  mend(): void {
    this.#isCut = false;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cut();
    this.#server.close();
    await once(this.#server, 'close');
  }

  #connect({ url = '' }: IncomingMessage, client: Duplex): void {
    if (this.#isCut) {
      client.destroy();
      return;
    }
    const server = this.#reach(url, client);
    client.on('data', (bytes: Buffer) => (this.#requests += bytes.length < requestBytes ? 0 : 1));
    client.pipe(server).pipe(client);
    this.#servers.set(client, server);
    for (const [socket, other] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(socket);
      socket.on('error', () => {}); // either side may break; the other follows
      socket.once('close', () => {
        this.#sockets.delete(socket);
        other.destroy();
      });
    }
  }

  /** Responds to the client's CONNECT on behalf of the server; an upstream proxy responds itself. */
  #reach(target: string, client: Duplex): Socket {
    const { hostname, port, username, password } = this.#proxy ?? new URL(`https://${target}`);
    const socket = connect(Number(port || (this.#proxy ? 80 : 443)), hostname.replace(/^\[|\]$/g, ''));
    const user = Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString('base64');
    const credentials = username === '' ? '' : `Proxy-Authorization: Basic ${user}\r\n`;
    socket.once('connect', () => {
      if (this.#proxy === undefined) client.write('HTTP/1.1 200 Connection established\r\n\r\n');
      else socket.write(`CONNECT ${target} HTTP/1.1\r\nHost: ${target}\r\n${credentials}\r\n`);
    });
    return socket;
  }
}
