/**
 * A join replaces the member that has the same id, as after a lost disk. The leader holds such a join until it knows whether that member still runs.
 * Rejecting it because the member was heard recently would fail a quick restart.
 */
import type { Member } from '../configuration.ts';
import { RaftError } from '../errors.ts';
import type { WatchParts } from './problems/watch-parts.ts';

interface Leader extends WatchParts {
  nextTick(): Promise<void>;
}

/** A member is replaced only after it has left a heartbeat without a response for this long. */
const silentLimitMs = 1_000;

/** @throws `RAFT_CHANGE_REFUSED` if another storage with this id responds. */
export async function untilIdIsFree(leader: Leader, { id, uuid }: Member): Promise<void> {
  const { core, problems, silence } = leader;
  const { round } = core.status();
  for (; ; await leader.nextTick()) {
    const holder = core.status().peers.find((peer) => peer.id === id && peer.uuid !== uuid);
    if (holder === undefined) return;
    if (id === core.id || holder.ackedRound > round) break;
    if (silence.silentMs(id) > silentLimitMs + core.timing.heartbeatMs) return;
  }
  const problem =
    `a second process asks to join as ${problems.nodeName(id)}, but a running member has that id; keep the member. ` +
    `Stop the process that is not admitted (storage ${uuid}), such as a replaced machine that has booted again, or give it an id of its own`;
  problems.report('duplicateId', problem, id);
  throw new RaftError('RAFT_CHANGE_REFUSED', problem);
}
