/**
 * The HTTP client for webhooks: a POST over HTTPS, verified against `caBundle`, with time and size limits. Errors use
 * the wording of Go's client, which people search for.
 *
 * Not here: building the request and interpreting the response.
 */
import { isIP } from 'node:net';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { decodeJson } from '../../codec/decode-body.ts';
import { objectAt, textAt } from '../../store/read-member.ts';
import type { Clock } from '../../store/clock.ts';
import { isJsonObject, type JsonObject } from '../../store/kube-object.ts';
import { describeFailure, describeStatus } from './call-failure.ts';

export interface WebhookClientOptions {
  readonly clock: Clock;
  /** The addresses of Services: `namespace/name` → `https://127.0.0.1:9443`. */
  readonly services: Readonly<Record<string, string>>;
  /** By URL. */
  readonly inProcess?: ReadonlyMap<string, (review: string) => string> | undefined;
  readonly hasService: (key: string) => boolean;
}

interface Target {
  /** As the configuration names it; a Service by its name in the cluster. */
  readonly url: URL;
  /** What to connect to. */
  readonly address: URL;
}

interface Answer {
  readonly status: number;
  readonly contentType: string;
  readonly body: Buffer;
}

/** A response may have this many bytes plus four times the request, so that it can return the objects that it got. */
const roomBytes = 16 * 1024 * 1024;

export class WebhookClient {
  readonly #options: WebhookClientOptions;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 100 });

  constructor(options: WebhookClientOptions) {
    this.#options = options;
  }

  /**
   * Posts `body` to the webhook of a `clientConfig` and returns the decoded response.
   * @throws Error that describes the failure.
   */
  async post(clientConfig: JsonObject, body: string, timeoutSeconds: number): Promise<JsonObject> {
    const ca = Buffer.from(textAt(clientConfig, 'caBundle'), 'base64').toString();
    if (ca !== '' && !ca.includes('-----BEGIN CERTIFICATE-----')) {
      throw new Error('unable to load root certificates: unable to parse bytes as PEM block');
    }
    const url = urlOf(clientConfig);
    url.search = `?timeout=${timeoutSeconds}s`;
    const limit = new AbortController();
    const expire = (): void => limit.abort(new Error('context deadline exceeded'));
    const timer = this.#options.clock.setTimer(expire, timeoutSeconds * 1000);
    let place = `Post ${JSON.stringify(`https://${hostOf(url, clientConfig)}${url.pathname}${url.search}`)}: `;
    try {
      const target = { url, address: this.#locate(url, objectAt(clientConfig, 'service')) };
      const response = await this.#send(target, ca, body, limit.signal);
      place = 'unexpected error when reading response body. Please retry. Original error: ';
      const answer = await readResponse(response, roomBytes + 4 * body.length);
      place = '';
      return readAnswer(answer);
    } catch (error) {
      const cause: unknown = limit.signal.aborted ? limit.signal.reason : error;
      throw new Error(`${place}${describeFailure(cause)}`, { cause });
    } finally {
      timer.cancel();
    }
  }

  /** Aborts the calls in progress. */
  close(): void {
    this.#agent.destroy();
  }

  /** The function that replaces `post` for this webhook, if any. */
  inProcess(clientConfig: JsonObject): ((review: string) => string) | undefined {
    return this.#options.inProcess?.get(textAt(clientConfig, 'url'));
  }

  #locate(url: URL, service: JsonObject): URL {
    const name = textAt(service, 'name');
    if (name === '') return url;
    const key = `${textAt(service, 'namespace')}/${name}`;
    const address = this.#options.services[key];
    if (address !== undefined) return new URL(address);
    const quoted = JSON.stringify(name);
    const isKnown = this.#options.hasService(key);
    throw new Error(isKnown ? `no endpoints available for service ${quoted}` : `service ${quoted} not found`);
  }

  #send({ url, address }: Target, ca: string, body: string, signal: AbortSignal): Promise<IncomingMessage> {
    return new Promise((done, fail) => {
      const call = request({
        method: 'POST',
        host: address.hostname.replaceAll(/[[\]]/g, ''),
        port: address.port,
        path: url.pathname + url.search,
        headers: {
          host: url.host,
          accept: 'application/json, */*',
          'content-type': 'application/json',
          'content-length': Buffer.byteLength(body),
          'user-agent': 'kube-apiserver-admission',
        },
        agent: this.#agent,
        signal,
        ...(ca === '' ? {} : { ca }),
        ...(isIP(url.hostname.replaceAll(/[[\]]/g, '')) === 0 ? { servername: url.hostname } : {}),
      });
      call.once('response', done);
      call.on('error', (error: NodeJS.ErrnoException) => {
        // an idle connection may close just as it is reused
        if (call.reusedSocket && error.code === 'ECONNRESET') done(this.#send({ url, address }, ca, body, signal));
        else fail(error);
      });
      call.end(body);
    });
  }
}

/** `https://name.namespace.svc` for a Service. */
function urlOf(clientConfig: JsonObject): URL {
  const given = textAt(clientConfig, 'url');
  if (given !== '') return new URL(given);
  const service = objectAt(clientConfig, 'service');
  const { port = 443 } = service;
  const url = new URL(`https://${textAt(service, 'name')}.${textAt(service, 'namespace')}.svc:${Number(port)}`);
  url.pathname = textAt(service, 'path');
  return url;
}

/** The port of a Service is always shown, even 443. */
function hostOf({ host, port }: URL, clientConfig: JsonObject): string {
  return port === '' && clientConfig['service'] !== undefined ? `${host}:443` : host;
}

async function readResponse(response: IncomingMessage, maxBytes: number): Promise<Answer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > maxBytes) throw new Error(`the response is longer than ${maxBytes} bytes`); // closes the connection
    chunks.push(chunk);
  }
  const contentType = response.headers['content-type'] ?? '';
  return { status: response.statusCode ?? 0, contentType, body: Buffer.concat(chunks) };
}

function readAnswer({ status, contentType, body }: Answer): JsonObject {
  const decoded = decodeJson(body);
  const value = decoded.ok && isJsonObject(decoded.value) ? decoded.value : undefined;
  if (status < 200 || status > 206) {
    const isStatus = value?.['kind'] === 'Status' && textAt(value, 'message') !== '';
    throw new Error(isStatus ? textAt(value, 'message') : describeStatus(status, contentType, body));
  }
  if (body.length === 0) {
    throw new Error(`0-length response with status code: ${status} and content type: ${contentType}`);
  }
  if (!decoded.ok) throw new Error(`couldn't get version/kind; json parse error: ${decoded.message}`);
  if (value === undefined)
    throw new Error("couldn't get version/kind; json parse error: the response is not an object");
  return value;
}
