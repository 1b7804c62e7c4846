/** The HTTPS server that the API server calls. Requests are bounded in size and time; any client in the cluster can reach the port. */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { getHeapStatistics } from 'node:v8';
import { RuntimeError } from '@k8sop/runtime';
import { parsedSizeOf, roughSizeOf } from './parsed-size.ts';
import type { ReviewHandler } from './reviews.ts';
import type { Reply } from '../webhook-route.ts';

export interface ListenerAddress {
  /** 0 uses any free port. */
  readonly port: number;
  /** @default every interface */
  readonly host?: string;
}

/** A review holds two objects of at most 3 MiB each, or a page of a list. */
const maxBodyBytes = 16 * 1024 * 1024;
/** Of all requests in flight, so that many large ones cannot exhaust the pod's memory. */
const maxBufferedBytes = 64 * 1024 * 1024;
/** Of all parsed reviews in flight. Conversions and patches copy a review several times, and the caches need the heap, too. */
const parsedShareOfHeap = 1 / 8;
const busy: Reply = { code: 429, body: 'too many large requests' };
const receiveTimeoutMs = 10_000;
/** Longer than the 90 s of Go's client, so that the API server never reuses a connection just as we close it. */
const keepAliveTimeoutMs = 120_000;

export class WebhookListener implements AsyncDisposable {
  readonly #server: Server;
  readonly #handle: ReviewHandler;
  readonly #maxParsedBytes: number;
  /** Connections without a request so far. Node does not count them as idle, so `close` would wait for them. */
  readonly #unused = new Set<Socket>();
  #parsedBytes = 0;
  #bufferedBytes = 0;
  #isDraining = false;

  constructor(handle: ReviewHandler, heapLimitBytes: number = getHeapStatistics().heap_size_limit) {
    this.#handle = handle;
    this.#maxParsedBytes = Math.floor(heapLimitBytes * parsedShareOfHeap);
    const limits = {
      handshakeTimeout: receiveTimeoutMs,
      // Node starts these two when the connection opens, and Go's client pools a new connection that it did not need after all.
      headersTimeout: keepAliveTimeoutMs,
      requestTimeout: 0,
      connectionsCheckingInterval: receiveTimeoutMs / 2,
      keepAliveTimeout: keepAliveTimeoutMs,
    };
    this.#server = createServer(limits, (request, response) => this.#receive(request, response));
    this.#server.maxConnections = 2_000;
    this.#server.on('secureConnection', (socket) => {
      this.#unused.add(socket);
      socket.once('close', () => this.#unused.delete(socket));
    });
  }

  /** Resolves with the port. Handshakes fail until `present` is called. @throws RuntimeError `STATE_CONFLICT` */
  async listen(address: ListenerAddress): Promise<number> {
    await once(this.#server.listen(address), 'listening').catch((error: unknown) => {
      const message = `cannot listen for webhooks on port ${address.port}; free it, or set K8SOP_WEBHOOK_ADDRESS`;
      throw new RuntimeError('STATE_CONFLICT', message, { cause: error });
    });
    return (this.#server.address() as AddressInfo).port;
  }

  /** New connections get this certificate; open ones continue. */
  present(cert: string, key: string): void {
    this.#server.setSecureContext({ cert, key });
  }

  /** Keeps serving, but closes each connection after its next response, so that the API server moves to another replica. */
  drain(): void {
    this.#isDraining = true;
  }

  /** Waits for the requests in flight. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.drain();
    for (const socket of this.#unused) socket.destroy();
    const timer = setTimeout(() => this.#server.closeAllConnections(), receiveTimeoutMs);
    await new Promise((resolve) => this.#server.close(resolve));
    clearTimeout(timer);
  }

  #receive(request: IncomingMessage, response: ServerResponse): void {
    this.#unused.delete(request.socket);
    const stalled = setTimeout(() => request.destroy(), receiveTimeoutMs).unref();
    request.once('close', () => clearTimeout(stalled));
    if (request.method !== 'POST') return this.#send(response, { code: 405, body: 'webhooks accept only POST' });
    const chunks: Buffer[] = [];
    let size = 0;
    response.once('close', () => (this.#bufferedBytes -= size));
    request.on('data', (chunk: Buffer) => {
      if (response.headersSent || response.closed) return;
      size += chunk.length;
      this.#bufferedBytes += chunk.length;
      if (size > maxBodyBytes) this.#send(response, { code: 413, body: `the body exceeds ${maxBodyBytes} bytes` });
      else if (this.#bufferedBytes > maxBufferedBytes) this.#send(response, busy);
      else chunks.push(chunk);
      if (response.headersSent) chunks.length = 0;
    });
    request.once('end', () => {
      if (!response.headersSent) void this.#respond(request.url ?? '', Buffer.concat(chunks), response);
    });
  }

  async #respond(url: string, body: Buffer, response: ServerResponse): Promise<void> {
    const json = body.toString();
    const rough = roughSizeOf(json);
    const size =
      this.#parsedBytes + rough < this.#maxParsedBytes / 2 ? rough : parsedSizeOf(body, this.#maxParsedBytes);
    if (size > this.#maxParsedBytes) {
      const problem = `parsing the body would need more than ${this.#maxParsedBytes} bytes; raise the memory limit of the operator`;
      return this.#send(response, { code: 413, body: problem });
    }
    if (this.#parsedBytes + size > this.#maxParsedBytes) return this.#send(response, busy);
    // A handler holds its review even after the client has disconnected.
    this.#parsedBytes += size;
    const reply = await this.#handle(url.split('?', 1)[0] ?? '', json);
    this.#parsedBytes -= size;
    this.#send(response, reply);
  }

  #send(response: ServerResponse, { code, body }: Reply): void {
    const text = code === 200 ? body : `${body}\n`;
    if (this.#isDraining) response.setHeader('connection', 'close');
    response.writeHead(code, {
      'content-type': code === 200 ? 'application/json' : 'text/plain',
      'content-length': Buffer.byteLength(text),
    });
    response.end(text);
  }
}
