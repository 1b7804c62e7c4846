/** A node in this thread, behind the interface that `RaftThread` gives an operator's node. */
import type { DepartureOptions } from '../main-thread/departure.ts';
import type { ParticipatingNode } from '../protocol/participating-node.ts';
import { listedIds, type RaftSettings } from '../protocol/raft-settings.ts';
import type { RaftNode } from '../raft-thread/raft-node.ts';

/** @param signal cancels the requests to peers. */
export function localNode(
  node: RaftNode,
  settings: RaftSettings,
  signal: AbortSignal,
): ParticipatingNode & DepartureOptions['node'] {
  return {
    start: async (bootstrap) => {
      await node.start(bootstrap);
      // A restored node campaigns only after it has found no other cluster among its peers.
      if (node.storage.isRestored) await node.enter({ contacts: listedIds(settings) ?? [], signal });
    },
    restart: (bootstrap) => node.restart(bootstrap),
    discard: () => node.discard(),
    memberState: async () => node.memberState(),
    identify: (id, limitMs) => node.identify(id, limitMs, signal),
    ask: (contact, cluster) => node.ask(contact, signal, cluster),
    transfer: (request) => node.transferLeadership(request),
    leaveBeforeStop: (limitMs) => node.leaveBeforeStop(limitMs, signal),
  };
}
