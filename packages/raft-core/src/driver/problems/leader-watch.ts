/** Reports that a member has had no leader for long, and which voters it needs. */
import { isVoter, type Member, memberOf } from '../../configuration.ts';
import type { WatchParts } from './watch-parts.ts';

const leaderlessLimitMs = 30_000;
/** A voter without a leader asks the others at least once in this many election timeouts. */
const campaignTimeouts = 10;

export class LeaderWatch {
  readonly #parts: WatchParts;
  /** The node cannot campaign until it has replayed the configurations up to here. */
  readonly #loadedCommit: number;
  #leaderAtMs = 0;

  constructor(parts: WatchParts) {
    this.#parts = parts;
    this.#loadedCommit = parts.core.commit;
  }

  /** The node has a leader now, or needs none. */
  reset(): void {
    this.#leaderAtMs = this.#parts.silence.runMs;
  }

  tick(): void {
    const { core, problems, silence } = this.#parts;
    const isMember = memberOf(core.configuration, core.id) !== undefined;
    if (core.role === 'leader' || !isMember || core.applied < this.#loadedCommit) this.reset();
    const limitMs = Math.max(leaderlessLimitMs, 2 * campaignTimeouts * core.timing.electionTimeoutMs);
    if (silence.runMs - this.#leaderAtMs <= limitMs) return;
    problems.report(
      'noLeader',
      `no leader for over ${limitMs / 1_000} s: ${this.#need()}. ${this.#advice(limitMs / 2)}`,
    );
  }

  #need(): string {
    const { voters, outgoing } = this.#parts.core.configuration;
    const halves = [voters, outgoing].filter(({ length }) => length > 0);
    return `an election needs ${halves.map((half) => `a majority of ${this.#names(half)}`).join(', and ')}`;
  }

  /** A learner asks nobody, so it cannot tell who responds. */
  #advice(silentLimitMs: number): string {
    const { core, silence } = this.#parts;
    if (!isVoter(core.configuration, core.id, core.uuid)) return "This node does not vote; read the voters' logs";
    const { voters, outgoing } = core.configuration;
    const silent = [...voters, ...outgoing].filter(({ id }) => id !== core.id && silence.silentMs(id) > silentLimitMs);
    if (silent.length === 0) {
      return 'All of them respond; read their logs. If they have a leader, this node was removed, and can join again only on an empty data directory';
    }
    return (
      `No response comes from ${this.#names(silent)}; start each on its own data directory, and check the network. ` +
      'If they run and have a leader, this node may have been removed or replaced. ' +
      'Only if those directories are lost and no other node has a leader, follow the steps for a lost majority'
    );
  }

  #names(members: readonly Member[]): string {
    return [...new Set(members.map(({ id }) => this.#parts.problems.nodeName(id)))].join(', ');
  }
}
