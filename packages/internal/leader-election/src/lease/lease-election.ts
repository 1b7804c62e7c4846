/**
 * Leader election through a `Lease` object: for one or two replicas, which have no majority of their own.
 *
 * The gate and the fencing are the same as with Raft. After a crash, the restarted container releases the Lease. After the loss of a node,
 * failover takes 15 to 17 s by default. No replica leads while the API server is unreachable.
 */
import {
  type CheckResult,
  type Clock,
  type Duration,
  type HealthCheck,
  isStatusError,
  type LeadershipGate,
  type Logger,
  RuntimeError,
  sleep,
} from '@k8sop/runtime';
import { parseDuration, systemClock } from '@k8sop/runtime/internal';
import { isDnsSubdomain } from '@k8sop/builders/internal/syntax';
import type { Election, ElectionNeeds, ElectionPorts, OpenElection } from '../election.ts';
import { readPodEnvironment } from '../env.ts';
import { type GrantedLease, LeaseGate } from '../lease-gate.ts';
import { newHolderIdentity } from './holder-identity.ts';
import { type AttemptResult, type HeldLease, LeaseRecord, type LeaseTarget } from './lease-record.ts';
import { defaultLeaseSeconds, type LeaseTiming, leaseTiming } from './lease-timing.ts';
import { RenewalThread } from './renewal-thread.ts';
import { isServerUnavailable } from '../within-limit.ts';

/** Between two attempts while the API server is unreachable. Watches reconnect at the same interval. */
const retryEveryMs = 500;
/** After the release of a dead predecessor's Lease. A standby watches the Lease and has full caches, so it should win. */
const standbyHeadStartMs = 300;
const releaseAttempts = 3;
const maxLeaseSeconds = 3_600;

interface Choices {
  readonly name: string;
  readonly namespace?: string;
  readonly leaseSeconds?: number;
}

/**
 * Leader election through a `Lease` object. Immutable: each call returns a new election.
 *
 * @remarks
 * On Linux, a container that restarts after a crash releases the Lease of its dead process, so no replica waits for the Lease to expire.
 *
 * Once a handler has blocked the event loop for several seconds, as `execFileSync` can, a thread renews the Lease during each later block, for
 * at most 60 s. The first such block can let the Lease expire, so that the running reconciles begin again.
 */
export class LeaseElection implements Election {
  declare readonly '~election': true;
  /** `k8sop-manifests check` reports the discarded calls of a class with this mark. Never present at run time. */
  declare protected readonly '~immutable': true;
  #choices: Choices;

  /** @param name of the Lease. @throws RuntimeError `OPTION_INVALID`. */
  constructor(name: string) {
    if (!isDnsSubdomain(name)) {
      throw new RuntimeError(
        'OPTION_INVALID',
        `LeaseElection: "${name}" is not a valid Lease name: use at most 253 of a-z, 0-9, "-" and "."`,
      );
    }
    this.#choices = { name };
  }

  /**
   * Namespace of the Lease.
   * @default `POD_NAMESPACE`, else the service account's namespace, else 'default'
   *
   * @example
   * const election = new LeaseElection('webapp').namespace('operators');
   */
  namespace(namespace: string): LeaseElection {
    return this.#with({ namespace });
  }

  /**
   * How long standbys wait after the last renewal before they acquire the Lease. Whole seconds from '3s' to '1h'. A shorter duration gives
   * faster failover after the loss of a node, and costs more requests. Each request may take a third of the duration, and the leader stops
   * after two thirds without a renewal.
   * @default '15s'
   *
   * @example
   * const election = new LeaseElection('webapp').duration('6s');
   */
  duration(duration: Duration): LeaseElection {
    const leaseSeconds = parseDuration(duration, '.duration()') / 1_000;
    if (!Number.isInteger(leaseSeconds) || leaseSeconds < 3 || leaseSeconds > maxLeaseSeconds) {
      throw new RuntimeError(
        'OPTION_INVALID',
        `LeaseElection: .duration(${JSON.stringify(duration)}) must be whole seconds from '3s' to '1h'`,
      );
    }
    return this.#with({ leaseSeconds });
  }

  get name(): string {
    return this.#choices.name;
  }

  /** What the operator's manifests must provide for this election. @internal */
  needs(): ElectionNeeds {
    const { name, namespace } = this.#choices;
    return { by: 'lease', name, namespace };
  }

  /** Called by the operator. Requests to an unreachable API server are retried. @internal */
  async open(ports: ElectionPorts): Promise<OpenElection> {
    const environment = readPodEnvironment();
    const { name, namespace = environment.namespace, leaseSeconds = defaultLeaseSeconds } = this.#choices;
    const holder = await newHolderIdentity(environment.hostname, `${namespace}/${name}`);
    const election = new OpenLeaseElection(ports, { name, namespace, leaseSeconds, ...holder });
    void election.run();
    return election;
  }

