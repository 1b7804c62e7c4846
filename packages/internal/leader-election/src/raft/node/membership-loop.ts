/**
 * The leader's membership loop. It runs every half second, makes one change at a time, and keeps the membership
 * ConfigMap up to date: it records the planned voters before a change and the current voters after it, and every 10 s
 * it repairs what a person deleted or edited. While the API server is unreachable the membership does not change;
 * elections never need it.
 */
import { monotonicClock } from '@k8sop/raft-core/node';
import {
  type Clock,
  type Configuration,
  type ConfigurationChange,
  isRaftError,
  type Member,
  type RaftDriver,
  RaftError,
  type RaftStatus,
} from '@k8sop/raft-core';
import { OncePerMinute } from '@k8sop/raft-core/internal';
import { onlyVoterLimitMs, recreateWaitMs } from '../bootstrap/bootstrap-rule.ts';
import type { RecordOutcome, VotersChange } from '../protocol/voters-change.ts';
import {
  successorOfUnwanted,
  type MembershipView,
  planMembership,
  voterTarget,
  type WantedReplicas,
} from '../membership/membership-plan.ts';

/**
 * Records the voters. Resolves once the membership ConfigMap has them (undefined: no ConfigMap is kept). Rejects when
 * the write fails, or when `confirmVoters` rejects, which it must call before it writes.
 */
export type RecordVoters = (change: VotersChange) => Promise<RecordOutcome | undefined>;

export interface MembershipLoopOptions {
  readonly driver: RaftDriver;
  readonly maxVoters: number;
  readonly hasDisks: boolean;
  readonly record: RecordVoters;
  readonly replicas: () => WantedReplicas;
  readonly problem: (message: string) => void;
  /** Once it is aborted, the loop proposes no change of its own: a demotion would take away this leader's successor. */
  readonly stopping?: AbortSignal | undefined;
  /** @default the consensus clock */
  readonly clock?: Clock;
}

export interface ChangeOptions {
  /** Once it is aborted, the change is not proposed. */
  readonly signal?: AbortSignal | undefined;
  /** Whether an earlier change in the queue has removed the reason for this one, which is then rejected. */
  readonly isOutdated?: () => boolean;
}

const intervalMs = 500;
/** An even number of members that lasts no longer than this is a step of scaling. */
const evenForMs = 5_000;
/** How often the leader reads the ConfigMap, and how soon after a failure. */
const recordIntervalMs = 10_000;
const recordRetryMs = 2_000;
const liveWithinMs = 2_000;

/**
 * Resolves once a quorum, asked after the call, still follows this node as leader with exactly these voters in force.
 * @throws `RAFT_NOT_LEADER`.
 */
export async function confirmVoters(
  driver: Pick<RaftDriver, 'readIndex' | 'status'>,
  voters: readonly Member[],
): Promise<void> {
  await driver.readIndex({ byQuorum: true });
  const status = driver.status();
  const { configuration, leaderId } = status;
  const unchanged =
    configuration.outgoing.length === 0 && JSON.stringify(configuration.voters) === JSON.stringify(voters);
  if (!leads(status) || !unchanged) {
    throw new RaftError('RAFT_NOT_LEADER', 'the leader or the voters changed before the voters could be recorded', {
      leaderId,
    });
  }
}

export class MembershipLoop {
  readonly #options: MembershipLoopOptions;
  readonly #clock: Clock;
  readonly #limiter: OncePerMinute;
  #cancelTimer: (() => void) | undefined;
  #stopped = false;
  /** Changes run one after the other, whichever caller requests them. */
  #queue: Promise<unknown> = Promise.resolve();
  #reconciling = false;
  #requestedChanges = 0;
  #isProposing = false;
  #settled = '';
  #checking = false;
  #checkAtMs = 0;
  /** The term in which this node was last seen to lead, and since when. */
  #leading = { term: 0, sinceMs: 0 };
  /** Until when no other cluster can have been bootstrapped without a person's agreement. */
  #exclusiveUntilMs = Number.NEGATIVE_INFINITY;
  /** Infinity while the ConfigMap names another cluster. */
  #displacedUntilMs = Number.NEGATIVE_INFINITY;
  /** The members seen last, and since when; infinity once an even number has been reported. */
  #members = { ordinals: '', sinceMs: 0 };

  constructor(options: MembershipLoopOptions) {
    this.#options = options;
    this.#clock = options.clock ?? monotonicClock;
    this.#limiter = new OncePerMinute(this.#clock);
  }

  start(): void {
    this.#cancelTimer = this.#clock.setTimer(intervalMs, () => {
      this.start();
      void this.#tick();
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelTimer?.();
  }

  /** As leader, this node found another cluster in the ConfigMap, and that cluster may still be writing. */
  get displaced(): boolean {
    return this.#clock.nowMs() < this.#displacedUntilMs;
  }

