/** The main thread's side of the consensus thread: starts it, sends it requests, and forwards its messages. */
import { type Transferable, Worker } from 'node:worker_threads';
import {
  type BootstrapOptions,
  type IdentifyAnswer,
  type ClusterName,
  type JoinAnswer,
  type Member,
  type NodeId,
  RaftError,
  type RaftErrorCode,
} from '@k8sop/raft-core';
import type { CertificateExpiry } from '@k8sop/raft-grpc';
import type { RecordOutcome, VotersChange } from '../protocol/voters-change.ts';
import type { WantedReplicas } from '../membership/membership-plan.ts';
import type { KvListing } from '../protocol/kv-listing.ts';
import type { MapSize } from '../protocol/map-size.ts';
import type { NodeReport } from '../protocol/node-report.ts';
import type { OpenedStorage, ParticipatingNode, MemberState } from '../protocol/participating-node.ts';
import type { RaftSettings } from '../protocol/raft-settings.ts';
import {
  type LapseEvent,
  type NodeView,
  type PlainError,
  plainError,
  type RoleChange,
  streamsAmong,
  type ThreadData,
  type ThreadRequest,
  type ToMain,
  type ToThread,
} from '../protocol/raft-thread-protocol.ts';
import type { RestorableNode } from '../protocol/restorable-node.ts';
import { SharedLease } from '../protocol/shared-lease.ts';
import type { TransferRequest } from '../protocol/transfer-request.ts';

export interface RaftThreadListener {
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
  /** Changes the membership ConfigMap; rejects when it cannot be done now. */
  record(change: VotersChange): Promise<RecordOutcome | undefined>;
}

/** A bundler follows imports, not the names of workers' files. */
function reasonOf({ message }: Error): string {
  if (!/^Cannot find module .*raft-thread-entry/.test(message)) return message;
  return 'its file is not in this bundle; leave k8sop out of the bundle, as with --external:k8sop or "--external:@k8sop/*" of esbuild, and install it alongside';
}

type WithoutNumber<T> = T extends { readonly request: number } ? Omit<T, 'request'> : never;

export class RaftThread implements AsyncDisposable, ParticipatingNode {
  readonly lease: SharedLease;
  /** Only for a node with a data directory. */
  readonly onDisk: RestorableNode = {
    describe: this.#onDisk('describe'),
    backup: this.#onDisk('backup'),
    stage: this.#onDisk('stage'),
    unstage: this.#onDisk('unstage'),
    seal: this.#onDisk('seal'),
    sealed: this.#onDisk('sealed'),
    unseal: this.#onDisk('unseal'),
  };
  readonly #worker: Worker;
  readonly #listener: RaftThreadListener;
  readonly #waiting = new Map<number, { resolve: (value: unknown) => void; reject: (error: Error) => void }>();
  readonly #opened = Promise.withResolvers<OpenedStorage>();
  readonly #ended = Promise.withResolvers<RaftError | undefined>();
  readonly #beat: NodeJS.Timeout;
  #count = 0;
  /** The newest grant of leadership. */
  #grant = 0;
  #closing = false;
  /** Why the thread has stopped responding. */
  #over: RaftError | undefined;

