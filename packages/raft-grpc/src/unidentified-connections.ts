/**
 * Limits connections on which no hello has been accepted yet. Anyone who can reach the port can open one, so each gets
 * one stream, a few KiB and a few seconds, and the oldest is evicted for a new connection.
 */
import type { Http2Server, Http2Session, Http2Stream } from 'node:http2';
import type { Socket } from 'node:net';

/** A hello with 64 IPv6 addresses has about 4 KiB. */
const maxBytes = 8 * 1024;
/**
 * Identify and Join use connections of their own, which end sooner. Only closing the connection helps: gRPC waits for the end of a
 * request that never ends, whatever it has responded.
 */
const timeoutMs = 10_000;
/** Control, replicate and snapshot, with room for streams that are closing. */
const peerStreams = 64;

interface UnidentifiedConnection {
  readonly socket: Socket;
  readonly timer: NodeJS.Timeout;
  session: Http2Session | undefined;
  bytes: number;
}

export class UnidentifiedConnections {
  /** By `address:port`, oldest first. */
  readonly #byClient = new Map<string, UnidentifiedConnection>();

  /** Applies the limits to the streams of this server. Call it before the first connection. */
  limit(server: Http2Server): void {
    server.updateSettings({ maxConcurrentStreams: 1 });
    server.on('stream', (stream) => this.#meter(stream));
  }

  add(socket: Socket): void {
    const client = clientOf(socket);
    const connection = { socket, timer: setTimeout(() => socket.destroy(), timeoutMs), session: undefined, bytes: 0 };
    this.#byClient.set(client, connection);
    socket.once('close', () => {
      clearTimeout(connection.timer);
      if (this.#byClient.get(client) === connection) this.#byClient.delete(client);
    });
  }

  /** A hello was accepted on the connection from this `address:port`: lifts its limits. */
  trust(client: string): void {
    const session = this.#remove(client)?.session;
    if (session?.destroyed === false) session.settings({ maxConcurrentStreams: peerStreams });
  }

  /**
   * Closes the oldest unidentified connection and returns it; undefined when there is none. In the older half, one that
   * has sent nothing goes first: a flood of connections replaces them all in less time than a peer needs for its
   * handshake.
   */
  evictOldest(): Socket | undefined {
    const older = [...this.#byClient].slice(0, Math.ceil(this.#byClient.size / 2));
    const [client] = older.find(([, { socket }]) => socket.bytesRead === 0) ?? older[0] ?? [];
    return client === undefined ? undefined : this.#remove(client)?.socket.destroy();
  }

  #remove(client: string): UnidentifiedConnection | undefined {
    const connection = this.#byClient.get(client);
    this.#byClient.delete(client);
    clearTimeout(connection?.timer);
    return connection;
  }

  #meter(stream: Http2Stream): void {
    const { session } = stream;
    const client = session === undefined ? '' : clientOf(session.socket);
    const connection = this.#byClient.get(client);
    if (connection === undefined) return;
    connection.session = session;
    const count = (chunk: Buffer): void => {
      connection.bytes += chunk.byteLength;
      if (this.#byClient.get(client) !== connection) stream.off('data', count);
      else if (connection.bytes > maxBytes) connection.socket.destroy();
    };
    stream.on('data', count);
  }
}

/** As gRPC names a call's peer. */
function clientOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}
