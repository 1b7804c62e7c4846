/** Part of the bench `commits`: clients that call etcd's `KV.Put` over gRPC, with 10,000 keys and values of 256 bytes. */
import { randomBytes } from 'node:crypto';
import { type ClientHttp2Session, connect } from 'node:http2';

interface Load {
  readonly url: string;
  readonly clients: number;
  readonly seconds: number;
  readonly signal: AbortSignal;
}

interface LoadResult {
  readonly latenciesMs: readonly number[];
  readonly failures: number;
  readonly tookMs: number;
}

const maxConnections = 8;
const headers = {
  ':method': 'POST',
  ':path': '/etcdserverpb.KV/Put',
  'content-type': 'application/grpc',
  te: 'trailers',
};
const requests = Array.from({ length: 10_000 }, (_, key) => putRequest(key));

/** Each client waits for its response before it writes again, and stops at its first failure. */
export async function sendPuts({ url, clients, seconds, signal }: Load): Promise<LoadResult> {
  const sessions = Array.from({ length: Math.min(clients, maxConnections) }, () => connect(url));
  for (const session of sessions) session.on('error', () => {}); // its requests fail too
  const latenciesMs: number[] = [];
  const startMs = performance.now();
  let sentCount = 0;
  const runClient = async (client: number): Promise<void> => {
    const session = sessions[client % sessions.length] as ClientHttp2Session;
    while (performance.now() < startMs + 1_000 * seconds && !signal.aborted) {
      const sentMs = performance.now();
      sentCount += 1;
      await put(session, requests[sentCount % requests.length] as Buffer);
      latenciesMs.push(performance.now() - sentMs);
    }
  };
  await Promise.allSettled(Array.from({ length: clients }, (_, client) => runClient(client)));
  const tookMs = performance.now() - startMs;
  for (const session of sessions) session.destroy();
  return { latenciesMs, failures: sentCount - latenciesMs.length, tookMs };
}

function put(session: ClientHttp2Session, request: Buffer): Promise<void> {
  return new Promise((resolve, reject) => {
    const call = session.request(headers);
    call.on('trailers', (trailers) => {
      if (trailers['grpc-status'] === '0') resolve();
    });
    call.on('error', reject).on('close', reject);
    call.resume().end(request);
  });
}

/** A gRPC frame with a `PutRequest`. Each protobuf field begins with its tag and its length. */
function putRequest(key: number): Buffer {
  const keyField = [Buffer.of(0x0a, 8), Buffer.from(`${key}`.padStart(8, '0'))];
  const valueField = [Buffer.of(0x12, 0x80, 0x02), randomBytes(256)];
  const message = Buffer.concat([...keyField, ...valueField]);
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.byteLength, 1);
  return Buffer.concat([prefix, message]);
}
