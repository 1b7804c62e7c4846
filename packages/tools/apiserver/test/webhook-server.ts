/** A real webhook for tests: HTTPS on loopback, one handler per path, and a record of its calls. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll } from 'vitest';
import { createCertificateAuthority } from '../src/rest/http/serving-certificates.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- tests read reviews of every shape
export type ReviewRequest = any;

/** The `response` of the review; without one, the handler has written the HTTP response itself. */
export type WebhookHandler = (request: ReviewRequest, response: ServerResponse) => object | undefined | Promise<object>;

export interface WebhookServer {
  readonly url: string;
  /** For `clientConfig`, in base64. */
  readonly caBundle: string;
  /** The requests since the last `take`. */
  take(): ReviewRequest[];
}

export async function serveWebhooks(handlers: Readonly<Record<string, WebhookHandler>>): Promise<WebhookServer> {
  const authority = createCertificateAuthority(Date.now());
  const { certificate: cert, key } = await authority.issueServing('hook.ops.svc');
  let calls: ReviewRequest[] = [];
  const reply = async (incoming: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { kind, apiVersion, request } = JSON.parse(await text(incoming));
    const { pathname } = new URL(incoming.url ?? '', 'https://webhook');
    calls.push({ path: pathname, ...request });
    const result = await handlers[pathname]?.(request, response);
    if (result !== undefined) {
      response.end(JSON.stringify({ kind, apiVersion, response: { uid: request.uid, ...result } }));
    }
  };
  const server = createServer({ cert, key }, (incoming, response) => void reply(incoming, response));
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  afterAll(() => {
    server.closeAllConnections();
    server.close();
  });
  return {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    caBundle: Buffer.from(authority.certificate).toString('base64'),
    take: () => {
      const taken = calls;
      calls = [];
      return taken;
    },
  };
}

/** The response of a mutating webhook. */
export function patch(...operations: readonly object[]): object {
  return { allowed: true, patchType: 'JSONPatch', patch: Buffer.from(JSON.stringify(operations)).toString('base64') };
}