  /** A change has been requested, and has not ended. */
  get isChanging(): boolean {
    return this.#requestedChanges > 0;
  }

  /** A change is in the log, and may not be in force yet. */
  get isProposing(): boolean {
    return this.#isProposing;
  }

  /**
   * Whether the leader may act on a lease that lasts until then. A displaced leader may not. No peer confirms the lease of an only
   * voter, and replicas that cannot reach it may bootstrap another cluster, so its lease also needs a recent read of the ConfigMap.
   */
  permitsLease(validUntilMs: number): boolean {
    if (!this.displaced && validUntilMs <= this.#exclusiveUntilMs) return true;
    const { voters, outgoing } = this.#options.driver.status().configuration;
    if (!this.displaced && voters.length + outgoing.length > 1) return true;
    void this.#checkRecord();
    return false;
  }

  /**
   * Makes one change, recorded before it is proposed and after it is in force.
   * @throws `RAFT_NOT_LEADER`, `RAFT_CHANGE_REFUSED`; whatever keeps the ConfigMap from being written.
   */
  change(change: ConfigurationChange, options: ChangeOptions = {}): Promise<void> {
    this.#requestedChanges += 1;
    const next = this.#queue.then(() => this.#make(change, options)).finally(() => (this.#requestedChanges -= 1));
    this.#queue = next.catch(() => {}); // reported to the caller
    return next;
  }

  async #tick(): Promise<void> {
    const { driver } = this.#options;
    const status = driver.status();
    if (!leads(status)) {
      this.#checkAtMs = 0; // a new leader checks the ConfigMap immediately
      return;
    }
    if (this.#leading.term !== status.term) this.#leading = { term: status.term, sinceMs: this.#clock.nowMs() };
    void this.#checkRecord();
    if (this.#reconciling) return;
    this.#reconciling = true;
    try {
      await this.#reconcile(status);
    } catch (error) {
      this.#reportUnlessExpected(error);
    } finally {
      this.#reconciling = false;
    }
  }

  async #reconcile(status: RaftStatus): Promise<void> {
    const { driver, maxVoters, hasDisks, replicas, stopping } = this.#options;
    const isNewLeader = this.#clock.nowMs() - this.#leading.sinceMs < liveWithinMs;
    await this.#settle(status.configuration);
    const { admitted, kept } = replicas();
    this.#warnOfEvenNumbers(status.configuration, admitted && admitted.end - admitted.start);
    const view: MembershipView = {
      configuration: status.configuration,
      selfId: status.id,
      peers: status.peers.map(({ id, caughtUp, seenMsAgo }) => {
        const live = seenMsAgo >= 0 && seenMsAgo < liveWithinMs;
        return { id, caughtUp, live, isDown: !live && !isNewLeader };
      }),
      admitted,
      kept,
      maxVoters,
      hasDisks,
    };
    const successor = successorOfUnwanted(view);
    if (successor !== undefined) return driver.transferLeadership(successor);
    const planned = planMembership(view);
    if (planned === undefined || stopping?.aborted) return;
    // The demotion of a member that has left or was replaced meanwhile would add it again.
    const isOutdated = (): boolean => driver.status().configurationIndex !== status.configurationIndex;
    await this.change(planned.change, { signal: stopping, isOutdated });
  }

  async #make(change: ConfigurationChange, { signal, isOutdated }: ChangeOptions): Promise<void> {
    const { driver } = this.#options;
    const { configuration, role, leaderId } = driver.status();
    if (role !== 'leader')
      throw new RaftError('RAFT_NOT_LEADER', 'only the leader changes the membership', { leaderId });
    if (isOutdated?.()) throw new RaftError('RAFT_CHANGE_REFUSED', 'the members have changed meanwhile; retry');
    const after = votersAfter(configuration, change.steps);
    const isJoint = configuration.outgoing.length > 0; // the driver rejects the change
    if (!isJoint && JSON.stringify(after) !== JSON.stringify(configuration.voters))
      await this.#record(configuration.voters, after);
    if (signal?.aborted) throw new RaftError('RAFT_STOPPED', 'the node stops');
    this.#isProposing = true;
    await driver.changeConfiguration(change).finally(() => (this.#isProposing = false));
    await this.#settle(driver.status().configuration);
  }

  /**
   * Runs beside the loop, which must not wait for an unreachable API server, and in the queue of changes, so that none
   * is in progress.
   */
  async #checkRecord(): Promise<void> {
    const nowMs = this.#clock.nowMs();
    if (this.#checking || nowMs < this.#checkAtMs) return;
    this.#checking = true;
    this.#checkAtMs = nowMs + recordRetryMs;
    const check = this.#queue.then(() => this.#repair());
    this.#queue = check.catch(() => {}); // reported below
    try {
      await check;
    } catch (error) {
      this.#reportUnlessExpected(error);
    } finally {
      this.#checking = false;
    }
  }

  async #repair(): Promise<void> {
    const status = this.#options.driver.status();
    const { voters, outgoing } = status.configuration;
    if (!leads(status) || outgoing.length > 0) return;
    const before = this.#settled;
    const outcome = await this.#record(voters, null);
    this.#settled = JSON.stringify(voters);
    // Among replicas that stop together, a transfer often interrupts a change that is already recorded.
    if (outcome === 'changed' && before === this.#settled && !this.#options.stopping?.aborted)
      this.#options.problem(
        'the membership ConfigMap did not match the members and has been corrected: who edited it?',
      );
  }

  #reportUnlessExpected(error: unknown): void {
    if (!isTransient(error) && !this.#stopped) this.#report(`membership: ${(error as Error).message}`);
  }

  /** Reports the same problem at most once a minute: a failing write of the ConfigMap is retried twice a second. */
  #report(problem: string): void {
    this.#limiter.run(problem, () => this.#options.problem(problem));
  }

