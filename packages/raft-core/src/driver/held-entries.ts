/**
 * The entries that a leader keeps for the peers to which it sends a snapshot. Without them, a transfer that outlasts the next
 * compaction is followed by another transfer, forever. A hold ends when the peer reaches the entries in memory, or when the
 * entries outweigh a new snapshot.
 */
import type { PeerStatus, RaftStatus } from '../core/status.ts';
import { entriesSizeBytes, type Entry } from '../entry.ts';
import type { LogIndex, NodeId } from '../ids.ts';

/** About what a store adds to each entry, so that empty entries count too. */
const entryOverheadBytes = 64;

export class HeldEntries {
  readonly #status: () => RaftStatus;
  readonly #peers = new Set<NodeId>();
  #appliedBytes = 0;
  /** The value of `#appliedBytes` at each snapshot whose last entry is still stored, by ascending index. */
  readonly #bytesAtSnapshot = new Map<LogIndex, number>();

  constructor(status: () => RaftStatus) {
    this.#status = status;
  }

  holdFor(peer: NodeId): void {
    this.#peers.add(peer);
  }

  applied(entries: readonly Entry[]): void {
    this.#appliedBytes += entriesSizeBytes(entries) + entryOverheadBytes * entries.length;
    if (this.#peers.size > 0) this.#releaseCaughtUp();
  }

  snapshotBegan(index: LogIndex): void {
    this.#bytesAtSnapshot.set(index, this.#appliedBytes);
  }

  compacted(firstIndex: LogIndex): void {
    for (const index of this.#bytesAtSnapshot.keys()) {
      if (index < firstIndex) this.#bytesAtSnapshot.delete(index);
    }
  }

  /** Ends each hold that keeps more than `maxBytes` of extra entries, or whose entries are compacted already. */
  releaseBeyond(maxBytes: number): void {
    const { peers, storeFirst } = this.#status();
    for (const peer of peers) {
      const needed = firstNeededBy(peer);
      if (needed < storeFirst || this.#extraBytes(needed) > maxBytes) this.#peers.delete(peer.id);
    }
  }

  releaseAll(): void {
    this.#peers.clear();
  }

  /** The first entry that is held; infinite if none is. */
  get firstIndex(): LogIndex {
    const holders = this.#status().peers.filter(({ id }) => this.#peers.has(id));
    return Math.min(...holders.map(firstNeededBy));
  }

  #releaseCaughtUp(): void {
    const { peers, firstIndex } = this.#status();
    for (const id of this.#peers) {
      const peer = peers.find((member) => member.id === id);
      if (peer === undefined || peer.match + 1 >= firstIndex) this.#peers.delete(id);
    }
  }

  /** The bytes applied since the first snapshot that covers the entry `needed`. */
  #extraBytes(needed: LogIndex): number {
    for (const [index, bytes] of this.#bytesAtSnapshot) {
      if (index >= needed) return this.#appliedBytes - bytes;
    }
    return 0;
  }
}

function firstNeededBy({ state, snapshotIndex, match, next }: PeerStatus): LogIndex {
  if (state === 'snapshot') return snapshotIndex + 1;
  return state === 'probe' ? next : match + 1;
}
