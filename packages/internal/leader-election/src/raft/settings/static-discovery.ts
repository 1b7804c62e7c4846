/** Fixed peers by ordinal, for development and tests. */
import { staticDiscovery as byNodeId, nodeIdOf, type PeerDiscovery, RaftError } from '@k8sop/raft-core';

/** @throws `RAFT_INVALID_OPTION` naming the entry. */
export function staticDiscovery(peers: Readonly<Record<number, string>>): PeerDiscovery {
  return byNodeId(Object.fromEntries(Object.entries(peers).map(([ordinal, address]) => [idOf(ordinal), address])));
}

function idOf(ordinal: string): number {
  if (/^\d+$/.test(ordinal)) return nodeIdOf(Number(ordinal));
  throw new RaftError('RAFT_INVALID_OPTION', `peers: "${ordinal}" is not an ordinal, as in 0: "127.0.0.1:8080"`);
}
