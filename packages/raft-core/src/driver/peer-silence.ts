/** For how long each member has been silent. The time advances by ticks, so a pause of this process does not count. */
import { memberOf } from '../configuration.ts';
import type { RaftCore } from '../core/raft-core.ts';
import type { PeerIdentity } from '../hello.ts';
import type { NodeId } from '../ids.ts';
import type { TraceReader, WatchedTrace } from './node-trace.ts';

/** A tick that is later than this follows a pause. */
const maxLateMs = 100;

export class PeerSilence implements TraceReader {
  readonly #core: RaftCore;
  readonly #heardAtMs = new Map<NodeId, number>();
  #runMs = 0;
  #lastTickMs: number | undefined;
  #notLeaderAtMs = 0;

  constructor(core: RaftCore) {
    this.#core = core;
  }

  /** For how long this node has run. */
  get runMs(): number {
    return this.#runMs;
  }

  read(event: WatchedTrace): void {
    if (event.type === 'tick') this.#tick(event.nowMs, event.tickMs);
    if (event.type === 'received') this.#heard(event.sender);
  }

  #tick(nowMs: number, tickMs: number): void {
    this.#runMs += Math.min(nowMs - (this.#lastTickMs ?? nowMs), tickMs + maxLateMs);
    this.#lastTickMs = nowMs;
    if (this.#core.role !== 'leader') this.#notLeaderAtMs = this.#runMs;
  }

  /** Another storage with a member's id does not count. */
  #heard({ id, uuid }: PeerIdentity): void {
    if (memberOf(this.#core.configuration, id)?.uuid === uuid) this.#heardAtMs.set(id, this.#runMs);
  }

  /** Followers do not talk to each other, so a leader counts from its election at the earliest. */
  silentMs(id: NodeId): number {
    const earliestMs = this.#core.role === 'leader' ? this.#notLeaderAtMs : 0;
    return this.#runMs - Math.max(this.#heardAtMs.get(id) ?? 0, earliestMs);
  }
}
