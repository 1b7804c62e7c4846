/**
 * The commit index that each follower is known to have received: a heartbeat carries a commit index, and its response
 * proves delivery.
 *
 * A membership takes effect at a node once the node knows that it is committed. Until then the node requests and counts
 * the votes of members that may have been removed. Once a majority of the new membership knows, every majority includes
 * such a member, and pre-votes spread its commit index. The removed members are then no longer needed.
 */
import type { LogIndex } from '../../ids.ts';

/**
 * The number of heartbeats whose commit index is kept per peer. They span more time than a leader lasts without
 * responses.
 */
const historyLength = 16;

/** One peer's heartbeats in flight, and the largest commit index that it is known to have received. */
export class CommitKnowledge {
  readonly #rounds: number[] = Array.from({ length: historyLength }, () => 0);
  readonly #indexes: LogIndex[] = Array.from({ length: historyLength }, () => 0);
  #next = 0;
  known: LogIndex = 0;

  /** Records the commit index that the heartbeat of this round carries. */
  sent(round: number, index: LogIndex): void {
    this.#rounds[this.#next] = round;
    this.#indexes[this.#next] = index;
    this.#next = (this.#next + 1) % historyLength;
  }

  /** The peer acknowledged the heartbeat of exactly this round. */
  acknowledged(round: number): void {
    const at = round === 0 ? -1 : this.#rounds.indexOf(round);
    if (at >= 0) this.known = Math.max(this.known, this.#indexes[at] as LogIndex);
  }
}