  /** Warns once per membership, and not while replicas come or go. Of two pods, one votes and one stands by. */
  #warnOfEvenNumbers({ voters, learners }: Configuration, wanted: number | undefined): void {
    const { problem, maxVoters } = this.#options;
    const nowMs = this.#clock.nowMs();
    const count = voters.length + learners.length;
    const ordinals = [...voters, ...learners].map(({ id }) => id - 1).join(', ');
    if (ordinals !== this.#members.ordinals) this.#members = { ordinals, sinceMs: nowMs };
    if (count % 2 === 1 || count > maxVoters || count !== (wanted ?? count)) return;
    if (nowMs - this.#members.sinceMs < evenForMs) return;
    this.#members.sinceMs = Number.POSITIVE_INFINITY;
    problem(
      `${count} members (${ordinals}): an even number tolerates no more failures than ${count - 1}, so ${voterTarget(count, maxVoters)} ` +
        `vote and the others stand by; run ${count + 1} replicas${count === 2 ? ', or in an operator use LeaseElection for two replicas' : ''}`,
    );
  }

  async #settle(configuration: Configuration): Promise<void> {
    if (configuration.outgoing.length > 0) return;
    const voters = JSON.stringify(configuration.voters);
    if (voters === this.#settled) return;
    await this.#record(configuration.voters, null);
    this.#settled = voters;
  }

  async #record(
    voters: readonly Member[],
    pendingVoters: readonly Member[] | null,
  ): Promise<RecordOutcome | undefined> {
    const { driver, record, problem } = this.#options;
    const { clusterId, generation } = driver.identity;
    const { id, uuid } = driver.status();
    const startedMs = this.#clock.nowMs();
    const change = { clusterId, generation, leader: { id, uuid }, voters, pendingVoters };
    const outcome = await record(change).catch((error: unknown) => {
      if (isRaftError(error, 'RAFT_WRONG_CLUSTER')) this.#displacedUntilMs = Number.POSITIVE_INFINITY;
      // A ConfigMap that is invalid or forbidden keeps every other replica from bootstrapping, too.
      else if (!isTransient(error)) this.#exclusiveUntilMs = startedMs + onlyVoterLimitMs;
      throw error;
    });
    // Deleting the ConfigMap does not stop the other cluster: its leader needs time to find ours there.
    if (this.#displacedUntilMs === Number.POSITIVE_INFINITY)
      this.#displacedUntilMs = this.#clock.nowMs() + (outcome === 'created' ? recreateWaitMs : 0);
    this.#exclusiveUntilMs = startedMs + onlyVoterLimitMs;
    this.#checkAtMs = startedMs + recordIntervalMs;
    if (outcome === 'created') problem('the membership ConfigMap was missing and has been recreated: who deleted it?');
    if (outcome === 'replaced')
      problem('the membership ConfigMap was stale and has been overwritten: was it restored from a backup?');
    return outcome;
  }
}

function isTransient(error: unknown): boolean {
  return (
    (error as { code?: unknown }).code === 'API_UNREACHABLE' ||
    (isRaftError(error) && /NOT_LEADER|CHANGE_REFUSED|TRANSFER_REFUSED|DROPPED|STOPPED|UNKNOWN/.test(error.code))
  );
}

/** A leader that knows its membership. */
function leads({ role, revoked, applied, configurationIndex }: RaftStatus): boolean {
  return role === 'leader' && !revoked && applied >= configurationIndex;
}

type Steps = Parameters<RaftDriver['changeConfiguration']>[0]['steps'];

function votersAfter({ voters }: Configuration, steps: Steps): readonly Member[] {
  const after = new Map(voters.map((member) => [member.id, member]));
  for (const change of steps) {
    if (change.type === 'addVoter') after.set(change.member.id, change.member);
    else after.delete(change.type === 'remove' ? change.id : change.member.id);
  }
  return [...after.values()].sort((a, b) => a.id - b.id);
}