  private constructor(settings: RaftSettings, listener: RaftThreadListener) {
    this.lease = new SharedLease();
    this.#listener = listener;
    this.#opened.promise.catch(() => {}); // reported by `ended` too
    this.lease.beat('main');
    this.#beat = setInterval(() => this.lease.beat('main'), 1_000);
    const fromSource = import.meta.url.endsWith('.ts');
    const workerData: ThreadData = { settings, lease: this.lease.buffer };
    const entry = fromSource ? '../raft-thread/raft-thread-entry.ts' : './raft-thread-entry.js'; // built files lie side by side
    this.#worker = new Worker(new URL(entry, import.meta.url), {
      workerData,
      execArgv: fromSource ? ['--conditions=@k8sop/source'] : [],
    });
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

  async start(bootstrap: BootstrapOptions | undefined): Promise<void> {
    await this.#ask({ type: 'start', bootstrap });
  }

  async restart(bootstrap: BootstrapOptions): Promise<void> {
    await this.#ask({ type: 'restart', bootstrap });
  }

  async discard(): Promise<OpenedStorage> {
    return (await this.#ask({ type: 'discard' })) as OpenedStorage;
  }

  async memberState(): Promise<MemberState> {
    return (await this.#ask({ type: 'memberState' })) as MemberState;
  }

  /** The node's state, for `k8sop-raft status`. */
  async report(): Promise<NodeReport> {
    return (await this.#ask({ type: 'report' })) as NodeReport;
  }

  async identify(id: NodeId, limitMs: number): Promise<IdentifyAnswer | undefined> {
    return (await this.#ask({ type: 'identify', id, limitMs })) as IdentifyAnswer | undefined;
  }

  async ask(contact: NodeId, cluster: ClusterName): Promise<JoinAnswer | undefined> {
    return (await this.#ask({ type: 'ask', contact, cluster })) as JoinAnswer | undefined;
  }

  /** Moves the command's buffer to the thread: the caller cannot read it afterwards. */
  async propose(command: Uint8Array): Promise<Uint8Array> {
    return (await this.#ask({ type: 'propose', command })) as Uint8Array;
  }

  async read(key: string): Promise<Uint8Array | undefined> {
    return (await this.#ask({ type: 'read', key })) as Uint8Array | undefined;
  }

  async list(prefix: string): Promise<KvListing> {
    return (await this.#ask({ type: 'list', prefix })) as KvListing;
  }

  async confirm(): Promise<void> {
    await this.#ask({ type: 'confirm' });
  }

  async confirmVoters(voters: readonly Member[]): Promise<void> {
    await this.#ask({ type: 'confirmVoters', voters });
  }

  /** Whether another node leads now. */
  async transfer(how: TransferRequest): Promise<boolean> {
    return (await this.#ask({ type: 'transfer', ...how })) as boolean;
  }

  stopped(term: number): void {
    this.#send({ type: 'stopped', term, grant: this.#grant });
  }

  beginStopping(): void {
    this.#send({ type: 'stopping' });
  }

  setCannotWork(cannotWork: boolean): void {
    this.#send({ type: 'cannotWork', cannotWork });
  }

  setReplicas(replicas: WantedReplicas): void {
    this.#send({ type: 'replicas', replicas });
  }

  async leaveBeforeStop(limitMs: number): Promise<boolean> {
    return (await this.#ask({ type: 'leaveBeforeStop', limitMs })) as boolean;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closing) return;
    this.#closing = true;
    this.#send({ type: 'shutdown' });
    // A thread that has failed may never exit, and would keep the process alive; its storage survives that.
    if ((await this.#ended.promise) !== undefined) await this.#worker.terminate();
  }

  #onDisk<Method extends keyof RestorableNode>(method: Method): RestorableNode[Method] {
    return ((...args: unknown[]) => this.#ask({ type: 'onDisk', method, args })) as RestorableNode[Method];
  }

  #ask(request: WithoutNumber<ThreadRequest>): Promise<unknown> {
    if (this.#over !== undefined) return Promise.reject(this.#over);
    this.#count += 1;
    const number = this.#count;
    return new Promise((resolve, reject) => {
      this.#waiting.set(number, { resolve, reject });
      this.#send({ ...request, request: number } as ThreadRequest);
    });
  }

  #send(message: ToThread): void {
    this.#worker.postMessage(message, transferListOf(message));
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
      case 'record':
        return void this.#record(message);
      case 'answer':
        this.#waiting.get(message.request)?.resolve(message.value);
        this.#waiting.delete(message.request);
        return;
      case 'failure':
        this.#waiting.get(message.request)?.reject(raftError(message.error));
        this.#waiting.delete(message.request);
        return;
      case 'fatal':
        return this.#end(raftError(message.error));
    }
  }

  async #record({ request, change }: Extract<ToMain, { type: 'record' }>): Promise<void> {
    try {
      const outcome = await this.#listener.record(change);
      this.#send({ type: 'recorded', request, outcome, error: undefined });
    } catch (error) {
      this.#send({ type: 'recorded', request, outcome: undefined, error: plainError(error) });
    }
  }

  #end(error: RaftError | undefined): void {
    clearInterval(this.#beat);
    this.#over ??= error ?? new RaftError('RAFT_STOPPED', 'the node has stopped');
    const reason = this.#over;
    this.#opened.reject(reason);
    this.#ended.resolve(error);
    for (const { reject } of this.#waiting.values()) reject(reason);
    this.#waiting.clear();
  }
}

/** A copied command would remain here as garbage, and raise the peak memory of a leader that writes large values. */
function transferListOf(message: ToThread): readonly Transferable[] {
  if (message.type === 'propose') return [message.command.buffer as ArrayBuffer];
  return message.type === 'onDisk' ? streamsAmong(message.args) : [];
}

function raftError({ code, message }: PlainError): RaftError {
  return new RaftError((/^(RAFT|STORAGE)_/.test(code) ? code : 'RAFT_STOPPED') as RaftErrorCode, message);
}
