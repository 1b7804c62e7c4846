/**
 * Which peers are connected now, as far as this node's streams show. A hint for a node that stops: an unreachable peer
 * cannot take over now, and one that is gone need not be waited for. It proves nothing, so no vote and no lease depends on it.
 */
import type { NodeId, Transport } from '@k8sop/raft-core';
import { monotonicClock } from '@k8sop/raft-core/node';
import { withHandler } from './with-handler.ts';

/** How long a peer in memory has to reconnect, as it does after a stall. */
const reconnectLimitMs = 1_000;

export class PeerReachability {
  readonly #hasDisks: boolean;
  readonly #unreachableSinceMs = new Map<NodeId, number>();

  constructor({ hasDisks }: { readonly hasDisks: boolean }) {
    this.#hasDisks = hasDisks;
  }

  /** The same transport, whose peers are watched. */
  watch(transport: Transport): Transport {
    return withHandler(transport, (handler) => ({
      peerConnected: (hello) => {
        this.#unreachableSinceMs.delete(hello.id);
        handler.peerConnected(hello);
      },
      peerUnreachable: (id, reason) => {
        if (!this.isUnreachable(id)) this.#unreachableSinceMs.set(id, monotonicClock.nowMs());
        handler.peerUnreachable(id, reason);
      },
    }));
  }

  /** One of the peer's streams broke, and it has not reconnected since. */
  isUnreachable(id: NodeId): boolean {
    return this.#unreachableSinceMs.has(id);
  }

  /** A process with a disk can come back as the same member, and one in memory cannot. */
  isGone(id: NodeId): boolean {
    const sinceMs = this.#unreachableSinceMs.get(id);
    return !this.#hasDisks && sinceMs !== undefined && monotonicClock.nowMs() - sinceMs > reconnectLimitMs;
  }
}
