/** Part of the bench `commits`: a map on raft-core, raft-grpc and raft-level, which serves etcd's `KV.Put`. */
import { createServer, type ServerHttp2Stream } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import type * as Core from '../packages/raft-core/src/index.ts';
import type * as CoreNode from '../packages/raft-core/src/node/index.ts';
import type * as Grpc from '../packages/raft-grpc/src/index.ts';
import type * as Level from '../packages/raft-level/src/index.ts';
import type { MemberSettings } from './commits-cluster.ts';

const { checkout, timeouts, id, directory, clientPort, peerPorts }: MemberSettings = JSON.parse(process.argv[2] ?? '');
process.on('disconnect', () => process.exit());
const load = (folder: string) => import(`${checkout}/packages/${folder}/index.ts`);
const { configurationOf, startRaftDriver, staticDiscovery }: typeof Core = await load('raft-core/src');
const { nodeDefaults }: typeof CoreNode = await load('raft-core/src/node');
const { GrpcTransport }: typeof Grpc = await load('raft-grpc/src');
const { openLevelLogStore }: typeof Level = await load('raft-level/src');

const host = '127.0.0.1';
/** The layout of the requests of `commits-load.ts`. */
const layout = { prefixBytes: 5, messageBytes: 269, keyOffset: 2, keyBytes: 8 };
const emptyResponse = Buffer.alloc(layout.prefixBytes);
const noResult = new Uint8Array(0);
const grpcStatus = { ok: '0', unavailable: '14' };

class PutMap implements Core.StateMachine {
  readonly #puts = new Map<string, Uint8Array>();

  async apply(commands: readonly Core.Command[]): Promise<readonly Uint8Array[]> {
    for (const { data } of commands) this.#set(data);
    return commands.map(() => noResult);
  }

  async *snapshot(): AsyncIterable<Uint8Array> {
    yield Buffer.concat([...this.#puts.values()]);
  }

  async restore(image: AsyncIterable<Uint8Array>): Promise<void> {
    const all = await buffer(image);
    this.#puts.clear();
    for (let at = 0; at < all.length; at += layout.messageBytes) this.#set(all.subarray(at, at + layout.messageBytes));
  }

  #set(put: Uint8Array): void {
    const key = Buffer.from(put.buffer, put.byteOffset + layout.keyOffset, layout.keyBytes);
    this.#puts.set(key.toString('latin1'), put);
  }
}

const peers = Object.fromEntries(peerPorts.map((port, position) => [position + 1, `${host}:${port}`]));
const configuration = configurationOf([1, 2, 3].map((member) => ({ id: member, uuid: `bench-${member}` })));
const node = await startRaftDriver({
  id,
  store: await openLevelLogStore({ directory, newUuid: () => `bench-${id}` }),
  transport: new GrpcTransport({ host, port: peerPorts[id - 1] as number, discovery: staticDiscovery(peers) }),
  stateMachine: new PutMap(),
  bootstrap: { clusterId: 'bench', generation: 1, configuration }, // the clone of `--against` may lack `enter`
  electionTimeoutMs: timeouts.electionMs,
  heartbeatMs: timeouts.heartbeatMs,
  ...nodeDefaults(),
});
void node.closed.then(() => Promise.reject(node.failure));
process.on('message', () => void node.waitForLeader().then((leaderId) => process.send?.(leaderId)));
createServer()
  .on('stream', servePut)
  .listen(clientPort, host, () => process.send?.('listening'));

function servePut(stream: ServerHttp2Stream): void {
  const chunks: Buffer[] = [];
  stream.on('error', () => {}); // the client counts it
  stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  stream.on('end', () => {
    node.propose(Buffer.concat(chunks).subarray(layout.prefixBytes)).then(
      () => respond(stream, grpcStatus.ok),
      () => respond(stream, grpcStatus.unavailable),
    );
  });
}

function respond(stream: ServerHttp2Stream, status: string): void {
  if (stream.destroyed) return;
  stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': status }));
  stream.end(emptyResponse);
}
