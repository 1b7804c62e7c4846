/** Watches over WebSocket: the same events as over HTTP, one text message each. */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { WebSocket, WebSocketServer } from 'ws';
import type { WatchHub } from '../../watch/watch-hub.ts';
import type { ApiHandler } from '../api-handler.ts';
import type { Credentials } from '../auth/authenticator.ts';
import type { BodyReply, WatchReply } from '../reply/api-reply.ts';
import { parseRequest, type RequestInfo } from '../request-info.ts';

/** Browsers can't set headers on a WebSocket, so Kubernetes accepts the token as a subprotocol. */
const tokenProtocol = 'base64url.bearer.authorization.k8s.io.';
const maxMessageBytes = 64 * 1024;

export interface Upgrade {
  readonly info: RequestInfo;
  readonly user: string;
  /** HTTP status: 101 when the WebSocket is open. */
  readonly code: number;
}

export class WebSocketWatch {
  readonly #handler: ApiHandler;
  readonly #watches: WatchHub;
  #server: Promise<WebSocketServer> | undefined;

  constructor(handler: ApiHandler, watches: WatchHub) {
    this.#handler = handler;
    this.#watches = watches;
  }

  /** Handles an upgrade request: opens the stream of a watch, rejects everything else in plain HTTP. */
  async upgrade(
    request: IncomingMessage,
    socket: Socket,
    head: Buffer,
    certificate: Credentials['certificate'],
  ): Promise<Upgrade> {
    socket.on('error', () => undefined);
    const server = await (this.#server ??= startServer());
    const info = parseRequest(request.method ?? 'GET', request.url ?? '/');
    const authorization = request.headers.authorization ?? tokenOf(request);
    const headers = { ...request.headers, ...(authorization === undefined ? {} : { authorization }) };
    const { user, reply } = await this.#handler.handle({ info, headers, body: Buffer.alloc(0), certificate });
    if (reply.type === 'body') {
      rejectUpgrade(socket, reply);
      return { info, user: user.name, code: reply.status };
    }
    server.handleUpgrade(request, socket, head, (webSocket) => this.#stream(webSocket, reply, info));
    return { info, user: user.name, code: 101 };
  }

  #stream(webSocket: WebSocket, reply: WatchReply, info: RequestInfo): void {
    const handle = this.#watches.open(
      reply.subject,
      reply.start,
      {
        send: (lines) => {
          for (const line of lines) webSocket.send(line);
        },
        unsentBytes: () => webSocket.bufferedAmount,
        end: () => webSocket.close(1000),
        destroy: () => webSocket.terminate(),
      },
      info,
    );
    webSocket.on('close', () => handle.release());
    webSocket.on('error', () => webSocket.terminate());
  }
}

/** Few clients use WebSockets: their library is loaded for the first one. */
async function startServer(): Promise<WebSocketServer> {
  const { WebSocketServer: Server } = await import('ws');
  return new Server({
    noServer: true,
    maxPayload: maxMessageBytes,
    handleProtocols: (offered) => [...offered].find((name) => !name.startsWith(tokenProtocol)) ?? false,
  });
}

function tokenOf({ headers }: IncomingMessage): string | undefined {
  const offered = (headers['sec-websocket-protocol'] ?? '').split(',').map((name) => name.trim());
  const encoded = offered.find((name) => name.startsWith(tokenProtocol))?.slice(tokenProtocol.length);
  return encoded === undefined ? undefined : `Bearer ${Buffer.from(encoded, 'base64url').toString()}`;
}

function rejectUpgrade(socket: Socket, reply: BodyReply): void {
  const body = Buffer.from(reply.body);
  socket.end(
    `HTTP/1.1 ${reply.status} \r\ncontent-type: ${reply.contentType ?? 'text/plain'}\r\ncontent-length: ${body.length}\r\nconnection: close\r\n\r\n${body.toString()}`,
  );
}
