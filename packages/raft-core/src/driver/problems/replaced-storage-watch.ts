/** Reports, on both sides, that a leader ignores a follower because another storage has replaced the follower's. */
import { memberOf } from '../../configuration.ts';
import type { PeerIdentity } from '../../hello.ts';
import type { NodeId } from '../../ids.ts';
import type { Message } from '../../message.ts';
import type { TraceReader, WatchedTrace } from '../node-trace.ts';
import { isFromLeader, type WatchParts } from './watch-parts.ts';

const ignoredLimitMs = 5_000;
const advice =
  'stop it if another machine has replaced it. If not, start it on its newer data directory, or move its directory aside and start it on an empty one';

export class ReplacedStorageWatch implements TraceReader {
  readonly #parts: WatchParts;
  /** This node waits for a snapshot or for its disk. */
  readonly #isBusy: () => boolean;
  /** By peer, the first and the last of the consecutive messages which show that the leader ignores the follower. */
  readonly #streaks = new Map<NodeId, { readonly firstMs: number; readonly lastMs: number }>();

  constructor(parts: WatchParts, isBusy: () => boolean) {
    this.#parts = parts;
    this.#isBusy = isBusy;
  }

  read(event: WatchedTrace): void {
    if (event.type !== 'received') return;
    const { message, sender } = event;
    if (isFromLeader(this.#parts, message, sender)) this.#fromLeader(message);
    else if (this.#parts.core.role === 'leader' && message.type === 'heartbeatResponse') this.#fromFollower(sender);
  }

  /** A leader that accepts a follower's responses sends it an append, a snapshot or a commit index. */
  #fromLeader(message: Message): void {
    const { problems } = this.#parts;
    this.#note(message.from, message.type === 'heartbeat' && message.commit === 0 && !this.#isBusy());
    if (!this.#hasLasted(message.from)) return;
    const problem = `the leader, ${problems.nodeName(message.from)}, ignores this node or cannot hear it`;
    problems.report(
      'replacedStorage',
      `${problem}. If the leader reports that this node was replaced, ${advice}. Without such a report, check the network`,
    );
  }

  #fromFollower({ id, uuid }: PeerIdentity): void {
    const { core, problems } = this.#parts;
    const member = memberOf(core.configuration, id);
    this.#note(id, member !== undefined && member.uuid !== uuid);
    if (!this.#hasLasted(id)) return;
    const problem = `${problems.nodeName(id)} is ignored, because its storage ${uuid} was replaced by ${member?.uuid}`;
    problems.report('replacedStorage', `${problem}; ${advice}`, id);
  }

  #note(peer: NodeId, isIgnored: boolean): void {
    if (!isIgnored) {
      this.#streaks.delete(peer);
      return;
    }
    const { runMs } = this.#parts.silence;
    const streak = this.#streaks.get(peer);
    const maxGapMs = Math.max(1_000, this.#parts.core.timing.electionTimeoutMs);
    const continues = streak !== undefined && runMs - streak.lastMs <= maxGapMs;
    this.#streaks.set(peer, { firstMs: continues ? streak.firstMs : runMs, lastMs: runMs });
  }

  #hasLasted(peer: NodeId): boolean {
    const streak = this.#streaks.get(peer);
    return streak !== undefined && streak.lastMs - streak.firstMs > ignoredLimitMs;
  }
}
