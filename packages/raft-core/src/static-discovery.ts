/** `PeerDiscovery` for peers whose addresses never change. */
import { RaftError } from './errors.ts';
import { isNodeId, type NodeId } from './ids.ts';
import type { PeerDiscovery } from './ports/peer-discovery.ts';
import type { PeerAddress } from './ports/transport.ts';

/**
 * Resolves node ids from a fixed table, such as `{ 1: '10.0.0.1:8080', 2: '[fd00::2]:8080' }`.
 * @throws `RAFT_INVALID_OPTION` naming the malformed entry.
 */
export function staticDiscovery(peers: Readonly<Record<NodeId, string>>): PeerDiscovery {
  const addresses = new Map(Object.entries(peers).map(parsePeer));
  return { resolve: async (id) => addresses.get(id), refresh: () => {}, changes: async function* () {} };
}

function parsePeer([id, address]: readonly [string, string]): [NodeId, PeerAddress] {
  if (!isNodeId(Number(id))) {
    throw new RaftError('RAFT_INVALID_OPTION', `peers: "${id}" is not a node id; use an integer of at least 1`);
  }
  const match = /^(?:\[([0-9a-f:]+)\]|([^:\s]+)):(\d{1,5})$/i.exec(address);
  const port = Number(match?.[3]);
  if (!match || port < 1 || port > 65_535) {
    throw new RaftError('RAFT_INVALID_OPTION', `peers: "${address}" is not host:port, as in "127.0.0.1:8080"`);
  }
  return [Number(id), { host: match[1] ?? match[2] ?? '', port }];
}
