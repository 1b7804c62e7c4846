/**
 * Leadership transfer: which member succeeds a leader, and how long the leader waits for that.
 */
import { monotonicClock } from '@k8sop/raft-core/node';
import { setTimeout as sleep } from 'node:timers/promises';
import { isRaftError, type Member, type NodeId, type RaftDriver, type RaftStatus } from '@k8sop/raft-core';
import type { TransferRequest } from '../protocol/transfer-request.ts';
import type { MembershipLoop } from './membership-loop.ts';
import type { PeerReachability } from './peer-reachability.ts';

export interface LeadershipTransferOptions {
  /** The running driver. @throws `RAFT_STOPPED` once the node has stopped: a successor no longer matters then. */
  readonly driver: () => RaftDriver;
  readonly reachability: PeerReachability;
  readonly membership: Pick<MembershipLoop, 'change' | 'isProposing'>;
  /** Called with each problem that a person has to solve. */
  readonly problem: (message: string) => void;
}

/** How long a node that stops permanently waits for its only possible successor to catch up and to be promoted. */
const promotionLimitMs = 10_000;
/** Each attempt writes the membership ConfigMap. */
const promotionRetryMs = 500;

export class LeadershipTransfer {
  readonly #options: LeadershipTransferOptions;

  constructor(options: LeadershipTransferOptions) {
    this.#options = options;
  }

  /**
   * Transfers leadership, and resolves once another node leads. Resolves with false when no voter takes over within
   * four election timeouts, and immediately when no other voter is connected: replicas that all stop together do not
   * wait for each other.
   */
  async transferLeadership({ work, permanently = false }: TransferRequest): Promise<boolean> {
    const driver = this.#options.driver();
    const { role, term, timing } = driver.status();
    if (role !== 'leader') return true;
    if (permanently) {
      await this.#changeMade(monotonicClock.nowMs() + 4 * timing.electionTimeoutMs); // it may demote the last other voter
      await this.#promoteSuccessor();
    }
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
      if (successor !== undefined && (target === 0 || this.#options.reachability.isUnreachable(target))) {
        if (!this.#transfer(successor)) return false;
        target = successor;
        if (work === 'over') driver.reconcilerStopped(term);
      }
      await sleep(5);
    }
    return false;
  }

  /**
   * Waits until the successor has committed an entry, for at most an election timeout. Until then it needs every
   * response, and if both run on one host, this process's shutdown would take CPU from it.
   */
  async #successorCommits(): Promise<void> {
    const limitAtMs = monotonicClock.nowMs() + this.#options.driver().status().timing.electionTimeoutMs;
    for (let own = 0; monotonicClock.nowMs() < limitAtMs; await sleep(5)) {
      const { leaderId, term, lastTerm, lastIndex, commit } = this.#options.driver().status();
      if (leaderId === 0 || this.#options.reachability.isUnreachable(leaderId)) return; // it stops, too
      if (own === 0 && lastTerm === term) own = lastIndex;
      if (own > 0 && commit >= own) return;
    }
  }

  /**
   * Among the other voters that are connected and responded recently: the next after this node that has all committed
   * entries, otherwise the one with the longest log. Undefined: there is none. So leadership rotates until it reaches a
   * replica that has what the others lack, such as a route to the API server.
   */
  #successor(): NodeId | undefined {
    const { id: self, configuration, peers, commit } = this.#options.driver().status();
    const voters = new Set(configuration.voters.map((voter) => voter.id).filter((voter) => voter !== self));
    const here = peers.filter((peer) => voters.has(peer.id) && this.#isHere(peer)).sort((a, b) => a.id - b.id);
    const next = [...here.filter(({ id }) => id > self), ...here].find(({ match }) => match >= commit);
    return (next ?? here.sort((a, b) => b.match - a.match)[0])?.id;
  }

  /**
   * Without another voter the state would be lost with this node, and the cluster would wait for it forever. A learner
   * that has only just joined has to catch up first, and one that stalls has to respond again.
   */
  async #promoteSuccessor(): Promise<void> {
    const limitAtMs = monotonicClock.nowMs() + promotionLimitMs;
    let reason = 'no learner responds and has caught up';
    while (this.#needsPromotion()) {
      const leftMs = limitAtMs - monotonicClock.nowMs();
      if (leftMs <= 0) {
        this.#options.problem(`this node is stopping, and there is no member to transfer leadership to: ${reason}`);
        return;
      }
      const member = this.#bestLearner();
      if (member === undefined) {
        await sleep(5);
        continue;
      }
      reason = 'the promotion of a learner has not finished';
      const changed = this.#options.membership
        .change({ transition: 'auto', steps: [{ type: 'addVoter', member }] })
        .catch(async (error: Error) => {
          reason = error.message;
          await sleep(promotionRetryMs);
        });
      await Promise.race([changed, sleep(leftMs, undefined, { ref: false })]);
    }
  }

  /** Whether this node leads as the only voter, and has a learner. */
  #needsPromotion(): boolean {
    const { id: self, role, configuration } = this.#options.driver().status();
    const { voters, learners } = configuration;
    return role === 'leader' && voters.every(({ id }) => id === self) && learners.length > 0;
  }

  /** The learner with the longest log, among those that have caught up and responded recently. */
  #bestLearner(): Member | undefined {
    const { configuration, peers } = this.#options.driver().status();
    const [best] = peers
      .filter((peer) => peer.caughtUp && this.#isHere(peer) && configuration.learners.some(({ id }) => id === peer.id))
      .sort((a, b) => b.match - a.match);
    return configuration.learners.find(({ id }) => id === best?.id);
  }

  /** Whether the peer is connected, and has responded recently. */
  #isHere({ id, seenMsAgo }: RaftStatus['peers'][number]): boolean {
    const { electionTimeoutMs } = this.#options.driver().status().timing;
    return !this.#options.reachability.isUnreachable(id) && seenMsAgo >= 0 && seenMsAgo <= 2 * electionTimeoutMs;
  }

  #isAlone(): boolean {
    const { configuration, id } = this.#options.driver().status();
    return configuration.voters.every((voter) => voter.id === id || this.#options.reachability.isUnreachable(voter.id));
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
   * Waits until a change of voters in progress is complete, and enough of the other voters know that. A leader that
   * stops earlier may remove the vote, or the knowledge, without which no member can be elected.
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
    await until(({ configuration }) => configuration.outgoing.length === 0 && !this.#options.membership.isProposing);
    await until(({ configuration, configurationIndex, peers }) => {
      const knows = new Set(peers.filter((peer) => peer.knownCommit >= configurationIndex).map(({ id }) => id));
      return (
        configuration.voters.filter(({ id }) => knows.has(id)).length >= Math.floor(configuration.voters.length / 2)
      );
    });
  }
}
