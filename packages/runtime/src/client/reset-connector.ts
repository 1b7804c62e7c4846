/**
 * Opens sockets that reset their TCP connection when they are destroyed, so the kernel discards undelivered data. An
 * ordinary close delivers everything that was written, even minutes later when a partition heals. The API server would
 * then execute a write whose leadership expired long ago.
 *
 * Only a TCP socket can be reset, so TLS is layered on a separately opened TCP connection. Destroying the TLS socket
 * destroys that connection, which triggers the reset. Resetting it first, while TLS still uses it, crashes Node.
 */
import type { Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { buildConnector } from 'undici';

export interface ResetConnectorOptions {
  /** Milliseconds that TCP and then the TLS handshake may take. */
  readonly timeout: number;
  /** Milliseconds without traffic until TCP sends a keepalive probe. */
  readonly keepAliveInitialDelay: number;
  /** Certificates, as in `tls.connect`. */
  readonly tls: Readonly<Record<string, unknown>>;
}

/** A connector for undici's dispatchers, HTTP/1.1 only. */
export function resetConnector(options: ResetConnectorOptions): buildConnector.connector {
  const { timeout, keepAliveInitialDelay, tls } = options;
  const socket = { timeout, keepAlive: true, keepAliveInitialDelay };
  const overTcp = buildConnector(socket as buildConnector.BuildOptions);
  let overTls: buildConnector.connector | undefined;
  return ({ servername, ...target }, connected) => {
    const secure = target.protocol === 'https:';
    const port = target.port === '' ? (secure ? '443' : '80') : target.port;
    try {
      // One context for all sockets: creating one parses the CA and the client's key. Invalid material fails each connection.
      if (secure)
        overTls ??= buildConnector({ ...socket, ...tls, secureContext: secureContextOf(tls), allowH2: false });
    } catch (error) {
      queueMicrotask(() => connected(error as Error, null));
      return;
    }
    overTcp({ ...target, port, protocol: 'http:' }, (...[error, tcp]) => {
      if (error !== null) {
        connected(error, null);
        return;
      }
      resetWhenDestroyed(tcp);
      if (!secure) {
        connected(null, tcp);
        return;
      }
      const named = servername === undefined ? {} : { servername };
      overTls?.({ ...target, ...named, port, httpSocket: tcp }, connected);
    });
  };
}

/** A socket that has already begun a graceful close is not reset. */
function resetWhenDestroyed(tcp: Socket): void {
  const destroy = tcp.destroy.bind(tcp);
  tcp.destroy = (error) => {
    tcp.destroy = destroy;
    return tcp.writableEnded ? tcp.destroy(error) : tcp.resetAndDestroy();
  };
}

/** An `import` of `node:tls` would read all of its exports, and so load the bundled root certificates. */
function secureContextOf(tls: ResetConnectorOptions['tls']): SecureContext {
  return process.getBuiltinModule('node:tls').createSecureContext(tls);
}
