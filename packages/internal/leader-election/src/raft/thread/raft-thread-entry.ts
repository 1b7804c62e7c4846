/**
 * The consensus thread: storage, gRPC and Raft, away from reconciles and large JSON. Its lease goes to shared memory; a thread
 * that dies lets it expire.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { type Member, RaftError, type RaftErrorCode, type RaftStatus } from '@k8sop/raft-core';
import { voterTarget } from '../membership/membership-plan.ts';
import { KvStateMachine } from '../node/kv-state-machine.ts';
import { localMap } from '../node/local-map.ts';
import { localNode } from '../node/local-node.ts';
import { NodeOnDisk } from '../node/node-on-disk.ts';
import { RaftNode, type RaftNodePorts } from '../node/raft-node.ts';
import { CallChannel, type PlainError, plainError } from './call-channel.ts';
import { LeasePublisher } from './lease-publisher.ts';
import {
  type InMain,
  type InThread,
  type NodeView,
  type RoleChange,
  stuckWriteMs,
  type ThreadData,
  type ToMain,
  type ToThread,
} from './raft-thread-protocol.ts';
import { SharedLease } from './shared-lease.ts';

/** The main thread must have been alive this recently for its process to lead. */
const beatLimitMs = 15_000;
const viewIntervalMs = 250;
/** Role changes are logged after this delay: on each node, the log lines would take CPU from the election. */
const roleLogDelayMs = 50;
/** A learner, which never campaigns, names a leader for this many vote promises after it last heard from it. */
const silentAfterPromises = 8;
/** A replica counts as caught up while fewer committed entries than this wait for its state machine. Under writes, a few always do. */
const caughtUpLagEntries = 64;
/** Memory holds the entries after the snapshot, and the trailing ones. The defaults of 64 MiB take too much of a pod's 512Mi. */
const logLimits = { snapshotBytes: 32 * 1024 * 1024, trailingBytes: 16 * 1024 * 1024 };

const { settings, lease: memory } = workerData as ThreadData;
const port = parentPort as NonNullable<typeof parentPort>;
const lease = new SharedLease(memory);
const map = new KvStateMachine();
/** Aborts when this thread shuts down, and ends each request in progress. */
const shutdown = new AbortController();
/** The JSON of the last posted view and size. An unchanged one is not posted again. */
const lastPosted = { view: '', size: '' };
/** The role changes since the last posted view. */
const changes: RoleChange[] = [];
/** Whether `watchMain` has a leadership transfer in progress. */
let transferring = false;

const post = (message: ToMain): void => port.postMessage(message);
const calls = new CallChannel<InThread, InMain>({ port, local: () => targets, errorOf: errorOfMain });
const publisher = new LeasePublisher({ lease, granted: post, stopped: (term) => node.reconcilerStopped(term) });

/** Nothing else may touch the lease: a thread with two nodes would publish conflicting leases. */
const { node, onDisk } = await openNode();
const targets: InThread = {
  node: localNode(node, settings, shutdown.signal),
  map: localMap(node, map, shutdown.signal),
  get onDisk() {
    if (onDisk === undefined) throw new RaftError('RAFT_INVALID_OPTION', 'this node keeps its log in memory');
    return onDisk;
  },
};
post({ type: 'opened', storage: node.storage });
port.on('message', receive);
const everySecond = (): void => {
  lease.beat('consensus');
  watchMain();
};
const timers = [
  setInterval(everySecond, 1_000),
  setInterval(postView, viewIntervalMs),
  setInterval(postSize, viewIntervalMs),
];

async function openNode(): Promise<{ node: RaftNode; onDisk?: NodeOnDisk }> {
  const { dataDir } = settings;
  try {
    if (dataDir === undefined) return { node: await RaftNode.open(settings, nodePorts()) };
    const opened = await NodeOnDisk.open({ ...settings, dataDir }, nodePorts(), shutdown.signal);
    return { node: opened.node, onDisk: opened };
  } catch (error) {
    post({ type: 'fatal', error: plainError(error) });
    return process.exit(1); // exits only this thread; a thrown error could overtake the message, and hide its code
  }
}

