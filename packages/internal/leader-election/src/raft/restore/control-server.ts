/**
 * Serves `k8sop-raft` over HTTP on the control socket. A failure is a 409 with its message; a backup that fails midway is truncated.
 * A request for another storage gets a 421.
 *
 * | Request                          | Response                               |
 * |----------------------------------|----------------------------------------|
 * | `/backup`                        | the backup                             |
 * | `/plan/backup`, `/plan/ownLog`   | `RestorePlan`                          |
 * | `/restore/backup` with the file  | `RestoreResult`                        |
 * | `/restore/ownLog`                | `RestoreResult`                        |
 */
import { once } from 'node:events';
import { mkdir, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Clock } from '@k8sop/runtime';
import type { RestorableNode } from '../protocol/restorable-node.ts';
import {
  assertPrivateFolder,
  controlSocketPath,
  misdirectedStatus,
  storageHeader,
  storageNameOf,
} from './control-socket.ts';
import type { StateRestore } from './state-restore.ts';

export interface ControlServerOptions {
  readonly dataDir: string;
  readonly node: Pick<RestorableNode, 'backup'>;
  readonly restore: Pick<StateRestore, 'plan' | 'restore'>;
  readonly clock: Clock;
}

export const emptyInputProblem = 'the input is empty; pass the file with <, and -i to kubectl exec';
/** A stalled upload would keep every other restore from beginning. */
const stallLimitMs = 60_000;

/** Call it only while the storage is open: its lock proves that an existing socket is a leftover. */
export async function serveControl(options: ControlServerOptions): Promise<Disposable> {
  const path = await controlSocketPath(options.dataDir);
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await assertPrivateFolder(path);
  await rm(path, { force: true });
  const server = createServer({ requestTimeout: 0 }, (request, response) => void serve(options, request, response));
  await once(server.listen(path).unref(), 'listening');
  return { [Symbol.dispose]: () => server.close().closeAllConnections() };
}

async function serve(options: ControlServerOptions, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const closed = new AbortController();
  response.on('close', () => closed.abort(new Error('the command has exited')));
  try {
    if (await isMisdirected(options, request)) return void response.writeHead(misdirectedStatus).end();
    const result = await respond(options, request, closed.signal);
    if (result instanceof ReadableStream) await pipeline(result, response);
    else response.end(JSON.stringify(result));
  } catch (error) {
    if (!response.headersSent) response.writeHead(409).end((error as Error).message);
  }
}

async function isMisdirected({ dataDir }: ControlServerOptions, { headers }: IncomingMessage): Promise<boolean> {
  return headers[storageHeader] !== (await storageNameOf(dataDir));
}

async function respond(
  { node, restore, clock }: ControlServerOptions,
  request: IncomingMessage,
  signal: AbortSignal,
): Promise<object> {
  switch (request.url ?? '') {
    case '/backup':
      return await node.backup();
    case '/plan/backup':
      return await restore.plan('backup');
    case '/plan/ownLog':
      return await restore.plan('ownLog');
    case '/restore/backup':
      return await restore.restore(ReadableStream.from(uploadOf(request, clock)), signal);
    case '/restore/ownLog':
      return await restore.restore(undefined, signal);
    default:
      throw new Error('this replica does not know the request; use the k8sop-raft of its own image');
  }
}

/** A reader that stops early leaves the connection open, so that the command still receives the reason. */
async function* uploadOf(request: IncomingMessage, clock: Clock): AsyncIterable<Uint8Array> {
  const chunks = request.iterator({ destroyOnReturn: false });
  for (let sizeBytes = 0; ; ) {
    const stalled = Promise.withResolvers<never>();
    const timer = clock.setTimer(stallLimitMs, () =>
      stalled.reject(new Error(`the backup stalled at ${sizeBytes} B for ${stallLimitMs / 1_000} s`)),
    );
    const chunk = await Promise.race([chunks.next(), stalled.promise]).finally(() => timer.cancel());
    if (chunk.done && sizeBytes === 0) throw new Error(emptyInputProblem);
    if (chunk.done) return;
    sizeBytes += (chunk.value as Uint8Array).byteLength;
    yield chunk.value;
  }
}
