/**
 * Which peers are connected now, as far as this node's streams show. A hint for a node that stops: an unreachable peer
 * cannot take over, and need not be waited for. It proves nothing, so no vote and no lease depends on it.
 */
import type { NodeId, Transport } from '@k8sop/raft-core';
import { withHandler } from './with-handler.ts';

export class PeerReachability {
  readonly #unreachable = new Set<NodeId>();

  /** The same transport, whose peers are watched. */
  watch(transport: Transport): Transport {
    return withHandler(transport, (handler) => ({
      peerConnected: (hello) => {
        this.#unreachable.delete(hello.id);
        handler.peerConnected(hello);
      },
      peerUnreachable: (id, reason) => {
        this.#unreachable.add(id);
        handler.peerUnreachable(id, reason);
      },
    }));
  }

  /** One of the peer's streams broke, and it has not reconnected since. */
  isUnreachable(id: NodeId): boolean {
    return this.#unreachable.has(id);
  }
}
