/** The open inbound streams of one kind. A peer with new certificates opens a new stream and then closes the old one, and is not lost. */
import type { NodeId } from '@k8sop/raft-core';

export class OpenStreams {
  /** The oldest first. */
  readonly #peers = new Map<object, NodeId>();

  add(stream: object, peer: NodeId): void {
    this.#peers.set(stream, peer);
  }

  /** @returns whether the same peer has a newer stream. */
  remove(stream: object): boolean {
    const peer = this.#peers.get(stream);
    const newest = [...this.#peers].findLast(([, id]) => id === peer)?.[0];
    return this.#peers.delete(stream) && newest !== stream;
  }
}
