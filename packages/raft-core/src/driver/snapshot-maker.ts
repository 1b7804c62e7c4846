/** When a snapshot of the local state is due, and how its image gets into storage. One at a time. */
import type { Entry } from '../entry.ts';
import { entriesSizeBytes } from '../entry.ts';
import { isRaftError, type RaftError } from '../errors.ts';
import type { LogIndex, Term } from '../ids.ts';
import type { LogStore, WaitOptions } from '../ports/log-store.ts';
import type { SnapshotMeta, SnapshotRef } from '../snapshot.ts';
import { assertBytes } from './bytes.ts';
import type { DriverLimits } from './driver-options.ts';

export class SnapshotMaker {
  readonly #limits: DriverLimits;
  #entryCount = 0;
  #sizeBytes = 0;
  #lastTerm: Term = 0;
  #lastIndex: LogIndex = 0;
  #running = false;

  constructor(limits: DriverLimits) {
    this.#limits = limits;
  }

  /** Entries were applied. */
  note(entries: readonly Entry[]): void {
    const last = entries.at(-1);
    if (last === undefined) return;
    this.#entryCount += entries.length;
    this.#sizeBytes += entriesSizeBytes(entries);
    this.#lastTerm = last.term;
    this.#lastIndex = last.index;
  }

  /** Another node's snapshot replaced the counted entries. */
  installed(snapshot: SnapshotRef): void {
    this.#entryCount = 0;
    this.#sizeBytes = 0;
    this.#lastTerm = snapshot.term;
    this.#lastIndex = snapshot.index;
  }

  /** Meta of a snapshot that is due now, or null. The caller captures the image before anything else is applied. */
  begin(now: Omit<SnapshotMeta, 'term'>, isRequested: boolean): SnapshotMeta | null {
    const due = this.#entryCount >= this.#limits.snapshotEntries || this.#sizeBytes >= this.#limits.snapshotBytes;
    if (!(due || isRequested) || this.#running || now.index !== this.#lastIndex) return null;
    this.#running = true;
    this.#entryCount = 0;
    this.#sizeBytes = 0;
    return { ...now, term: this.#lastTerm };
  }

  /** Writes an image. Returns the error if the disk is full or the image is not bytes; the next snapshot comes when it is due. */
  async write(
    meta: SnapshotMeta,
    image: AsyncIterable<Uint8Array>,
    store: LogStore,
    wait: WaitOptions,
  ): Promise<SnapshotRef | RaftError> {
    try {
      const sink = await store.createSnapshot(meta, wait);
      try {
        for await (const chunk of image) {
          assertBytes("a chunk of the state machine's snapshot", chunk); // a Readable of strings has the right type
          await sink.write(chunk, wait);
        }
        return await sink.finish(wait);
      } finally {
        await sink[Symbol.asyncDispose]();
      }
    } catch (error) {
      if (isRaftError(error, 'STORAGE_FULL') || isRaftError(error, 'RAFT_INVALID_INPUT')) return error;
      throw error;
    } finally {
      this.#running = false;
    }
  }
}
