/**
 * Which peers are connected now, as far as this node's streams show. A hint for a node that stops: an unreachable peer
 * cannot take over now. It proves nothing, so no vote and no lease depends on it.
 */
import type { Clock, NodeId, Transport } from '@k8sop/raft-core';
import { withHandler } from './with-handler.ts';

export class PeerReachability {
  readonly #clock: Clock;
  readonly #unreachableSinceMs = new Map<NodeId, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The peers that have neither reconnected nor sent a message since one of their streams broke, and when it did. The map stays up to date. */
  get unreachableSinceMs(): ReadonlyMap<NodeId, number> {
    return this.#unreachableSinceMs;
  }

  /** The same transport, whose peers are watched. */
  watch(transport: Transport): Transport {
    return withHandler(transport, (handler) => ({
      peerConnected: (hello) => {
        this.#unreachableSinceMs.delete(hello.id);
        handler.peerConnected(hello);
      },
      // A transport also reports a peer whose outbox has overflowed, and that peer does not reconnect.
      receive: (message, sender) => {
        this.#unreachableSinceMs.delete(sender.id);
        handler.receive(message, sender);
      },
      peerUnreachable: (id, reason) => {
        if (!this.#unreachableSinceMs.has(id)) this.#unreachableSinceMs.set(id, this.#clock.nowMs());
        handler.peerUnreachable(id, reason);
      },
    }));
  }
}
