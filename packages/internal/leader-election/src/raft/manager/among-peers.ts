/** How a manager without a membership ConfigMap becomes a member: it asks the nodes that `.peers(…)` lists. */
import { type NodeId, ordinalOf, RaftError } from '@k8sop/raft-core';
import { sleep } from '@k8sop/runtime';
import { systemClock } from '@k8sop/runtime/internal';
import { electionGraceMs, listedIds, type RaftSettings } from '../settings/raft-settings.ts';
import { ReportLimiter } from '../protocol/report-limiter.ts';
import type { RaftNode } from '../node/raft-node.ts';

export const lostMajorityAdvice: string =
  'After a lost majority, stop all nodes, save the newest survivor with backupDataDirectory, move all directories aside, ' +
  'call restoreDataDirectory for one node, and start all nodes. Nodes in memory only need to restart together, which discards their state';

/**
 * Starts the node, and resolves once it belongs to a cluster. With `.bootstrap('expect')`, all peers are initial members, and only the
 * lowest votes. So that node leads first, and the others only have to ask to join.
 * @throws `STORAGE_CORRUPT` if a single node has quarantined its state; `RAFT_WRONG_CLUSTER`, `RAFT_INVALID_OPTION`, `RAFT_STOPPED`, the signal's reason.
 */
export async function enterAmongPeers(
  node: RaftNode,
  settings: RaftSettings,
  { hasStateMachine, signal }: { readonly hasStateMachine: boolean; readonly signal: AbortSignal },
): Promise<void> {
  const contacts = listedIds(settings) ?? [];
  const quarantinedState = hasStateMachine ? node.storage.quarantinedState : undefined; // an election alone loses nothing
  if (quarantinedState !== undefined && node.storage.empty && contacts.length === 1) {
    throw new RaftError(
      'STORAGE_CORRUPT',
      `the only copy of the state is corrupt, and is in ${quarantinedState}. Restore a backup, or move that folder away to begin with an empty state`,
    );
  }
  // A node that has had a state only joins.
  const initialMembers = settings.bootstrap === 'expect' && quarantinedState === undefined ? contacts : [];
  const [initialVoter, ...initialLearners] = initialMembers;
  const { identity, lastIndex } = node.storage;
  const isRetry = node.status() !== undefined;
  if (!isRetry) {
    // A crash came before the first entry, so nothing is lost. `enter` would wait forever for the members of that cluster.
    if (settings.id === initialVoter && lastIndex === 0 && identity.clusterId !== '') await node.discard();
    await node.start(undefined);
  }
  const advice =
    quarantinedState &&
    `If the state of every node is corrupt, restore a backup. To begin with an empty state instead, move ${quarantinedState} and the other nodes' quarantined folders away, and restart all nodes`;
  await node.enter({ contacts, initialMembers, initialLearners, signal }, advice);
}

interface RejoinOptions {
  readonly heardWithinMs: number;
  readonly signal: AbortSignal;
  readonly problem: (message: string) => void;
}

/**
 * A node that was removed hears from no leader. It asks to join until it has heard one within `heardWithinMs`; for a member, the request
 * changes nothing. @throws the signal's reason, `RAFT_STOPPED`.
 */
export async function rejoinIfRemoved(
  node: RaftNode,
  settings: RaftSettings,
  { heardWithinMs, signal, problem }: RejoinOptions,
): Promise<void> {
  const others = listedIds(settings)?.filter((id) => id !== settings.id) ?? [];
  const limiter = new ReportLimiter(systemClock);
  const ask = async (contact: NodeId): Promise<void> => {
    const response = await node.ask(contact, signal);
    if (response?.type !== 'refused') return;
    const report = (): void =>
      problem(`raft: not admitted as a member by ordinal ${ordinalOf(contact)}: ${response.reason}`);
    limiter.ifLasting('rejected', () => limiter.oncePerMinute('rejected', report));
  };
  for (;;) {
    await sleep(systemClock, electionGraceMs(settings), { signal });
    const { leaderSeenMsAgo } = node.memberState();
    if (leaderSeenMsAgo >= 0 && leaderSeenMsAgo < heardWithinMs) return;
    await Promise.all(others.map(ask));
  }
}
