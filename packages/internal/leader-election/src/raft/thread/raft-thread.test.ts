import { once } from 'node:events';
import { connect } from 'node:net';
import { Worker } from 'node:worker_threads';
import { RaftError } from '@k8sop/raft-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { RaftConfig } from '../raft-config.ts';
import { RaftThread, type RaftThreadListener } from './raft-thread.ts';

const listener: RaftThreadListener = {
  leadership: () => {},
  revoke: () => {},
  view: () => {},
  lapse: () => {},
  size: () => {},
  slowWrite: () => {},
  problem: () => {},
  certificates: () => {},
  kubernetes: { record: async () => undefined, readWanted: async () => undefined },
};

describe('a proposal', () => {
  it('moves to the consensus thread, and leaves no copy in the main thread', async () => {
    const settings = new RaftConfig('moved').nodeId(0).peers({ 0: '127.0.0.1:1' }).settings();
    await using thread = (await RaftThread.open(settings, listener)).thread;
    const command = new Uint8Array(1_000);
    await expect(thread.map.propose(command)).rejects.toThrow(RaftError); // the node has not started
    expect(command.buffer.detached).toBe(true);
  });
});

describe('a consensus thread that cannot open its storage', () => {
  it('reports the code of that error, also to a busy main thread', { timeout: 240_000 }, async () => {
    const notADirectory = import.meta.filename;
    const settings = new RaftConfig('file').nodeId(0).peers({ 0: '127.0.0.1:1' }).dataDir(notADirectory).settings();
    // During such a pause, a message and an uncaught error of the thread can both arrive, and Node reports them in either order.
    const pauses = setInterval(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5), 1);
    onTestFinished(() => clearInterval(pauses));
    for (let start = 0; start < 8; start++) {
      await expect(RaftThread.open(settings, listener)).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
    }
  });
});

describe('a consensus thread that has ended', () => {
  it('rejects a request with RAFT_STOPPED instead of leaving it pending', async () => {
    const settings = new RaftConfig('gone').nodeId(0).peers({ 0: '127.0.0.1:1' }).settings();
    const { thread } = await RaftThread.open(settings, listener);
    await thread[Symbol.asyncDispose]();
    await expect(thread.node.transfer('over')).rejects.toMatchObject({ code: 'RAFT_STOPPED' });
  });

  it('exits immediately while it dials an unresponsive peer, such as the address of a deleted pod', async () => {
    await using silent = await silentPeer();
    const settings = new RaftConfig('silent')
      .nodeId(0)
      .port(0)
      .peers({ 0: '127.0.0.1:1', 1: silent.address })
      .bootstrap('expect')
      .settings();
    const { thread } = await RaftThread.open(settings, listener);
    await thread.node.start(undefined);
    await expect(thread.node.identify(2, 300)).resolves.toBeUndefined();
    // The kernel gives up after two minutes, so a thread that waits for it exceeds the test's timeout.
    await expect(thread[Symbol.asyncDispose]()).resolves.toBeUndefined();
  });
});

/**
 * An address at which connections are neither accepted nor refused: its backlog is full, and its process is blocked.
 */
async function silentPeer(): Promise<AsyncDisposable & { readonly address: string }> {
  const worker = new Worker(
    `const server = require('node:net').createServer();
     server.listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => {
       const { port } = server.address();
       require('node:worker_threads').parentPort.postMessage(port);
       Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
     });`,
    { eval: true },
  );
  const [port] = (await once(worker, 'message')) as [number];
  const filling = Array.from({ length: 3 }, () => connect({ port, host: '127.0.0.1' }));
  await Promise.all(filling.slice(0, 2).map((socket) => once(socket, 'connect')));
  return {
    address: `127.0.0.1:${port}`,
    [Symbol.asyncDispose]: async () => {
      for (const socket of filling) socket.destroy();
      await worker.terminate();
    },
  };
}
