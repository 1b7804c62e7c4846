/** The snapshot of the replicated map, as a stream: for each key in order, `length u32, key, length u32, value`. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { maxEntryBytes, RaftError } from '@k8sop/raft-core';

/** With small chunks, the log would outgrow the snapshot that is being written. With many keys, a chunk would delay heartbeats. */
const maxChunk = { bytes: 2 * 1024 * 1024, keys: 8_192 };
/** No key is so long that its length begins with this byte, which marks the snapshot of a later version. */
const laterMark = 0xff;

/** The bytes arrived whole, and this version of the map did not write them. */
export class UnreadableMap extends RaftError {}

/**
 * The entries must be ordered by key, so that equal states have equal snapshots. A chunk is valid until the next one is requested: they
 * share one buffer, because the garbage of new ones would raise the peak memory by tens of MiB.
 */
export async function* imageOf(
  entries: Iterable<readonly [string, Uint8Array]>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const buffer = new Uint8Array(maxChunk.bytes + 2 * (4 + maxEntryBytes));
  const view = new DataView(buffer.buffer);
  let keyCount = 0;
  let sizeBytes = 0;
  for (const [key, value] of entries) {
    for (const part of [Buffer.from(key), value]) {
      view.setUint32(sizeBytes, part.byteLength);
      buffer.set(part, sizeBytes + 4);
      sizeBytes += 4 + part.byteLength;
    }
    keyCount += 1;
    if (sizeBytes >= maxChunk.bytes || keyCount >= maxChunk.keys) {
      yield buffer.subarray(0, sizeBytes);
      await nextTurn(); // memory storage accepts a chunk without I/O, so the whole snapshot would take one turn
      keyCount = 0;
      sizeBytes = 0;
    }
  }
  if (sizeBytes > 0) yield buffer.subarray(0, sizeBytes);
}

/**
 * Calls `found` for each entry, with a value that the callee may keep. It holds one chunk at a time.
 * @throws `RAFT_INVALID_INPUT`, `STORAGE_FORMAT_NEWER`, the signal's reason.
 */
export async function readImage(
  image: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
  found: (key: string, value: Uint8Array) => void,
): Promise<void> {
  const parts = new PartAssembler();
  let key: string | undefined;
  let hasBegun = false;
  for await (const chunk of image) {
    signal.throwIfAborted();
    if (!hasBegun && chunk[0] === laterMark) throw laterVersion('the image');
    hasBegun ||= chunk.byteLength > 0;
    for (const part of parts.completedBy(chunk)) {
      if (key !== undefined) found(key, part);
      key = key === undefined ? Buffer.from(part).toString() : undefined;
    }
  }
  if (key !== undefined || !parts.isBetweenParts) throw malformedImage();
}

export function laterVersion(what: string): RaftError {
  const problem = `replicated map: ${what} was written by a later version: run that version on this node, too`;
  return new UnreadableMap('STORAGE_FORMAT_NEWER', problem);
}

/** Assembles length-prefixed parts from chunks of any size, and copies each byte once. */
class PartAssembler {
  readonly #length = Buffer.alloc(4);
  /** The length or the part that the next bytes belong to. */
  #target: Uint8Array = this.#length;
  #filledBytes = 0;

  get isBetweenParts(): boolean {
    return this.#target === this.#length && this.#filledBytes === 0;
  }

  *completedBy(chunk: Uint8Array): Generator<Uint8Array, void, undefined> {
    for (let at = 0; ; ) {
      const target = this.#target;
      const bytes = chunk.subarray(at, at + target.byteLength - this.#filledBytes);
      target.set(bytes, this.#filledBytes);
      at += bytes.byteLength;
      this.#filledBytes += bytes.byteLength;
      if (this.#filledBytes < target.byteLength) return;
      this.#filledBytes = 0;
      this.#target = target === this.#length ? this.#emptyPart() : this.#length;
      if (target !== this.#length) yield target;
    }
  }

  /** Each key and each value arrived in one entry of the log. */
  #emptyPart(): Uint8Array {
    const sizeBytes = this.#length.readUInt32BE();
    if (sizeBytes > maxEntryBytes) throw malformedImage();
    return new Uint8Array(sizeBytes);
  }
}

function malformedImage(): RaftError {
  return new UnreadableMap('RAFT_INVALID_INPUT', 'the snapshot of the replicated map is malformed');
}
