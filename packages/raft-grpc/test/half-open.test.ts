/** A TCP connection that stays open and delivers nothing, as after a peer's machine has lost power. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { linked, TestNode } from './node.ts';

it('reports the peer of a half-open connection as unreachable, and reconnects', async () => {
  await using peer = await TestNode.start(2, new Map());
  const sockets: Socket[] = [];
  const relay = createServer((inbound) => {
    const outbound = connect(peer.transport.port, '127.0.0.1');
    for (const socket of [inbound, outbound]) socket.on('error', () => {}); // a node may reset its connection
    sockets.push(inbound, outbound);
    inbound.pipe(outbound).pipe(inbound);
  });
  onTestFinished(() => {
    relay.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const { port } = relay.address() as AddressInfo;
  await using node = await TestNode.start(1, new Map([[2, port]]));
  await linked(node, peer);

  const earlierReports = node.unreachable.length;
  for (const socket of sockets) socket.unpipe();

  await expect.poll(() => node.unreachable[earlierReports]?.id, { timeout: 15_000 }).toBe(2);
  await linked(node, peer);
});
