/** The main thread's side of the consensus thread: starts it, forwards calls to it, and passes on its messages. */
import { Worker } from 'node:worker_threads';
import { RaftError, type RaftErrorCode } from '@k8sop/raft-core';
import type { CertificateExpiry } from '@k8sop/raft-grpc';
import type { MapApi } from '../protocol/map-api.ts';
import type { MapSize } from '../protocol/map-size.ts';
import type { NodeApi } from '../protocol/node-api.ts';
import type { OpenedStorage } from '../protocol/participating-node.ts';
import type { RestorableNode } from '../protocol/restorable-node.ts';
import type { RaftSettings } from '../settings/raft-settings.ts';
import { CallChannel, type PlainError } from './call-channel.ts';
import type {
  InMain,
  InThread,
  LapseEvent,
  NodeView,
  RoleChange,
  ThreadData,
  ToMain,
  ToThread,
} from './raft-thread-protocol.ts';
import { SharedLease } from './shared-lease.ts';

export interface RaftThreadListener extends InMain {
  leadership(lease: { readonly clusterId: string; readonly generation: number; readonly term: number }): void;
  revoke(term: number): void;
  view(view: NodeView | undefined, changes: readonly RoleChange[]): void;
  lapse(event: LapseEvent): void;
  /** The size of the replicated map has changed. */
  size(size: MapSize): void;
  /** A write has been pending for over a second. Called at most once a minute. */
  slowWrite(pendingMs: number): void;
  problem(message: string): void;
  certificates(expiry: CertificateExpiry): void;
}

/** A bundler follows imports, not the names of workers' files. */
function reasonOf({ message }: Error): string {
  if (!/^Cannot find module .*raft-thread-entry/.test(message)) return message;
  return 'its file is not in this bundle; leave k8sop out of the bundle, as with --external:k8sop or "--external:@k8sop/*" of esbuild, and install it alongside';
}

export class RaftThread implements AsyncDisposable {
  readonly lease: SharedLease;
  readonly node: NodeApi;
  readonly map: MapApi;
  /** Only for a node with a data directory. */
  readonly onDisk: RestorableNode;
  readonly #worker: Worker;
  readonly #listener: RaftThreadListener;
  readonly #calls: CallChannel<InMain, InThread>;
  readonly #opened = Promise.withResolvers<OpenedStorage>();
  readonly #ended = Promise.withResolvers<RaftError | undefined>();
  readonly #beat: NodeJS.Timeout;
  /** The newest grant of leadership. */
  #grant = 0;
  #closing = false;

  private constructor(settings: RaftSettings, listener: RaftThreadListener) {
    this.lease = new SharedLease();
    this.#listener = listener;
    this.#opened.promise.catch(() => {}); // reported by `ended` too
    this.lease.beat('main');
    this.#beat = setInterval(() => this.lease.beat('main'), 1_000);
    const fromSource = import.meta.url.endsWith('.ts');
    const workerData: ThreadData = { settings, lease: this.lease.buffer };
    const entry = fromSource ? './raft-thread-entry.ts' : './raft-thread-entry.js'; // built files lie side by side, too
    this.#worker = new Worker(new URL(entry, import.meta.url), {
      workerData,
      execArgv: fromSource ? ['--conditions=@k8sop/source'] : [],
    });
    this.#calls = new CallChannel({ port: this.#worker, local: () => listener, errorOf: raftError });
    this.node = this.#calls.remote('node');
    this.map = this.#calls.remote('map');
    this.onDisk = this.#calls.remote('onDisk');
    this.#worker.on('message', (message: ToMain) => this.#receive(message));
    this.#worker.on('error', (error) =>
      this.#end(
        new RaftError('RAFT_STOPPED', `the consensus thread failed: ${reasonOf(error as Error)}`, { cause: error }),
      ),
    );
    this.#worker.on('exit', () =>
      this.#end(this.#closing ? undefined : new RaftError('RAFT_STOPPED', 'the consensus thread exited')),
    );
  }

  /** @throws `STORAGE_*`: what the thread found when it opened its storage. */
  static async open(
    settings: RaftSettings,
    listener: RaftThreadListener,
  ): Promise<{ thread: RaftThread; storage: OpenedStorage }> {
    const thread = new RaftThread(settings, listener);
    const storage = await thread.#opened.promise;
    return { thread, storage };
  }

  /** Resolves when the thread has exited: undefined after a shutdown, otherwise with the error. Never rejects. */
  get ended(): Promise<RaftError | undefined> {
    return this.#ended.promise;
  }

  stopped(term: number): void {
    this.#send({ type: 'stopped', term, grant: this.#grant });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closing) return;
    this.#closing = true;
    this.#send({ type: 'shutdown' });
    // A thread that has failed may never exit, and would keep the process alive; its storage survives that.
    if ((await this.#ended.promise) !== undefined) await this.#worker.terminate();
  }

  #send(message: ToThread): void {
    this.#worker.postMessage(message);
  }

  #receive(message: ToMain): void {
    switch (message.type) {
      case 'opened':
        return this.#opened.resolve(message.storage);
      case 'leadership':
        this.#grant = message.grant;
        return this.#listener.leadership(message);
      case 'revoke':
        return this.#listener.revoke(message.term);
      case 'view':
        return this.#listener.view(message.view, message.changes);
      case 'lapse':
      case 'timingRaised':
        return this.#listener.lapse(message);
      case 'size':
        return this.#listener.size(message.size);
      case 'slowWrite':
        return this.#listener.slowWrite(message.pendingMs);
      case 'problem':
        return this.#listener.problem(message.message);
      case 'certificates':
        return this.#listener.certificates(message.expiry);
      case 'call':
      case 'result':
      case 'failure':
        return this.#calls.receive(message);
      case 'fatal':
        return this.#end(raftError(message.error));
    }
  }

  #end(error: RaftError | undefined): void {
    clearInterval(this.#beat);
    const reason = error ?? new RaftError('RAFT_STOPPED', 'the node has stopped');
    this.#opened.reject(reason);
    this.#ended.resolve(error);
    this.#calls.close(reason);
  }
}

function raftError({ code, message }: PlainError): RaftError {
  return new RaftError((/^(RAFT|STORAGE)_/.test(code) ? code : 'RAFT_STOPPED') as RaftErrorCode, message);
}
