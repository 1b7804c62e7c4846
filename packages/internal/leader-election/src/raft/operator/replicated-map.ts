/** `ctx.replicated` on Raft: linearizable, acknowledged once a quorum has it on disk. */
import { isRaftError } from '@k8sop/raft-core';
import { assertBytes } from '@k8sop/raft-core/internal';
import { type ReplicatedState, RuntimeError } from '@k8sop/runtime';
import { redactedMessageOf, unlessAborted } from '@k8sop/runtime/internal';
import { encodeCommand, type KvCommand, kvResult } from '../protocol/kv-command.ts';
import { maxListedBytes, maxListedEntries } from '../protocol/kv-listing.ts';
import type { MapApi } from '../protocol/map-api.ts';
import { PendingWrites } from './pending-writes.ts';

/** Key and value together: 1 MiB less what the log adds. */
const maxEntryBytes = 1024 * 1024 - 1024;

export class ReplicatedMap implements ReplicatedState {
  readonly #thread: () => MapApi;
  readonly #pending = new PendingWrites();

  /** `read` and `list` must return copies, as a message between threads does. */
  constructor(thread: () => MapApi) {
    this.#thread = thread;
  }

  async get(key: string, { signal }: { readonly signal: AbortSignal }): Promise<Uint8Array | undefined> {
    await this.#waitFor(() => this.#pending.ofKey(String(key)), signal); // JavaScript may pass a number
    const value = await this.#waitFor(() => this.#thread().read(key), signal);
    return value && moveToOwnBuffer(value);
  }

  async list(prefix: string, { signal }: { readonly signal: AbortSignal }): Promise<ReadonlyMap<string, Uint8Array>> {
    await this.#waitFor(() => this.#pending.ofPrefix(prefix), signal);
    const listing = await this.#waitFor(() => this.#thread().list(prefix), signal);
    if (listing === 'tooLarge') {
      const limit = `${maxListedEntries} entries or ${maxListedBytes / 2 ** 20} MiB`;
      throw new RuntimeError(
        'STATE_CONFLICT',
        `replicated prefix ${JSON.stringify(prefix)}: the list exceeds ${limit}; list longer prefixes, one at a time`,
      );
    }
    return new Map(listing.map(([key, value]) => [key, moveToOwnBuffer(value)]));
  }

  async put(key: string, value: Uint8Array, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    assertValue(key, value);
    await this.#change({ op: 'put', key, value }, signal);
  }

  async cas(
    key: string,
    expected: Uint8Array | undefined,
    value: Uint8Array | undefined,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<boolean> {
    if (expected !== undefined) assertValue(key, expected);
    if (value !== undefined) assertValue(key, value);
    return (await this.#change({ op: 'cas', key, expected, value }, signal)) === kvResult.applied;
  }

  async #change(command: KvCommand, signal: AbortSignal): Promise<number> {
    const encoded = encodeCommand(command);
    if (encoded.byteLength > maxEntryBytes) {
      throw new RuntimeError(
        'OPTION_INVALID',
        `replicated key ${JSON.stringify(command.key)}: key and value have ${encoded.byteLength} B, at most ${maxEntryBytes} B fit`,
      );
    }
    const [result = kvResult.malformed] = await this.#waitFor(() => this.#propose(command.key, encoded), signal);
    if (result === kvResult.full) {
      throw new RuntimeError(
        'REPLICATION_FULL',
        `replicated key ${JSON.stringify(command.key)}: the replicated state is full; delete keys first`,
      );
    }
    return result;
  }

  #propose(key: string, command: Uint8Array): Promise<Uint8Array> {
    const proposal = this.#thread().propose(command);
    this.#pending.add(key, proposal);
    return proposal;
  }

  async #waitFor<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted(); // before anything is proposed
    try {
      return await unlessAborted(work(), signal);
    } catch (error) {
      if (isRaftError(error))
        throw new RuntimeError('REPLICATION_UNAVAILABLE', `${error.code}: ${error.message}`, { cause: error });
      throw error;
    }
  }
}

/** For a replica without a data directory. It rejects a write synchronously, so that no read waits for it. */
export function withoutWrites(thread: MapApi): MapApi {
  return {
    read: (key) => thread.read(key),
    list: (prefix) => thread.list(prefix),
    propose: () => {
      throw new RuntimeError(
        'REPLICATION_UNAVAILABLE',
        'ctx.replicated needs a volume, because a restart would lose the write: deploy the output of k8sop manifests, or set K8SOP_RAFT_DATA_DIR to a directory on a volume of each pod',
      );
    },
  };
}

/**
 * A large value arrives as a view into a copy of its log entry, and callers expect `.buffer` to hold only the value.
 * The transfer frees that copy immediately. After a `slice`, it would remain as garbage, and double the memory of a list.
 */
function moveToOwnBuffer(value: Uint8Array): Uint8Array {
  const { buffer, byteOffset, byteLength } = value as Uint8Array<ArrayBuffer>;
  if (byteLength === buffer.byteLength) return value;
  new Uint8Array(buffer).copyWithin(0, byteOffset);
  return new Uint8Array(buffer.transferToFixedLength(byteLength));
}

function assertValue(key: string, value: unknown): void {
  try {
    assertBytes('a value', value);
  } catch (error) {
    throw new RuntimeError('OPTION_INVALID', `replicated key ${JSON.stringify(key)}: ${redactedMessageOf(error)}`, {
      cause: error,
    });
  }
}
