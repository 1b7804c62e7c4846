/** The HTTP proxy between the operators and their API server, which a check can break like a network. */
import { connect } from 'node:net';
import { openDirectly, TcpProxy } from '../../packages/runtime/test/tcp-proxy.ts';

/** @param upstream the proxy by which the server is reached from here, with `http:`. It responds to the `CONNECT` itself. */
export function openRelay(upstream: URL | undefined): Promise<TcpProxy> {
  if (upstream === undefined) return TcpProxy.tunnel(openDirectly);
  const { hostname, port, username, password } = upstream;
  const user = Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString('base64');
  const credentials = username === '' ? '' : `Proxy-Authorization: Basic ${user}\r\n`;
  return TcpProxy.tunnel(({ host }) => {
    const socket = connect(Number(port || 80), hostname.replace(/^\[|\]$/g, ''));
    socket.write(`CONNECT ${host} HTTP/1.1\r\nHost: ${host}\r\n${credentials}\r\n`);
    return socket;
  });
}
