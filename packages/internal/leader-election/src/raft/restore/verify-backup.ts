/**
 * Verifies that a backup is whole, and that it holds `ctx.replicated`: a node would fail on the state of another program only after
 * the restore. It keeps no value, so it fits into the memory of a pod that still holds the former map.
 */
import { crc32 } from 'node:zlib';
import { type Command, RaftError, type StateMachine, type WaitOptions } from '@k8sop/raft-core';
import { replayBackup } from '@k8sop/raft-core/internal';
import { decodeCommand } from '../protocol/kv-command.ts';
import { defaultMaxBytes, type MapSize } from '../protocol/map-size.ts';
import { readImage, UnreadableMap } from '../protocol/kv-image.ts';

export interface BackupSummary extends MapSize {
  readonly generation: number;
  readonly term: number;
  readonly lastIndex: number;
}

/** @throws `RAFT_INVALID_INPUT`, `STORAGE_FORMAT_NEWER`, `STORAGE_CORRUPT`, the signal's reason. */
export async function verifyBackup(backup: AsyncIterable<Uint8Array>, wait: WaitOptions): Promise<BackupSummary> {
  const census = new MapCensus();
  const { generation, term, lastIndex } = await replayBackup(backup, census, wait);
  return { generation, term, lastIndex, ...census.size };
}

/** Stands for a value. A collision of checksums could only falsify the size. */
interface Fingerprint {
  /** With the key. */
  readonly bytes: number;
  readonly checksum: number;
}

class MapCensus implements StateMachine {
  readonly #fingerprints = new Map<string, Fingerprint>();
  #bytes = 0;

  get size(): MapSize {
    return { bytes: this.#bytes, keys: this.#fingerprints.size };
  }

  async restore(image: AsyncIterable<Uint8Array>, { signal }: WaitOptions): Promise<void> {
    let isOversized = false;
    await readImage(image, signal, (key, value) => {
      isOversized ||= !this.#replace(key, fingerprintOf(key, value));
    }).catch((error: unknown) => {
      throw error instanceof UnreadableMap ? foreignBackup('its snapshot') : error;
    });
    if (!isOversized) return;
    const problem = `the backup holds more than the ${defaultMaxBytes} B that ctx.replicated permits, so no operator wrote it`;
    throw new RaftError('RAFT_INVALID_INPUT', problem);
  }

  async apply(commands: readonly Command[]): Promise<readonly Uint8Array[]> {
    for (const entry of commands) this.#applyOne(entry);
    return commands.map(() => new Uint8Array(0));
  }

  snapshot(): AsyncIterable<Uint8Array> {
    throw new RaftError('RAFT_INVALID_INPUT', 'a census has no values');
  }

  #applyOne({ index, data }: Command): void {
    const command = decodeCommand(data);
    if (command === undefined) throw foreignBackup(`its entry ${index}`);
    const { key, value } = command;
    if (command.op === 'cas' && !this.#holds(key, fingerprintOf(key, command.expected))) return;
    this.#replace(key, fingerprintOf(key, value));
  }

  #holds(key: string, expected: Fingerprint | undefined): boolean {
    const present = this.#fingerprints.get(key);
    return present?.bytes === expected?.bytes && present?.checksum === expected?.checksum;
  }

  /** False: the map would be full, and is unchanged. */
  #replace(key: string, next: Fingerprint | undefined): boolean {
    const bytes = this.#bytes - (this.#fingerprints.get(key)?.bytes ?? 0) + (next?.bytes ?? 0);
    if (bytes > defaultMaxBytes) return false;
    if (next === undefined) this.#fingerprints.delete(key);
    else this.#fingerprints.set(key, next);
    this.#bytes = bytes;
    return true;
  }
}

function fingerprintOf(key: string, value: Uint8Array | undefined): Fingerprint | undefined {
  return value && { bytes: Buffer.byteLength(key) + value.byteLength, checksum: crc32(value) };
}

function foreignBackup(part: string): RaftError {
  return new RaftError(
    'RAFT_INVALID_INPUT',
    `this is not a backup of ctx.replicated: ${part} is from another program, or from a later version of k8sop`,
  );
}
