/**
 * The replicated map behind `ctx.replicated`: string → bytes. Deterministic, held in memory, restorable from a
 * snapshot.
 *
 * Its size is bounded: a command that would exceed `maxBytes` changes nothing and returns `full`.
 */
import type { Command, StateMachine, WaitOptions } from '@k8sop/raft-core';
import { decodeCommand, isLaterCommand, type KvCommand, type KvResult, kvResult } from '../protocol/kv-command.ts';
import { type KvListing, maxListedBytes, maxListedEntries } from '../protocol/kv-listing.ts';
import { defaultMaxBytes, type MapSize } from '../protocol/map-size.ts';
import { imageOf, laterVersion, readImage } from '../protocol/kv-image.ts';
import { emptySortedMap } from './sorted-map.ts';

export class KvStateMachine implements StateMachine {
  readonly concurrentSnapshots = true;
  readonly #maxBytes: number;
  #map = emptySortedMap();
  #sizeBytes = 0;

  constructor(maxBytes: number = defaultMaxBytes) {
    this.#maxBytes = maxBytes;
  }

  get size(): MapSize {
    return { bytes: this.#sizeBytes, keys: this.#map.size };
  }

  /** The value as of the last applied command. The caller has made sure that this is recent enough. */
  get(key: string): Uint8Array | undefined {
    return this.#map.get(asString(key));
  }

  /** The entries whose keys begin with `prefix`, as of the last applied command. */
  list(prefix: string): KvListing {
    const entries: [string, Uint8Array][] = [];
    let sizeBytes = 0;
    for (const [key, value] of this.#map.entries(asString(prefix))) {
      if (!key.startsWith(prefix)) break;
      entries.push([key, value]);
      sizeBytes += costOf(Buffer.byteLength(key), value);
      if (entries.length > maxListedEntries || sizeBytes > maxListedBytes) return 'tooLarge';
    }
    return entries;
  }

  /** @throws `STORAGE_FORMAT_NEWER` for an operation of a later version: a replica that skipped it would differ from the others. */
  async apply(commands: readonly Command[]): Promise<readonly Uint8Array[]> {
    return commands.map(({ index, data }) => {
      if (isLaterCommand(data)) throw laterVersion(`operation ${data[0]} in entry ${index}`);
      return Uint8Array.of(this.#applyOne(decodeCommand(data)));
    });
  }

  snapshot(_options: WaitOptions): AsyncIterable<Uint8Array> {
    return imageOf(this.#map.clone().entries()); // values are never changed in place
  }

  /** Drops the former state first, so that memory never holds two maps. Only a leader reads, and a rejection stops the node. */
  async restore(image: AsyncIterable<Uint8Array>, { signal }: WaitOptions): Promise<void> {
    this.#map = emptySortedMap();
    this.#sizeBytes = 0;
    await readImage(image, signal, (key, value) => {
      this.#map.set(key, value);
      this.#sizeBytes += costOf(Buffer.byteLength(key), value);
    });
  }

  #applyOne(command: KvCommand | undefined): KvResult {
    if (command === undefined) return kvResult.malformed;
    const { key, value } = command;
    const present = this.#map.get(key);
    if (command.op === 'cas' && !equalBytes(present, command.expected)) return kvResult.refused;
    const keyBytes = Buffer.byteLength(key);
    const sizeBytes = this.#sizeBytes - costOf(keyBytes, present) + costOf(keyBytes, value);
    if (value !== undefined && sizeBytes > this.#maxBytes) return kvResult.full;
    if (value === undefined) this.#map.delete(key);
    else this.#map.set(key, withoutSlack(value));
    this.#sizeBytes = sizeBytes;
    return kvResult.applied;
  }
}

/** An untyped caller can pass `undefined` or a number, which the tree's comparison finds equal to other keys. Commands hold only strings. */
function asString(key: unknown): string {
  return String(key);
}

/** The log's bytes may belong to a larger frame, which the map must not retain. Otherwise the log and the map share them. */
function withoutSlack(value: Uint8Array): Uint8Array {
  return value.buffer.byteLength <= value.byteLength * 1.01 ? value : Uint8Array.from(value);
}

function costOf(keyBytes: number, value: Uint8Array | undefined): number {
  return value === undefined ? 0 : keyBytes + value.byteLength;
}

function equalBytes(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return Buffer.compare(a, b) === 0;
}
