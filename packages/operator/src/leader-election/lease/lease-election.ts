/**
 * Leader election through a `Lease` object of the API server: for one or two replicas, which have no majority of their own.
 *
 * Same gate and fencing as Raft, with slower hands: a crashed leader is followed after 15 to 17 s unless told otherwise, and without
 * the API server no replica leads.
 */
import { randomUUID } from 'node:crypto';
import {
  type CheckResult,
  type Clock,
  type Duration,
  type LeadershipGate,
  type Logger,
  parseDuration,
  RuntimeError,
  sleep,
} from '@k8sop/runtime';
import { isDnsSubdomain } from '@k8sop/builders/syntax';
import type { Election, ElectionNeeds, ElectionPorts, OpenElection } from '../election.ts';
import { readRaftEnvironment } from '../../env.ts';
import { LeaseGate } from '../lease-gate.ts';
import { defaultLeaseSeconds, type HeldLease, LeaseRecord, type LeaseRecordOptions } from './lease-record.ts';
import { isServerAway, withinLimit } from '../within-limit.ts';

/** Between two attempts while the API server is away: its return ends the wait of everything else within a second, too. */
const lookEveryMs = 500;

interface Choices {
  readonly name: string;
  readonly namespace?: string;
  readonly leaseSeconds?: number;
}

export class LeaseElection implements Election {
  readonly #choices: Choices;

  /** @param name of the Lease. @throws RuntimeError `OPTION_INVALID`. */
  constructor(name: string, choices: Omit<Choices, 'name'> = {}) {
    if (!isDnsSubdomain(name)) {
      throw new RuntimeError(
        'OPTION_INVALID',
        `LeaseElection: "${name}" is not a valid name of a Lease: use at most 253 of a-z, 0-9, "-" and "."`,
      );
    }
    this.#choices = { ...choices, name };
  }

  /** Where the Lease is. @default `POD_NAMESPACE`, else the service account's namespace, else 'default' */
  namespace(namespace: string): LeaseElection {
    return new LeaseElection(this.#choices.name, { ...this.#choices, namespace });
  }

  /**
   * After how long without a renewal others take over. Whole seconds from 3 to 15: a short one follows a crash sooner, costs more
   * requests, and ends the leadership when the API server is slow for two thirds of it. @default '15s'
   */
  duration(duration: Duration): LeaseElection {
    const leaseSeconds = parseDuration(duration, '.duration()') / 1_000;
    // Replicas of earlier versions wait 15 s, whatever the holder says.
    if (!Number.isInteger(leaseSeconds) || leaseSeconds < 3 || leaseSeconds > defaultLeaseSeconds) {
      throw new RuntimeError(
        'OPTION_INVALID',
        `LeaseElection: .duration(${JSON.stringify(duration)}) must be whole seconds from '3s' to '${defaultLeaseSeconds}s'`,
      );
    }
    return new LeaseElection(this.#choices.name, { ...this.#choices, leaseSeconds });
  }

  /** What the operator's manifests provide. */
  needs(): ElectionNeeds {
    const { name, namespace } = this.#choices;
    return { by: 'lease', name, namespace };
  }

  /** Called by the operator. Never rejects: an API server that is away is asked again. */
  async open(ports: ElectionPorts): Promise<OpenElection> {
    const environment = readRaftEnvironment();
    const { name, namespace = environment.namespace, leaseSeconds = defaultLeaseSeconds } = this.#choices;
    const election = new OpenLeaseElection(ports, {
      name,
      namespace,
      leaseSeconds,
      identity: `${environment.hostname}_${randomUUID()}`,
    });
    election.start();
    return election;
  }
}

class OpenLeaseElection implements OpenElection {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #gate: LeaseGate;
  readonly #record: LeaseRecord;
  readonly #renewEveryMs: number;
  readonly #requestLimitMs: number;
  readonly #stop = new AbortController();
  #held: HeldLease | undefined;
  #problem = 'the Lease was not read yet';
  #isServerAway = false;
  #running: Promise<void> = Promise.resolve();
  #released: Promise<void> | undefined;
  /** The other holder that the log names last. */
  #toldHolder: string | undefined;
  /** The watch for the release of another's Lease, while one is open. */
  #watching = false;
  /** Ends the present wait between two attempts. */
  #wake: () => void = () => {};

  constructor(
    { clock, client, logger }: ElectionPorts,
    target: Pick<LeaseRecordOptions, 'name' | 'namespace' | 'identity' | 'leaseSeconds'>,
  ) {
    this.#clock = clock;
    this.#logger = logger;
    this.#renewEveryMs = (target.leaseSeconds * 2_000) / 15;
    this.#requestLimitMs = 2 * this.#renewEveryMs;
    this.#record = new LeaseRecord({ ...target, client, nowMs: () => clock.nowMs(), wallMs: () => clock.wallMs() });
    this.#gate = new LeaseGate({
      clock,
      takeoverGraceMs: 0,
      confirm: () => this.#confirm(),
      onStopped: () => {},
      onEnded: (end) => this.#release(end), // at once: a successor need not wait for the rest of the shutdown
    });
  }