  #with(change: Partial<Choices>): LeaseElection {
    const next = new LeaseElection(this.name);
    next.#choices = { ...this.#choices, ...change };
    return next;
  }
}

export class OpenLeaseElection implements OpenElection {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #gate: LeaseGate;
  readonly #record: LeaseRecord;
  /** Absent with an injected clock, which a thread cannot follow. */
  readonly #thread: RenewalThread | undefined;
  readonly #timing: LeaseTiming;
  readonly #stop = new AbortController();
  #held: HeldLease | undefined;
  #problem = 'the Lease has not been read yet';
  #isServerUnavailable = false;
  /** The end of the queue of attempts, transfers and the release. */
  #queue: Promise<unknown> = Promise.resolve();
  #released: Promise<void> | undefined;
  /** The other holder that was logged last. */
  #loggedHolder: string | undefined;
  /** Whether a watch for another holder's release is open. */
  #watching = false;
  /** Ends the current wait between two attempts. */
  #wake: () => void = () => {};
  /** Notifies a leadership transfer that the work has stopped. */
  #workStopped: () => void = () => {};

  constructor({ clock, client, auth, logger }: ElectionPorts, target: LeaseTarget, maxBlockMs = 60_000) {
    this.#clock = clock;
    this.#logger = logger;
    this.#timing = leaseTiming(target.leaseSeconds);
    this.#record = new LeaseRecord({ ...target, client, clock });
    if (auth !== undefined && clock === systemClock)
      this.#thread = new RenewalThread({ ...target, auth, logger, maxBlockMs });
    this.#gate = new LeaseGate({
      clock,
      takeoverGraceMs: 0,
      confirm: (lease) => this.#confirm(lease),
      transfer: () => void this.#enqueue(() => this.#transfer()),
      onStopped: () => this.#workStopped(),
      onEnded: (end) => this.#close(end), // a successor need not wait for the rest of the shutdown
    });
  }

  get gate(): LeadershipGate {
    return this.#gate;
  }

  readonly readyChecks: readonly HealthCheck[] = [
    {
      name: 'lease',
      check: (): CheckResult => (this.#problem === '' ? { ok: true } : { ok: false, detail: this.#problem }),
    },
  ];

  /** Campaigns and renews until the election is closed. */
  async run(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      const startedMs = this.#clock.nowMs();
      this.#thread?.beginRound();
      const result = await this.#enqueue(() => this.#attempt());
      if (result?.type === 'predecessor-released') {
        const noticedWithinMs = (await this.#record.canWatch()) ? 0 : this.#timing.attemptEveryMs;
        await this.#sleep(noticedWithinMs + standbyHeadStartMs);
        continue;
      }
      if (this.#held === undefined) void this.#watchRelease();
      const wake = new AbortController();
      this.#wake = () => wake.abort();
      const { attemptEveryMs } = this.#timing;
      const intervalMs = this.#isServerUnavailable ? Math.min(retryEveryMs, attemptEveryMs) : attemptEveryMs;
      await this.#sleep(startedMs + intervalMs - this.#clock.nowMs(), wake.signal);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#close({ stopped: true });
  }

  /** Idempotent: later calls wait for the first. */
  #close({ stopped }: { readonly stopped: boolean }): Promise<void> {
    this.#stop.abort(new RuntimeError('SHUTTING_DOWN', 'the process is shutting down'));
    this.#released ??= this.#enqueue(async () => {
      this.#gate.revoke('the process is shutting down');
      await Promise.all([this.#release(stopped), this.#thread?.[Symbol.asyncDispose]()]);
    });
    return this.#released;
  }

  /** One at a time: two concurrent writes of this replica would conflict with each other. `work` must not reject. */
  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(work);
    this.#queue = result;
    return result;
  }

  /** Stops the work, releases the Lease, and does not campaign until every standby has had two attempts. */
  async #transfer(): Promise<void> {
    if (this.#held === undefined) return;
    const stopped = new AbortController();
    this.#workStopped = () => stopped.abort();
    this.#gate.revoke('leadership transfer');
    this.#stopRenewing();
    await this.#sleep(this.#held.validUntilMs - this.#clock.nowMs(), stopped.signal);
    if (this.#stop.signal.aborted) return; // closing releases it
    const released = await this.#release(stopped.signal.aborted);
    await this.#sleep(2 * this.#timing.attemptEveryMs + (released ? 0 : this.#timing.marginMs));
  }

  /** @param stopped whether no write of this leadership can still reach the API server. */
  async #release(stopped: boolean): Promise<boolean> {
    this.#stopRenewing();
    const held = this.#held;
    if (held === undefined) return false;
    this.#held = undefined;
    if (!stopped) {
      this.#logger.warn(
        'lease: not released, because an aborted write may still be applied; standbys wait until it expires, or until this container restarts',
      );
      return false;
    }
    for (let attempt = 1; ; attempt++) {
      try {
        const released = await this.#record.release();
        this.#logger.info('lease: released', { released });
        return released;
      } catch (error) {
        if (attempt === releaseAttempts || this.#clock.nowMs() >= held.validUntilMs) {
          this.#logger.warn('lease: not released; standbys wait until it expires', { error: describeFailure(error) });
          return false;
        }
        await sleep(this.#clock, retryEveryMs, new AbortController()); // also during shutdown
      }
    }
  }

  /** Keeps the time that the thread has gained. */
  #stopRenewing(): void {
    const held = this.#held;
    this.#held = held && { ...held, validUntilMs: this.#clock.nowMs() + this.#remainingMs(held.uid, held.term) };
    this.#thread?.letExpire();
  }

  /** Lets a standby acquire a released Lease immediately. If the watch fails, the next attempt finds the release. */
  async #watchRelease(): Promise<void> {
    if (this.#watching) return;
    this.#watching = true;
    const released = await this.#record.released(this.#stop.signal).catch(() => false);
    this.#watching = false;
    if (released) this.#wake();
  }

  /** Undefined after a failure, which changes nothing: a held Lease stays valid until it expires. */
  async #attempt(): Promise<AttemptResult | undefined> {
    if (this.#stop.signal.aborted) return undefined;
    try {
      const result = await this.#record.attempt();
      this.#problem = '';
      this.#isServerUnavailable = false;
      if (result.type === 'held') this.#won(result.held);
      else if (result.type === 'standby') this.#lost();
      else
        this.#logger.info('lease: released on behalf of an earlier process of this pod', {
          holder: result.predecessor,
        });
      return result;
    } catch (error) {
      if (this.#stop.signal.aborted) return undefined;
      const message = describeFailure(error);
      const problem = `cannot read or write the Lease: ${message}`;
      if (problem !== this.#problem) this.#logger.warn('lease: request failed; retrying', { error: message });
      this.#problem = problem;
      this.#isServerUnavailable = isServerUnavailable(error);
      return undefined;
    }
  }

  #won(held: HeldLease): void {
    const before = this.#held;
    const same = before?.uid === held.uid && before.term === held.term;
    if (before !== undefined && !same) this.#gate.revoke('the Lease was recreated');
    this.#held = held;
    this.#thread?.hold(held, () => held.validUntilMs - this.#clock.nowMs());
    this.#loggedHolder = undefined;
    if (!same) this.#logger.info('lease: held', { term: held.term });
    const { uid, term } = held;
    // Granting is idempotent, and resumes a term that expired meanwhile.
    this.#gate.grant({ clusterId: uid, generation: 0, term, remainingMs: () => this.#remainingMs(uid, term) });
  }

  #lost(): void {
    const { holder } = this.#record;
    if (this.#held !== undefined) {
      this.#held = undefined;
      this.#thread?.letExpire();
      this.#gate.revoke('another replica holds the Lease');
      this.#logger.warn('lease: lost to another replica', { holder });
    } else if (holder !== this.#loggedHolder) this.#logger.info('lease: another replica holds it', { holder });
    this.#loggedHolder = holder;
  }

  #remainingMs(uid: string, term: number): number {
    const held = this.#held;
    if (held?.uid !== uid || held.term !== term) return 0;
    return Math.max(held.validUntilMs - this.#clock.nowMs(), this.#thread?.remainingMs() ?? 0);
  }

  /** A successful renewal proves that no other replica has acquired the Lease. */
  async #confirm({ clusterId, term }: GrantedLease): Promise<void> {
    const result = await this.#enqueue(() => this.#attempt());
    if (result?.type !== 'held' || result.held.uid !== clusterId || result.held.term !== term)
      throw new RuntimeError('LEADERSHIP_LOST', 'the Lease was not renewed');
  }

  /** Resolves early when the election is closed or `wake` aborts. */
  async #sleep(delayMs: number, ...wake: readonly AbortSignal[]): Promise<void> {
    const signal = AbortSignal.any([this.#stop.signal, ...wake]);
    await sleep(this.#clock, Math.max(0, delayMs), { signal }).catch(() => {});
  }
}

/** The message of a response does not name its status code. */
function describeFailure(error: unknown): string {
  return isStatusError(error) ? `HTTP ${error.code}: ${error.message}` : (error as Error).message;
}
