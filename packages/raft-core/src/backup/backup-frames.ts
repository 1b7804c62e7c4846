/**
 * The framing of a backup: the line `k8sop-raft-backup`, then frames of `length u32, crc u32, content`, numbers big-endian. Each
 * checksum continues the one before it, so a frame that is missing, repeated or out of order is detected too.
 */
import { RaftError } from '../errors.ts';
import { crc32 } from '../memory/crc32.ts';

export const backupSignature: Uint8Array = asciiBytes('k8sop-raft-backup\n');

const prefixBytes = 8;
const maxContentBytes = 2 * 1024 * 1024;

export class FrameWriter {
  #checksum = 0;

  next(content: Uint8Array): Uint8Array {
    this.#checksum = crc32(content, this.#checksum);
    const frame = new Uint8Array(prefixBytes + content.byteLength);
    const view = new DataView(frame.buffer);
    view.setUint32(0, content.byteLength);
    view.setUint32(4, this.#checksum);
    frame.set(content, prefixBytes);
    return frame;
  }
}

/** Each method throws `RAFT_INVALID_INPUT` for bytes that no `FrameWriter` wrote. */
export class FrameReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #unread: Uint8Array = new Uint8Array(0);
  #offset = 0;
  #checksum = 0;

  constructor(chunks: AsyncIterator<Uint8Array>) {
    this.#chunks = chunks;
  }

  async readSignature(): Promise<void> {
    const found = await this.#read(backupSignature.byteLength);
    if (found.every((byte, at) => byte === backupSignature[at])) return;
    throw new RaftError('RAFT_INVALID_INPUT', 'this is not a Raft backup: it does not begin with "k8sop-raft-backup"');
  }

  /** The content of the next frame, in a buffer of its own. */
  async next(): Promise<Uint8Array> {
    const offset = this.#offset;
    const prefix = new DataView((await this.#read(prefixBytes)).buffer);
    const length = prefix.getUint32(0);
    if (length === 0 || length > maxContentBytes)
      throw corruptBackup(`the frame at ${offset} B has a length of ${length} B`);
    const content = await this.#read(length);
    this.#checksum = crc32(content, this.#checksum);
    if (this.#checksum !== prefix.getUint32(4)) throw corruptBackup(`the frame at ${offset} B has a bad checksum`);
    return content;
  }

  async readEnd(): Promise<void> {
    await this.#refill();
    if (this.#unread.byteLength > 0) throw corruptBackup(`other data follows its end at ${this.#offset} B`);
  }

  async #read(sizeBytes: number): Promise<Uint8Array> {
    const bytes = new Uint8Array(sizeBytes);
    for (let at = 0; at < sizeBytes; ) {
      await this.#refill();
      if (this.#unread.byteLength === 0) throw corruptBackup(`it is truncated at ${this.#offset} B`);
      const part = this.#unread.subarray(0, sizeBytes - at);
      bytes.set(part, at);
      at += part.byteLength;
      this.#offset += part.byteLength;
      this.#unread = this.#unread.subarray(part.byteLength);
    }
    return bytes;
  }

  /** Afterwards `#unread` is empty only at the end of the backup. */
  async #refill(): Promise<void> {
    while (this.#unread.byteLength === 0) {
      const chunk = await this.#chunks.next();
      if (chunk.done) return;
      this.#unread = chunk.value;
    }
  }
}

export function corruptBackup(problem: string): RaftError {
  return new RaftError('RAFT_INVALID_INPUT', `the backup is corrupt: ${problem}; use another copy or another backup`);
}

export function asciiBytes(ascii: string): Uint8Array {
  return Uint8Array.from(ascii, (character) => character.charCodeAt(0));
}
