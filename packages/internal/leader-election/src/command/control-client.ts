/** The command's side of the control socket: requests to the replica that runs on a data directory. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { readRaftEnvironment } from '../env.ts';
import {
  assertPrivateFolder,
  controlSocketPath,
  misdirectedStatus,
  storageHeader,
  storageNameOf,
} from '../raft/restore/control-socket.ts';

/** No replica listens for this data directory. */
export class NoReplica extends Error {}

/** @throws unless a directory is given, or the environment names one. */
export function dataDirectoryOf(given: string | undefined, howToName: string): string {
  const directory = given ?? readRaftEnvironment().dataDir;
  if (directory !== undefined) return directory;
  throw new Error(
    `K8SOP_RAFT_DATA_DIR is not set. Run this in a replica's pod, with kubectl exec. If .dataDir() sets the directory, ${howToName}. ` +
      'A replica that keeps its log in memory has no backups',
  );
}

/**
 * Resolves with the body of a successful response. After a failure, a part of `body` can be unread.
 * @throws `NoReplica`; an error with the replica's message.
 */
export async function askReplica(dataDir: string, path: string, body?: Readable): Promise<Readable> {
  const socketPath = await findSocket(dataDir);
  const storage = await storageNameOf(dataDir);
  const headers = { connection: 'keep-alive', [storageHeader]: storage };
  const call = request({ socketPath, path, method: 'POST', agent: false, headers });
  body?.on('error', (error) => call.destroy(error)).pipe(call);
  if (body === undefined) call.end();
  try {
    const [response] = (await once(call, 'response')) as [IncomingMessage];
    call.on('error', () => {}); // the response reports a broken connection too
    response.on('close', () => call.destroy());
    if (response.statusCode === 200) return response;
    const message = await text(response);
    if (response.statusCode !== misdirectedStatus) throw new Error(message);
  } catch (error) {
    throw connectionError(dataDir, error as NodeJS.ErrnoException);
  } finally {
    body?.unpipe(call);
  }
  const wasReplaced = storage !== (await storageNameOf(dataDir));
  if (wasReplaced && body === undefined) return await askReplica(dataDir, path);
  throw otherStorage(dataDir);
}

async function findSocket(dataDir: string): Promise<string> {
  const socketPath = await controlSocketPath(dataDir).catch((cause: Error) => {
    throw new Error(`cannot read the data directory ${dataDir}: ${cause.message}`, { cause });
  });
  await assertPrivateFolder(socketPath).catch((error: NodeJS.ErrnoException) => {
    throw connectionError(dataDir, error);
  });
  return socketPath;
}

function otherStorage(dataDir: string): Error {
  const advice =
    'run the command again. If that fails too, another replica shares /dev/shm with this one, as with hostIPC; give each its own';
  return new NoReplica(`the control socket of ${dataDir} serves another storage; ${advice}`);
}

function connectionError(dataDir: string, cause: NodeJS.ErrnoException): Error {
  if (cause.code === 'ENOENT' || cause.code === 'ECONNREFUSED') {
    const advice =
      'run this in the pod of a running replica, as its user, and retry if it is still starting. Its log says if it has no control socket';
    return new NoReplica(`no replica serves the data directory ${dataDir}; ${advice}`, { cause });
  }
  if (cause.code !== 'ECONNRESET' && cause.code !== 'EPIPE') return cause;
  const advice = 'k8sop-raft status shows its generation once it runs again, and repeating the command is safe';
  return new Error(`the replica has stopped before it responded; ${advice}`, { cause });
}
