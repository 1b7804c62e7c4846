/**
 * Leadership transfer: which member succeeds a leader, and how long the leader waits for that.
 */
import { monotonicClock } from '@k8sop/discovery-dns';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type ConfigurationChange,
  isRaftError,
  type Member,
  type NodeId,
  type RaftDriver,
  type RaftStatus,
} from '@k8sop/raft-core';
import type { Presence } from './presence.ts';

export interface TransferRequest {
  /** `over`: nothing acts on the lease any more. `ends`: the transfer revokes it, and waits until nothing does. */
  readonly work: 'over' | 'ends';
  /** This node does not come back: where it is the only voter, the best learner is made a voter first. @default false */
  readonly forGood?: boolean;
}

export interface LeadershipTransferOptions {
  /** The running one. @throws `RAFT_STOPPED` once the node has stopped: a successor no longer matters then. */
  readonly driver: () => RaftDriver;
  readonly presence: Presence;
  /** Makes one membership change as leader. */
  readonly changeMembership: (change: ConfigurationChange) => Promise<unknown>;
  /** Called with each problem that a person has to solve. */
  readonly problem: (message: string) => void;
}

/** How long a node that ends for good waits for its only possible successor to catch up and to be made a voter. */
const promotionLimitMs = 5_000;

export class LeadershipTransfer {
  readonly #options: LeadershipTransferOptions;

  constructor(options: LeadershipTransferOptions) {
    this.#options = options;
  }

  /**
   * Transfers leadership; resolves once another node leads, or with false when none takes it within four election timeouts,
   * at once when no other voter is connected: replicas that all stop at the same time do not wait for each other.
   */
  async transferLeadership({ work, forGood = false }: TransferRequest): Promise<boolean> {
    const driver = this.#options.driver();
    const { role, term, timing } = driver.status();
    if (role !== 'leader') return true;
    if (forGood) await this.#promoteSuccessor();
    const limitAtMs = monotonicClock.nowMs() + 4 * timing.electionTimeoutMs;
    await this.#changeMade(limitAtMs);
    for (let target: NodeId = 0; monotonicClock.nowMs() < limitAtMs; ) {
      const { role: now, leaderId } = driver.status();
      if (now !== 'leader' && leaderId !== 0) {
        await this.#successorCommits();
        return true;
      }
      const successor = now === 'leader' ? this.#successor() : undefined;
      if (successor === undefined && (now === 'leader' || this.#isAlone())) return false;
      if (successor !== undefined && (target === 0 || this.#options.presence.isAway(target))) {
        if (!this.#transfer(successor)) return false;
        target = successor;
        if (work === 'over') driver.reconcilerStopped(term);
      }
      await sleep(5);
    }
    return false;
  }

  /**
   * Until the successor has committed an entry each answer to it counts, and where both run on one host, closing this process
   * would take the processor from it. No longer than an election timeout.
   */
  async #successorCommits(): Promise<void> {
    const limitAtMs = monotonicClock.nowMs() + this.#options.driver().status().timing.electionTimeoutMs;
    for (let own = 0; monotonicClock.nowMs() < limitAtMs; await sleep(5)) {
      const { leaderId, term, lastTerm, lastIndex, commit } = this.#options.driver().status();
      if (leaderId === 0 || this.#options.presence.isAway(leaderId)) return; // it stops, too
      if (own === 0 && lastTerm === term) own = lastIndex;
      if (own > 0 && commit >= own) return;
    }
  }

  /**
   * Of the other voters that are connected and were heard from lately, the next after this one that holds all that is committed,
   * else the one that holds most. Undefined: there is none. So leadership goes round until a replica has what others lack, such as a way to
   * the API server.
   */
  #successor(): NodeId | undefined {
    const { id: self, configuration, peers, timing, commit } = this.#options.driver().status();
    const voters = new Set(configuration.voters.map((voter) => voter.id).filter((voter) => voter !== self));
    const isHere = ({ id, seenMsAgo }: RaftStatus['peers'][number]): boolean =>
      voters.has(id) &&
      !this.#options.presence.isAway(id) &&
      seenMsAgo >= 0 &&
      seenMsAgo <= 2 * timing.electionTimeoutMs;
    const here = peers.filter(isHere).sort((a, b) => a.id - b.id);
    const next = [...here.filter(({ id }) => id > self), ...here].find(({ match }) => match >= commit);
    return (next ?? here.sort((a, b) => b.match - a.match)[0])?.id;
  }

  /**
   * Without another voter the state would end with this node, and the cluster would wait for it for ever. A learner that came
   * only now has to catch up first.
   */
  async #promoteSuccessor(): Promise<void> {
    const limitAtMs = monotonicClock.nowMs() + promotionLimitMs;
    let best = this.#bestLearner();
    while (best !== undefined && !best.caughtUp && monotonicClock.nowMs() < limitAtMs) {
      await sleep(5);
      best = this.#bestLearner();
    }
    if (best === undefined) return;
    const change: ConfigurationChange = { transition: 'auto', steps: [{ type: 'addVoter', member: best.member }] };
    const changed = this.#options.changeMembership(change).catch((error: Error) => {
      this.#options.problem(
        `this node is stopping, and there is no member to transfer leadership to: ${error.message}`,
      );
    });
    await Promise.race([changed, sleep(promotionLimitMs, undefined, { ref: false })]);
  }

  /** Of an only voter's learners that are connected, the one that holds most. */
  #bestLearner(): { readonly member: Member; readonly caughtUp: boolean } | undefined {
    const { id: self, configuration, peers } = this.#options.driver().status();
    if (configuration.voters.some(({ id }) => id !== self)) return undefined;
    const known = new Map(peers.map((peer) => [peer.id, peer]));
    const [best] = configuration.learners
      .filter(({ id }) => !this.#options.presence.isAway(id))
      .map((member) => ({
        member,
        match: known.get(member.id)?.match ?? 0,
        caughtUp: known.get(member.id)?.caughtUp ?? false,
      }))
      .sort((a, b) => b.match - a.match);
    return best;
  }

  #isAlone(): boolean {
    const { configuration, id } = this.#options.driver().status();
    return configuration.voters.every((voter) => voter.id === id || this.#options.presence.isAway(voter.id));
  }

  #transfer(target: NodeId): boolean {
    try {
      this.#options.driver().transferLeadership(target);
      return true;
    } catch (error) {
      if (isRaftError(error) && /TRANSFER_REFUSED|NOT_LEADER|STOPPED/.test(error.code)) return false;
      throw error;
    }
  }

  /**
   * Waits until a change of voters under way is complete and enough of the others know that it is. A leader that goes before may
   * take along the vote, or the knowledge, without which no member can be elected.
   */
  async #changeMade(limitAtMs: number): Promise<void> {
    const until = async (done: (status: RaftStatus) => boolean): Promise<void> => {
      for (;;) {
        const status = this.#options.driver().status();
        if (status.role !== 'leader' || done(status) || monotonicClock.nowMs() >= limitAtMs) return;
        if (this.#isAlone()) return;
        await sleep(5);
      }
    };
    await until(({ configuration }) => configuration.outgoing.length === 0);
    await until(({ configuration, configurationIndex, peers }) => {
      const knows = new Set(peers.filter((peer) => peer.knownCommit >= configurationIndex).map(({ id }) => id));
      return (
        configuration.voters.filter(({ id }) => knows.has(id)).length >= Math.floor(configuration.voters.length / 2)
      );
    });
  }
}