  get gate(): LeadershipGate {
    return this.#gate;
  }

  readonly readyChecks = [
    {
      name: 'lease',
      check: (): CheckResult => (this.#problem === '' ? { ok: true } : { ok: false, detail: this.#problem }),
    },
  ];

  start(): void {
    this.#running = this.#loop();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#release({ stopped: true });
  }

  /** Once; later calls wait for the first. */
  #release(end: { readonly stopped: boolean }): Promise<void> {
    this.#released ??= this.#stopAndRelease(end);
    return this.#released;
  }

  async #stopAndRelease({ stopped }: { readonly stopped: boolean }): Promise<void> {
    this.#stop.abort(new RuntimeError('SHUTTING_DOWN', 'the process stops'));
    await this.#running;
    this.#gate.revoke('the process stops');
    if (this.#held === undefined) return;
    this.#held = undefined;
    if (!stopped) {
      this.#logger.warn('lease: not released, as a write that was cut off may still land; others wait until it ends');
      return;
    }
    try {
      const released = await this.#limited((signal) => this.#record.release(signal));
      this.#logger.info('lease: released', { released });
    } catch (error) {
      this.#logger.warn('lease: not released; others wait until it ends', { error: (error as Error).message });
    }
  }

  async #loop(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      await this.#attempt();
      if (this.#held === undefined) void this.#watchRelease();
      const wake = new AbortController();
      this.#wake = () => wake.abort();
      const waitMs = this.#isServerAway ? Math.min(lookEveryMs, this.#renewEveryMs) : this.#renewEveryMs;
      await sleep(this.#clock, waitMs, { signal: AbortSignal.any([signal, wake.signal]) }).catch(() => {}); // woken, or the loop ends
    }
  }

  /** A holder that stops is followed at once. Without the watch the next attempt finds out. */
  async #watchRelease(): Promise<void> {
    if (this.#watching) return;
    this.#watching = true;
    const released = await this.#record.released(this.#stop.signal).catch(() => false);
    this.#watching = false;
    if (released) this.#wake();
  }

  /** One round. A failure changes nothing: the lease runs on until its time. */
  async #attempt(): Promise<void> {
    try {
      const held = await this.#limited((signal) => this.#record.attempt(signal));
      this.#problem = '';
      this.#isServerAway = false;
      if (held === undefined) this.#lost();
      else this.#won(held);
    } catch (error) {
      if (this.#stop.signal.aborted) return;
      const { message } = error as Error;
      const problem = `the Lease cannot be read or written: ${message}`;
      if (problem !== this.#problem) this.#logger.warn('lease: will be tried again', { error: message });
      this.#problem = problem;
      this.#isServerAway = isServerAway(error);
    }
  }

  #won(held: HeldLease): void {
    const before = this.#held;
    const same = before?.uid === held.uid && before.term === held.term;
    if (before !== undefined && !same) this.#gate.revoke('the Lease was made anew');
    this.#held = held;
    this.#toldHolder = undefined;
    if (!same) this.#logger.info('lease: held', { term: held.term });
    const { uid, term } = held;
    // The same term may have lapsed meanwhile: granting again is harmless, and resumes it.
    this.#gate.grant({ clusterId: uid, generation: 0, term, remainingMs: () => this.#remainingMs(uid, term) });
  }

  #lost(): void {
    const { holder } = this.#record;
    if (this.#held !== undefined) {
      this.#held = undefined;
      this.#gate.revoke('another replica holds the Lease');
      this.#logger.warn('lease: lost to another replica', { holder });
    } else if (holder !== this.#toldHolder) this.#logger.info('lease: another replica holds it', { holder });
    this.#toldHolder = holder;
  }

  #remainingMs(uid: string, term: number): number {
    const held = this.#held;
    return held?.uid === uid && held.term === term ? held.validUntilMs - this.#clock.nowMs() : 0;
  }

  /** A renewal that succeeds proves that no other replica has taken over. */
  async #confirm(): Promise<void> {
    const before = this.#held;
    const held = await this.#limited((signal) => this.#record.attempt(signal));
    const same = held !== undefined && held.uid === before?.uid && held.term === before.term;
    if (!same) throw new RuntimeError('LEADERSHIP_LOST', 'another replica holds the Lease');
    this.#held = held;
  }

  /** A request that hangs must not keep the next from being sent. */
  #limited<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return withinLimit({ clock: this.#clock, limitMs: this.#requestLimitMs }, work);
  }
}
