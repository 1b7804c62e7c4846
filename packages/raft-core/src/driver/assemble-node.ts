/**
 * Creates the parts of a node, and gives each what it uses of the others. The parts use each other in cycles, so several closures name
 * `loop`, `cluster` or `snapshots` before those exist. No constructor may call a closure that it gets here.
 */
import type { ConfigurationChange } from '../configuration.ts';
import type { RaftCore } from '../core/raft-core.ts';
import type { StoredState, WaitOptions } from '../ports/log-store.ts';
import type { TransportHandler } from '../ports/transport.ts';
import type { ApplyLoop } from './apply-loop.ts';
import { BackgroundWork } from './background-work.ts';
import { DiskWatch } from './disk-watch.ts';
import type { DriverLimits, RaftDriverOptions } from './driver-options.ts';
import { untilIdIsFree } from './duplicate-id.ts';
import { EffectsLoop } from './effects-loop.ts';
import { KnownPeers } from './known-peers.ts';
import { MemberProtocols } from './member-protocols.ts';
import { nodeTrace } from './node-trace.ts';
import { OrderingAudit } from './ordering-audit.ts';
import { OwnCluster } from './own-cluster.ts';
import { PeerAdmission } from './peer-admission.ts';
import { peerHandler } from './peer-handler.ts';
import { PeerSilence } from './peer-silence.ts';
import type { RetryOptions } from './persist-effects.ts';
import { BacklogWatch } from './problems/backlog-watch.ts';
import { LeaderWatch } from './problems/leader-watch.ts';
import { ProblemReporter } from './problems/problem-reporter.ts';
import { ReplacedStorageWatch } from './problems/replaced-storage-watch.ts';
import type { WatchParts } from './problems/watch-parts.ts';
import type { ProposalTracker } from './proposal-tracker.ts';
import { ReadAhead } from './read-ahead.ts';
import { ReadTracker } from './read-tracker.ts';
import { SnapshotWork } from './snapshot-work.ts';

/** Parts `startRaftDriver` puts together. */
export interface DriverParts {
  readonly options: RaftDriverOptions;
  readonly limits: DriverLimits;
  readonly core: RaftCore;
  readonly stored: StoredState;
  readonly proposals: ProposalTracker;
  readonly applyLoop: ApplyLoop;
  readonly controller: AbortController;
}

export interface NodeParts extends WatchParts {
  readonly options: RaftDriverOptions;
  readonly loop: EffectsLoop;
  readonly handler: TransportHandler;
  readonly cluster: OwnCluster;
  readonly peers: KnownPeers;
  readonly protocols: MemberProtocols;
  readonly proposals: ProposalTracker;
  readonly reads: ReadTracker;
  readonly snapshots: SnapshotWork;
  /** Aborts every wait when the node stops. */
  readonly wait: WaitOptions;
}

/** @param changeMembership Makes the change for another node's request to join or leave. */
export function assembleNode(
  parts: DriverParts,
  changeMembership: (change: ConfigurationChange) => Promise<unknown>,
): NodeParts {
  const { limits, core, stored, proposals, applyLoop, controller } = parts;
  const audit = auditOf(parts.options, stored);
  const problems = new ProblemReporter(parts.options);
  const { onStorageFull = (error: Error) => problems.report('storageFull', error.message) } = parts.options;
  const options = audited({ ...parts.options, onStorageFull }, audit);
  const wait = { signal: controller.signal };
  const disk = new DiskWatch();

  const watched = { core, problems, silence: new PeerSilence(core) };
  const trace = nodeTrace(options, [
    watched.silence, // first, because it is the clock of the others
    new LeaderWatch(watched, () => cluster.awaitsEnter, options.rejoinAdvice),
    new BacklogWatch(watched),
    new ReplacedStorageWatch(watched, () => disk.isWriting || core.applied < snapshots.offeredIndex),
  ]);

  const background = new BackgroundWork({
    isStopped: () => loop.isStopped,
    onWritten: () => {
      disk.isFull = false;
    },
    onFailure: (error) => loop.fail(error),
  });
  const retry: RetryOptions = {
    ...wait,
    clock: options.clock,
    onRetry: async (error, delayMs) => {
      disk.isFull = true;
      trace({ type: 'storageRetry', reason: error.message, delayMs });
      onStorageFull(error);
      snapshots.releaseHeldEntries();
      await snapshots.compact();
    },
  };

  const work = { options, core, background, retry, trace };
  const cluster: OwnCluster = new OwnCluster({ ...work, wait, stored });
  const snapshots: SnapshotWork = new SnapshotWork({
    ...work,
    wait,
    limits,
    applyLoop,
    audit,
    problems,
    input: (event) => loop.input(event),
    installed: (snapshot) => loop.installed(snapshot),
  });
  const peers = new KnownPeers(options.id, options.transport);
  const reads = new ReadTracker();
  const loop: EffectsLoop = new EffectsLoop({
    ...work,
    limits,
    controller,
    applyLoop,
    audit,
    problems,
    disk,
    cluster,
    peers,
    proposals,
    reads,
    readAhead: new ReadAhead({ store: options.store, core, wait }),
    snapshots,
  });

  const admission = new PeerAdmission({
    options,
    core,
    identity: () => cluster.identity,
    changeMembership,
    untilIdIsFree: (member) => untilIdIsFree({ ...watched, nextTick: () => loop.nextTick(undefined) }, member),
    untilConfirmed: () => loop.untilKnown(core.applied, undefined),
  });
  const protocols = new MemberProtocols();
  const handler = peerHandler({ loop, admission, protocols, snapshots, problems, trace });
  return { ...watched, options, loop, handler, cluster, peers, protocols, proposals, reads, snapshots, wait };
}

function auditOf(options: RaftDriverOptions, stored: StoredState): OrderingAudit | null {
  const { id, checkState = false, verifyWrites = false } = options;
  return checkState ? new OrderingAudit(id, stored, { verifyWrites }) : null;
}

function audited(options: RaftDriverOptions, audit: OrderingAudit | null): RaftDriverOptions {
  if (audit === null) return options;
  const { store, transport } = options;
  return { ...options, store: audit.watchStore(store), transport: audit.watchTransport(transport) };
}
