/**
 * Reads the stored entries that a leader sends to lagging peers. The core requests them for one message at a time, and each read of the
 * store takes a turn of the event loop, in which a busy leader appends more than that. So the store is read in larger blocks.
 */
import { memberOf } from '../configuration.ts';
import type { EntryRequest } from '../core/effect.ts';
import type { RaftCore } from '../core/raft-core.ts';
import type { Entry } from '../entry.ts';
import type { LogIndex, NodeId } from '../ids.ts';
import type { LogStore, WaitOptions } from '../ports/log-store.ts';

interface ReadAheadParts {
  readonly store: Pick<LogStore, 'read'>;
  readonly core: RaftCore;
  readonly wait: WaitOptions;
}

const blockBytes = 4 * 1024 * 1024;
const blockEntries = 4_096;
const messageEntries = 1_024;

export class ReadAhead {
  readonly #parts: ReadAheadParts;
  /** The last block of each member. A leader replaces none of its entries, so a block is valid while this node leads. */
  #blocks = new Map<NodeId, readonly Entry[]>();

  constructor(parts: ReadAheadParts) {
    this.#parts = parts;
  }

  /** @throws `STORAGE_OUT_OF_RANGE` if the log lacks `from`; `STORAGE_CORRUPT`. */
  async read({ peer, from, maxBytes }: EntryRequest): Promise<readonly Entry[]> {
    const blocks = this.#blocks; // a read that outlasts the leadership must not fill the next one's map
    const cached = blocks.get(peer) ?? [];
    const start = from - (cached[0]?.index ?? 0);
    if (start >= 0 && start + 2 <= cached.length) return oneMessage(cached.slice(start), maxBytes);
    const block = await this.#readBlock(from);
    blocks.set(peer, block);
    this.#dropFormerMembers();
    return oneMessage(block, maxBytes);
  }

  leadershipLost(): void {
    this.#blocks = new Map();
  }

  /** A store may return a single entry, and the core needs two if there are. */
  async #readBlock(from: LogIndex): Promise<readonly Entry[]> {
    const { store, core, wait } = this.#parts;
    const first = await store.read({ from, to: from, maxBytes: blockBytes }, wait);
    const to = Math.min(core.status().durableIndex, from + blockEntries);
    const rest = to > from ? await store.read({ from: from + 1, to, maxBytes: blockBytes }, wait) : [];
    return [...first, ...rest];
  }

  #dropFormerMembers(): void {
    for (const peer of this.#blocks.keys()) {
      if (memberOf(this.#parts.core.configuration, peer) === undefined) this.#blocks.delete(peer);
    }
  }
}

/** The first entry, which may serve only as the previous entry, and one message of entries after it. */
function oneMessage(block: readonly Entry[], maxBytes: number): readonly Entry[] {
  const entries = block.slice(0, 1);
  let sizeBytes = 0;
  for (const entry of block.slice(1, 1 + messageEntries)) {
    sizeBytes += entry.data.byteLength;
    if (entries.length >= 2 && sizeBytes > maxBytes) break;
    entries.push(entry);
  }
  return entries;
}
