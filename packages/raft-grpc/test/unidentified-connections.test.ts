/** The limits of a connection to the peer port before its hello. */
import { once } from 'node:events';
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { afterEach, expect, it, vi } from 'vitest';
import { raftService } from '../src/raft-service.ts';
import { type AddressBook, linked, signal, TestNode } from './node.ts';

afterEach(() => void vi.useRealTimers());

async function sessionTo({ transport }: TestNode): Promise<ClientHttp2Session> {
  const session = connectHttp2(`http://127.0.0.1:${transport.port}`).on('error', () => {});
  await once(session, 'remoteSettings');
  return session;
}

const closed = (connection: ClientHttp2Session | Socket): Promise<void> =>
  new Promise((resolve) => connection.once('close', () => resolve()));

it('an unidentified connection gets one stream', async () => {
  await using node = await TestNode.start(1, new Map());
  const session = await sessionTo(node);
  expect(session.remoteSettings.maxConcurrentStreams).toBe(1);
  session.destroy();
});

it.each(['control', 'snapshot', 'join'] as const)(
  'an unidentified connection that sends 16 KiB to %s is closed',
  async (rpc) => {
    await using node = await TestNode.start(1, new Map());
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }); // so that no timeout closes it
    const session = await sessionTo(node);
    const unfinished = Buffer.alloc(16 * 1024);
    unfinished.writeUInt32BE(2 ** 20, 1);
    const headers = { ':method': 'POST', ':path': raftService[rpc].path, 'content-type': 'application/grpc' };
    session
      .request(headers)
      .on('error', () => {})
      .resume()
      .write(unfinished);
    await expect(closed(session)).resolves.toBeUndefined();
  },
);

it('the oldest idle unidentified connection is evicted for a new one, and a peer keeps its connection', async () => {
  const book: AddressBook = new Map();
  await using node = await TestNode.start(1, book);
  await using peer = await TestNode.start(2, book);
  await using late = await TestNode.start(3, book);
  await linked(peer, node);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }); // so that no timeout makes room
  const handshaking = await sessionTo(node);
  const unidentified: Socket[] = [];
  while (unidentified.length < 254) {
    const socket = connect(node.transport.port, '127.0.0.1').on('error', () => {});
    unidentified.push(socket);
    await once(socket, 'data'); // the server's settings: it has been accepted
  }
  const oldestClosed = closed(unidentified[0] as Socket);
  expect((await late.transport.identify(1, { signal })).hello.id).toBe(1);
  await oldestClosed;
  expect(unidentified.filter(({ destroyed }) => destroyed)).toHaveLength(1);
  expect([handshaking.destroyed, node.unreachable]).toEqual([false, []]);
  vi.useRealTimers();
  handshaking.destroy();
  for (const socket of unidentified) socket.destroy();
});
