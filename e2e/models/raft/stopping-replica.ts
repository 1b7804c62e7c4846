/** A replica on a manual clock: a real driver, membership loop, watch of the StatefulSet and departure, in a process that can stall. */
import { Departure } from '../../../packages/internal/leader-election/src/raft/departure/departure.ts';
import type { Outcome } from '../../../packages/internal/leader-election/src/raft/departure/departure-rule.ts';
import {
  isWanted,
  type WantedReplicas,
} from '../../../packages/internal/leader-election/src/raft/membership/membership-plan.ts';
import {
  readWantedOrdinals,
  watchReplicas,
} from '../../../packages/internal/leader-election/src/raft/membership/wanted-replicas.ts';
import { MembershipLoop } from '../../../packages/internal/leader-election/src/raft/node/membership-loop.ts';
import { PeerReachability } from '../../../packages/internal/leader-election/src/raft/node/peer-reachability.ts';
import { withHandler } from '../../../packages/internal/leader-election/src/raft/node/with-handler.ts';
import type { StorageKind } from '../../../packages/internal/leader-election/src/raft/protocol/node-api.ts';
import type { Clock, RaftDriver, Transport } from '../../../packages/raft-core/src/index.ts';
import type { DiskWorld } from '../../../packages/raft-core/test/driver/disk-world.ts';
import type { FaultyApiServer } from './faulty-api-server.ts';

const set = { namespace: 'default', set: 'op' };

export interface Stop extends Outcome {
  readonly tookMs: number;
  /** When the caller could begin its cleanup. */
  readonly transferTookMs: number;
}

export class StoppingReplica {
  readonly id: number;
  /** Those of the departure. */
  readonly problems: string[] = [];
  readonly #world: DiskWorld;
  readonly #api: FaultyApiServer;
  readonly #storage: StorageKind;
  readonly #stopping = new AbortController();
  readonly #exited = new AbortController();
  readonly #reachability: PeerReachability;
  readonly #transport: Transport;
  #running: { driver: RaftDriver; membership: MembershipLoop } | undefined;
  #replicas: WantedReplicas = { admitted: undefined, kept: undefined };
  /** What has come due during a stall. */
  #backlog: (() => void)[] | undefined;

  readonly #clock: Clock = {
    nowMs: () => this.#world.clock.nowMs(),
    setTimer: (delayMs, callback) => this.#schedule((due) => this.#world.clock.setTimer(delayMs, due), callback),
    defer: (callback) => this.#schedule((due) => this.#world.clock.defer(due), callback),
  };

  constructor(id: number, world: DiskWorld, api: FaultyApiServer, storage: StorageKind) {
    this.id = id;
    this.#world = world;
    this.#api = api;
    this.#storage = storage;
    this.#reachability = new PeerReachability(world.clock);
    this.#transport = withHandler(this.#reachability.watch(world.network.transport(id)), (handler) => ({
      receive: (message, sender) => this.#whenAwake(() => handler.receive(message, sender)),
      join: (request) => new Promise((resolve) => this.#whenAwake(() => resolve(handler.join(request)))),
    }));
  }

  get hasExited(): boolean {
    return this.#exited.signal.aborted;
  }

  async start(): Promise<void> {
    const clock = this.#clock;
    const driver = await this.#world.startDriver(this.id, {
      clock,
      transport: this.#transport,
      checkState: false,
      joinProblem: ({ member }) => (isWanted(this.#replicas.admitted, member.id) ? undefined : 'it is not wanted'),
      changeMembership: (change) => membership.change(change),
    });
    const membership: MembershipLoop = new MembershipLoop({
      driver,
      clock,
      maxVoters: 5,
      hasDisks: this.#storage === 'disk',
      stopping: this.#stopping.signal,
      replicas: () => this.#replicas,
      record: async () => void (await this.#api.request(clock, this.#exited.signal)),
      problem: () => {},
    });
    this.#running = { driver, membership };
    membership.start();
    void watchReplicas(this.#api.client(clock), set, {
      clock: {
        wallMs: () => 0,
        nowMs: () => clock.nowMs(),
        setTimer: (delayMs, callback) => ({ cancel: clock.setTimer(delayMs, callback) }),
      },
      signal: this.#exited.signal,
      found: (replicas) => (this.#replicas = replicas),
      read: () => {},
      denied: () => {},
    });
    this.#world.enter(this.id, { initialMembers: [1] });
  }

  /** As an operator does at SIGTERM. @param cleanupMs how long it serves its webhooks after the transfer. */
  async stop(cleanupMs: number): Promise<Stop> {
    const clock = this.#clock;
    const { signal } = this.#exited;
    const { unreachableSinceMs } = this.#reachability;
    await new Promise<void>((resolve) => this.#whenAwake(resolve));
    const beganAtMs = clock.nowMs();
    this.#stopping.abort();
    const departure = new Departure({
      goal: { type: 'stop', storage: this.#storage },
      work: 'over',
      node: () => this.#running && { ...this.#running, unreachableSinceMs },
      replicas: () => this.#replicas,
      readWanted: () => readWantedOrdinals(this.#api.client(clock), set, signal),
      problem: (message) => this.problems.push(message),
      clock,
      signal,
    });
    await departure.reportWorkStopped();
    const transferTookMs = clock.nowMs() - beganAtMs;
    await new Promise<void>((resolve) => void clock.setTimer(cleanupMs - transferTookMs, resolve));
    const outcome = await departure.finish();
    const tookMs = clock.nowMs() - beganAtMs;
    await this.exit();
    return { ...outcome, tookMs, transferTookMs };
  }

  /** Without a departure, this is a crash. */
  async exit(): Promise<void> {
    if (this.hasExited) return;
    this.#exited.abort(new Error('the process has exited'));
    this.#running?.membership.stop();
    await this.#transport[Symbol.asyncDispose]();
    await this.#world.stop(this.id);
  }

  /** Neither timers nor requests are handled meanwhile. A stall during another one is ignored. */
  stall(durationMs: number): void {
    if (this.#backlog !== undefined) return;
    const backlog: (() => void)[] = [];
    this.#backlog = backlog;
    this.#world.clock.setTimer(durationMs, () => {
      this.#backlog = undefined;
      for (const work of backlog) work();
    });
  }

  #whenAwake(work: () => void): void {
    if (this.#backlog === undefined) work();
    else this.#backlog.push(work);
  }

  #schedule(start: (due: () => void) => () => void, callback: () => void): () => void {
    let isCancelled = false;
    const cancel = start(() => this.#whenAwake(() => isCancelled || callback()));
    return () => {
      isCancelled = true;
      cancel();
    };
  }
}
