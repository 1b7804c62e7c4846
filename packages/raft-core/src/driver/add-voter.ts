/** `RaftDriver.addVoter`: waits until a learner may be promoted, and reports what it waits for. */
import type { Configuration, ConfigurationChange, Member } from '../configuration.ts';
import type { RaftStatus } from '../core/status.ts';
import { isRaftError, RaftError } from '../errors.ts';
import type { LogIndex, NodeId } from '../ids.ts';
import type { NodeParts } from './assemble-node.ts';
import { WaitReport } from './problems/wait-report.ts';

/** Options of `driver.addVoter()`, which waits until the learner may be promoted. */
export interface AddVoterOptions {
  /** Called with what the call waits for, whenever that changes. Without it, a long wait goes to the driver's `onProblem`. */
  readonly onWaiting?: (reason: string) => void;
  /** Cancels the wait. A promotion that was proposed may still commit. */
  readonly signal?: AbortSignal;
}

interface Promotion {
  readonly id: NodeId;
  /** The learner needs the entries up to here. */
  readonly index: LogIndex;
  readonly change: (change: ConfigurationChange) => Promise<unknown>;
}

const silentLimitMs = 5_000;
const waitLimitMs = 60_000;

export async function addVoter(node: NodeParts, promotion: Promotion, options: AddVoterOptions): Promise<void> {
  const { id, index } = promotion;
  const { onWaiting, signal } = options;
  const name = node.problems.nodeName(id);
  const wait = new WaitReport(node, { call: `addVoter(${id})`, limitMs: waitLimitMs, onWaiting });
  // A response to an earlier round may come from a node that has stopped since.
  const { round } = node.core.status();
  for (; ; await node.loop.nextTick(signal)) {
    const status = node.core.status();
    const member = memberAtLeader(status, id, name);
    if (id === status.id) break;
    const peer = status.peers.find((one) => one.id === id);
    if (peer === undefined || peer.ackedRound <= round || peer.seenMsAgo > status.timing.electionTimeoutMs) {
      wait.note(`${name} has yet to respond; it must run and be reachable`, silentLimitMs);
    } else if (!peer.caughtUp || peer.match < index) {
      wait.note(`${name} has yet to catch up with the log`);
    } else if (status.configuration.voters.includes(member)) {
      break;
    } else {
      const rejection = await tryPromotion(promotion, member, status.configuration);
      if (rejection === undefined) return;
      wait.note(rejection);
    }
  }
  await node.loop.untilKnown(index, signal);
}

function memberAtLeader({ role, leaderId, configuration }: RaftStatus, id: NodeId, name: string): Member {
  if (role !== 'leader') throw new RaftError('RAFT_NOT_LEADER', 'only the leader adds a voter', { leaderId });
  const member = [...configuration.voters, ...configuration.learners].find((one) => one.id === id);
  if (member !== undefined) return member;
  const fix = 'start it on an empty directory, also if it was a member before, and call enter() there';
  throw new RaftError('RAFT_CHANGE_REFUSED', `${name} is not a member; ${fix}`);
}

/** Returns the reason of a rejection that is worth a retry. */
async function tryPromotion({ change }: Promotion, member: Member, before: Configuration): Promise<string | undefined> {
  try {
    await change({ transition: 'auto', steps: [{ type: 'addVoter', member }] });
    return undefined;
  } catch (error) {
    // Another change or a transfer ends on its own, but only the caller leaves an explicit joint configuration.
    const isExplicit = before.outgoing.length > 0 && !before.autoLeave;
    if (isExplicit || !isRaftError(error, 'RAFT_CHANGE_REFUSED')) throw error;
    return error.message;
  }
}
