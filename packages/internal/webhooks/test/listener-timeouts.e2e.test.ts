/** Which connections the webhook port closes. Node's HTTP server takes no clock, so these tests wait. */
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type TLSSocket } from 'node:tls';
import { issueCa, issueLeaf } from '@k8sop/certificates/issue';
import { it, vi } from 'vitest';
import { WebhookListener } from '../src/server/webhook-listener.ts';

/** Longer than a request may take to arrive, plus the interval at which Node checks. */
const idleMs = 17_000;
const head = (method: string, connection: string): string =>
  `${method} /convert HTTP/1.1\r\nhost: operator\r\nconnection: ${connection}\r\ncontent-length: 2\r\n\r\n`;

/** Everything that the listener sends on a new connection until it closes it. */
async function received(
  client: (socket: TLSSocket, listener: WebhookListener) => unknown,
  handlerMs = 0,
): Promise<string> {
  await using listener = new WebhookListener(() => sleep(handlerMs, { code: 200, body: '{}' }));
  const ca = await issueCa(Date.now());
  const leaf = await issueLeaf(ca, ['127.0.0.1'], Date.now());
  listener.present(leaf.certificate, leaf.key);
  const host = '127.0.0.1';
  const socket = connect({ host, port: await listener.listen({ host, port: 0 }), ca: ca.certificate });
  await once(socket, 'session'); // both sides have completed the handshake
  await sleep(0); // a write from inside that event corrupts the client's TLS state
  const [responses] = await Promise.all([text(socket), client(socket, listener)]);
  return responses.match(/HTTP\/1.1 \d+/g)?.join() ?? '';
}

it.concurrent('serves a connection that the API server opened in advance, and uses much later', async ({ expect }) => {
  const late = (socket: TLSSocket) => sleep(idleMs).then(() => socket.write(`${head('POST', 'close')}{}`));
  expect(await received(late)).toBe('HTTP/1.1 200');
});

it.concurrent('serves a connection that was idle after a request', async ({ expect }) => {
  const twice = async (socket: TLSSocket) => {
    socket.write(`${head('POST', 'keep-alive')}{}`);
    await sleep(idleMs);
    socket.write(`${head('POST', 'close')}{}`);
  };
  expect(await received(twice)).toBe('HTTP/1.1 200,HTTP/1.1 200');
});

it.concurrent('waits for a slow handler', async ({ expect }) => {
  expect(await received((socket) => socket.write(`${head('POST', 'close')}{}`), idleMs)).toBe('HTTP/1.1 200');
});

it.concurrent.for(['POST', 'PUT'])(
  'closes a connection on which the body of a %s stalls',
  async (method, { expect }) => {
    expect(await received((socket) => socket.write(`${head(method, 'keep-alive')}{`))).not.toContain('200');
  },
);

it('stops without waiting for a connection that was never used', async ({ expect, onTestFinished }) => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  expect(await received((_, listener) => listener[Symbol.asyncDispose]())).toBe('');
});
