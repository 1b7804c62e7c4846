/**
 * All writes of a node pass through here, which keeps the invariant `replicated-first-write`.
 *
 * A new cluster has one voter until the others are promoted, so its first writes wait for that. The wait is bounded, because a pod
 * that is never scheduled must not stop the rest. Only the process that bootstrapped waits: otherwise each restart would wait again.
 *
 * | Phase     | This process                        | A write during a shortage of voters | Leaves on                                      |
 * |-----------|-------------------------------------|-------------------------------------|------------------------------------------------|
 * | `new`     | has never led                       |                                     | leadership → `forming`                         |
 * | `forming` | has led only as the only voter      | waits, and is then reported         | a write → `written`; other voters → `formed`   |
 * | `written` | has also acknowledged a write       | is reported if the shortage lasts   | other voters → `formed`                        |
 * | `formed`  | has led other voters                | is reported if the shortage lasts   |                                                |
 * | `closed`  | has stopped its driver in any phase | is rejected                         | never                                          |
 */
import { type CallOptions, type Clock, type RaftDriver, RaftError } from '@k8sop/raft-core';
import { assertBytes } from '@k8sop/raft-core/internal';

export interface WriteGateOptions {
  readonly driver: RaftDriver;
  readonly clock: Clock;
  /** Whether this process bootstrapped the cluster. */
  readonly hasBootstrapped: () => boolean;
  /** `isForming`: this process has never led other voters. */
  readonly wantedVoters: (cluster: { readonly isForming: boolean }) => number;
  readonly isDisplaced: () => boolean;
  readonly problem: (message: string) => void;
  /** Once it is aborted, no learner is promoted, so the writes that wait are rejected. */
  readonly stopping?: AbortSignal | undefined;
}

/** How long the other replicas have to become voters. */
const promotionLimitMs = 15_000;
const pollMs = 20;

type Phase =
  { readonly type: 'new' | 'written' | 'formed' | 'closed' } | { readonly type: 'forming'; readonly sinceMs: number };

/** A period in which this leader is the only voter, although more are wanted. */
interface Shortage {
  readonly sinceMs: number;
  writes: 'none' | 'unreported' | 'reported';
}

export class WriteGate {
  readonly #options: WriteGateOptions;
  /** Each function proposes one write. They are in the order of the calls. */
  readonly #waiting = new Set<() => void>();
  #cancelPoll: (() => void) | undefined;
  #phase: Phase = { type: 'new' };
  #shortage: Shortage | undefined;

  constructor(options: WriteGateOptions) {
    this.#options = options;
    void options.driver.closed.then(() => {
      this.#phase = { type: 'closed' };
      this.#poll();
    });
  }

  /**
   * Resolves with the state machine's result.
   * @throws RaftError whose code says whether the command may still commit; `RAFT_NOT_LEADER` also on a displaced leader.
   */
  async propose(command: Uint8Array, options: CallOptions): Promise<Uint8Array> {
    if (this.#isFirstWrite) this.observe();
    if (this.#waiting.size === 0 && !this.#mustWait) return await this.#write(command, options);
    assertBytes('a command', command);
    return await this.#writeLater(new Uint8Array(command), options); // the caller may reuse its buffer
  }

  /** Reads the voters. Call it at each renewal of the lease. */
  observe(): void {
    if (this.#phase.type === 'closed') return;
    const { driver, clock, wantedVoters } = this.#options;
    const { role, configuration } = driver.status();
    const nowMs = clock.nowMs();
    if (role !== 'leader') {
      this.#shortage = undefined;
      return;
    }
    if (this.#phase.type === 'new') this.#phase = { type: 'forming', sinceMs: nowMs };
    // A joint configuration elects no leader without its only outgoing voter.
    const isOnlyVoter = configuration.voters.length === 1 || configuration.outgoing.length === 1;
    if (!isOnlyVoter) this.#phase = { type: 'formed' };
    if (!isOnlyVoter || wantedVoters({ isForming: this.#phase.type !== 'formed' }) <= 1) {
      this.#shortage = undefined;
      return;
    }
    this.#shortage ??= { sinceMs: nowMs, writes: 'none' };
    // Scaling and rolling restarts pass through one voter, so later writes are reported only if that lasts.
    if (nowMs - this.#shortage.sinceMs >= promotionLimitMs) this.#reportOneCopy();
  }

  get #isFirstWrite(): boolean {
    return this.#phase.type === 'new' || this.#phase.type === 'forming';
  }

  get #mustWait(): boolean {
    const { clock, hasBootstrapped, isDisplaced } = this.#options;
    if (this.#phase.type !== 'forming' || this.#shortage === undefined) return false;
    if (isDisplaced()) return false; // the write is rejected
    return hasBootstrapped() && clock.nowMs() - this.#phase.sinceMs < promotionLimitMs;
  }

  async #write(command: Uint8Array, options: CallOptions): Promise<Uint8Array> {
    const { driver, isDisplaced } = this.#options;
    if (isDisplaced() && driver.status().role === 'leader') {
      throw new RaftError(
        'RAFT_NOT_LEADER',
        'this leader has stopped writing, because the membership ConfigMap has named another cluster',
        { leaderId: 0 },
      );
    }
    const { result } = await driver.propose(command, options);
    if (this.#shortage?.writes === 'none') this.#shortage.writes = 'unreported';
    if (this.#isFirstWrite) {
      this.#phase = { type: 'written' };
      this.#reportOneCopy();
    }
    return result;
  }

  async #writeLater(command: Uint8Array, options: CallOptions): Promise<Uint8Array> {
    const { signal } = options;
    signal?.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
    const release = (): void => {
      if (this.#options.stopping?.aborted) reject(new RaftError('RAFT_STOPPED', 'the node stops'));
      else resolve(this.#write(command, options));
    };
    const cancel = (): void => {
      this.#waiting.delete(release);
      reject(signal?.reason);
    };
    signal?.addEventListener('abort', cancel);
    this.#waiting.add(release);
    this.#poll();
    try {
      return await promise;
    } finally {
      signal?.removeEventListener('abort', cancel);
    }
  }

  /** Releases all writes in one turn, so that no later write overtakes them. */
  #poll(): void {
    const { clock, stopping } = this.#options;
    this.#cancelPoll?.();
    if (this.#waiting.size === 0) return;
    this.observe();
    if (this.#mustWait && !stopping?.aborted) {
      this.#cancelPoll = clock.setTimer(pollMs, () => this.#poll());
      return;
    }
    for (const release of this.#waiting) release();
    this.#waiting.clear();
  }

  #reportOneCopy(): void {
    if (this.#shortage?.writes !== 'unreported') return;
    this.#shortage.writes = 'reported';
    this.#options.problem(
      'this node is the only voter, so writes are acknowledged with one copy: start the other replicas',
    );
  }
}