function nodePorts(): RaftNodePorts {
  const { record, readWanted } = calls.remote('kubernetes');
  return {
    stateMachine: map,
    logLimits,
    leadership: {
      lease: (granted) => {
        if (!mainIsSilent()) publisher.publish(node.driver.identity, granted); // an operator that hangs must not hold the lease
      },
      revoke: (term) => {
        publisher.end();
        post({ type: 'revoke', term });
      },
      changed: (change) => noteChange({ ...change, atMs: Date.now() }),
    },
    problem: (message) => post({ type: 'problem', message }),
    certificates: (expiry) => post({ type: 'certificates', expiry }),
    failed: (error) => post({ type: 'fatal', error: plainError(error) }),
    trace: (event) => {
      if (event.type === 'lapse' || event.type === 'timingRaised') post(event);
      if (event.type === 'slowWrite') post({ type: 'slowWrite', pendingMs: Math.round(event.pendingMs) });
    },
    record,
    readWanted,
  };
}

function receive(message: ToThread): void {
  if (message.type === 'stopped') publisher.acknowledge(message);
  else if (message.type === 'shutdown') void shutDown();
  else calls.receive(message);
}

/** An unreachable API server is a temporary failure. A rejected request, such as one that RBAC forbids, is not. */
function errorOfMain(error: PlainError): Error {
  const code = error.code === 'API_UNREACHABLE' ? 'RAFT_STOPPED' : error.code;
  return code.startsWith('RAFT_') ? new RaftError(code as RaftErrorCode, error.message) : new Error(error.message);
}

function mainIsSilent(): boolean {
  return lease.sinceBeatMs('main') > beatLimitMs;
}

/**
 * A blocked main thread must not keep its followers waiting: any leadership that the node has, or wins meanwhile, is
 * transferred until another voter accepts it.
 */
function watchMain(): void {
  if (transferring || !mainIsSilent() || node.status()?.role !== 'leader') return;
  transferring = true;
  if (publisher.end()) {
    post({
      type: 'problem',
      message: `the main thread has been blocked for over ${beatLimitMs / 1_000} s: transferring leadership`,
    });
  }
  const refused = (): void => {}; // no replica accepted it, and the lease is not renewed
  void node
    .transferLeadership({ work: 'ends' })
    .catch(refused)
    .finally(() => {
      transferring = false;
    });
}

function noteChange(change: RoleChange): void {
  changes.push(change);
  if (changes.length === 1) setTimeout(postView, roleLogDelayMs);
}

function postView(): void {
  const status = node.status();
  const view = status && viewOf(status);
  const text = JSON.stringify(view) ?? '';
  if (text === lastPosted.view && changes.length === 0) return;
  lastPosted.view = text;
  post({ type: 'view', view, changes: changes.splice(0) });
}

/** Also while a start reads the snapshot, so that a warning precedes the end of the memory. */
function postSize(): void {
  const { size } = map;
  const text = JSON.stringify(size);
  if (text === lastPosted.size) return;
  lastPosted.size = text;
  post({ type: 'size', size });
}

function viewOf(status: RaftStatus): NodeView {
  const { id, uuid, configuration, role, term, leaderSeenMsAgo, timing, applied, commit } = status;
  const leaderId = leaderSeenMsAgo > silentAfterPromises * timing.electionTimeoutMs ? 0 : status.leaderId;
  const among = (members: readonly Member[]): boolean =>
    members.some((member) => member.id === id && member.uuid === uuid);
  const voter = among(configuration.voters);
  const member = voter ? 'voter' : among(configuration.learners) ? 'learner' : 'none';
  const members = configuration.voters.length + configuration.learners.length;
  const promotionDue = member === 'learner' && configuration.voters.length < voterTarget(members, settings.maxVoters);
  const displaced = role === 'leader' && node.displaced;
  const voters = Math.min(configuration.voters.length, configuration.outgoing.length || Number.POSITIVE_INFINITY);
  const caughtUp = commit > 0 && commit - applied < caughtUpLagEntries && !node.driver.needsSnapshot;
  const hasStuckWrite = status.pendingWriteMs >= stuckWriteMs;
  return { role, term, leaderId, caughtUp, member, voters, promotionDue, displaced, hasStuckWrite };
}

async function shutDown(): Promise<void> {
  for (const timer of timers) clearInterval(timer);
  shutdown.abort(new RaftError('RAFT_STOPPED', 'the process stops'));
  postView();
  lease.revoke();
  await node[Symbol.asyncDispose]();
  process.exit(); // exits only this thread, which grpc-js would keep alive for as long as a peer's former address stays silent
}
