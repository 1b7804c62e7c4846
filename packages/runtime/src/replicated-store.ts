/** `ReplicatedStore`: JSON values below one prefix of `ctx.replicated`. It adds no log command, so earlier releases can follow. */
import { RuntimeError } from './errors.ts';
import { jsonMisfit } from './json-misfit.ts';
import type { ReplicatedState } from './replicated-state.ts';

/** A `cas` carries the name, the key and two values, and all must fit into one log entry. */
const maxValueBytes = 500 * 1024;
const maxKeyBytes = 4 * 1024;

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true });

/**
 * A named map from strings to JSON values, which Raft replicates among the operator's replicas. Every call is linearizable, and is
 * aborted with `ctx.signal`. Create a store in each reconcile: it holds no data itself.
 *
 * A write that rejects may still have been applied, but never after a later call for its key has resolved. A key has at most 4 KiB,
 * and a value at most 500 KiB of JSON. `T` is not checked when a value is read.
 *
 * Calls throw `OPTION_INVALID` for an invalid key or value, and `REPLICATION_UNAVAILABLE` off the leader or without Raft.
 *
 * @example
 * const owners = new ReplicatedStore<string>(ctx, 'ports');
 * const owner = await owners.update('20000', (current) => current ?? ctx.name);
 */
export class ReplicatedStore<T> {
  readonly #replicated: ReplicatedState;
  readonly #options: { readonly signal: AbortSignal };
  readonly #name: string;

  /** The keys are stored in `ctx.replicated` as `<name>/<key>`, so `name` must not contain a slash. */
  constructor(ctx: { readonly replicated: ReplicatedState; readonly signal: AbortSignal }, name: string) {
    const problem =
      keyProblem(name) ?? (name.includes('/') ? `${JSON.stringify(name)} contains a slash; remove it` : undefined);
    if (problem !== undefined) throw new RuntimeError('OPTION_INVALID', `ReplicatedStore: the name ${problem}`);
    this.#replicated = ctx.replicated;
    this.#options = { signal: ctx.signal };
    this.#name = name;
  }

  /** Returns a copy of the value, or `undefined` if the key is absent. */
  async get(key: string): Promise<T | undefined> {
    return this.#decodeIfPresent(key, await this.#replicated.get(this.#storedKey(key), this.#options));
  }

  /** Stores `value`, which must be plain JSON: a `Date`, a `Set` or `NaN` is an error. */
  async set(key: string, value: T): Promise<void> {
    await this.#replicated.put(this.#storedKey(key), this.#encode(key, value), this.#options);
  }

  /**
   * Atomically replaces the value with the result of `change`, and returns the value that the key has then. If `change` returns
   * `undefined`, the value stays. `change` must be synchronous and free of side effects, because it runs again after a concurrent write.
   *
   * A reconcile that is retried calls `update` again, so a change such as `count + 1` can apply twice.
   */
  update(key: string, change: (value: T | undefined) => T): Promise<T>;
  update(key: string, change: (value: T | undefined) => T | undefined): Promise<T | undefined>;
  async update(key: string, change: (value: T | undefined) => T | undefined): Promise<T | undefined> {
    const storedKey = this.#storedKey(key);
    for (;;) {
      const before = await this.#replicated.get(storedKey, this.#options);
      const value = change(this.#decodeIfPresent(key, before));
      if (value === undefined) return this.#decodeIfPresent(key, before); // `change` may have edited its copy
      const after = this.#encode(key, value);
      if (before !== undefined && Buffer.compare(before, after) === 0) return value;
      if (await this.#replicated.cas(storedKey, before, after, this.#options)) return value;
    }
  }

  /** Removes the key, if it is present. */
  async delete(key: string): Promise<void> {
    const storedKey = this.#storedKey(key);
    for (;;) {
      const before = await this.#replicated.get(storedKey, this.#options);
      if (before === undefined) return;
      if (await this.#replicated.cas(storedKey, before, undefined, this.#options)) return;
    }
  }

  /**
   * Returns the entries whose keys begin with `prefix`, as of one instant and ordered by key.
   * @throws `OPTION_INVALID` for over 10,000 entries or 16 MiB.
   */
  async list(prefix = ''): Promise<Map<string, T>> {
    const storedPrefix = this.#storedKey(prefix);
    if (this.#replicated.list === undefined)
      throw new RuntimeError(
        'REPLICATION_UNAVAILABLE',
        `${this.#label}: ctx.replicated has no list(); add it to your fake`,
      );
    const entries = new Map<string, T>();
    for (const [storedKey, bytes] of await this.#replicated.list(storedPrefix, this.#options)) {
      const key = storedKey.slice(`${this.#name}/`.length);
      entries.set(key, this.#decode(key, bytes));
    }
    return entries;
  }

  get #label(): string {
    return `ReplicatedStore ${JSON.stringify(this.#name)}`;
  }

  #storedKey(key: string): string {
    const problem = keyProblem(key);
    if (problem !== undefined) throw new RuntimeError('OPTION_INVALID', `${this.#label}: the key ${problem}`);
    return `${this.#name}/${key}`;
  }

  #encode(key: string, value: T): Uint8Array {
    const misfit = jsonMisfit(value);
    if (misfit !== undefined) throw this.#invalid(key, `${misfit}, which JSON cannot represent; ${remedyFor(value)}`);
    const bytes = encoder.encode(JSON.stringify(value));
    if (bytes.byteLength > maxValueBytes)
      throw this.#invalid(
        key,
        `the value has ${bytes.byteLength} B of JSON, and the limit is 500 KiB; split it across keys`,
      );
    return bytes;
  }

  #decodeIfPresent(key: string, bytes: Uint8Array | undefined): T | undefined {
    return bytes === undefined ? undefined : this.#decode(key, bytes);
  }

  #decode(key: string, bytes: Uint8Array): T {
    try {
      return JSON.parse(decoder.decode(bytes)) as T;
    } catch {
      // The parser's error is dropped, because it quotes the value.
      throw this.#invalid(
        key,
        'the stored value is not JSON; read it with ctx.replicated.get, or replace it with set()',
      );
    }
  }

  #invalid(key: string, problem: string): RuntimeError {
    return new RuntimeError('OPTION_INVALID', `${this.#label}, key ${JSON.stringify(key)}: ${problem}`);
  }
}

/** Keys are stored as UTF-8, which would replace a lone surrogate. */
function keyProblem(key: unknown): string | undefined {
  if (typeof key !== 'string') return `must be a string, not ${typeof key}`;
  const sizeBytes = Buffer.byteLength(key);
  if (sizeBytes > maxKeyBytes) return `has ${sizeBytes} B, and the limit is 4 KiB; use a hash of it`;
  if (!key.isWellFormed()) return `${JSON.stringify(key)} has a lone surrogate; do not cut a string inside a character`;
  return undefined;
}

function remedyFor(value: unknown): string {
  if (value === undefined) return 'to remove the key, call delete()';
  if (value instanceof Promise) return 'await it first, and pass no async function to update()';
  return 'use plain objects, arrays, strings, finite numbers, booleans and null';
}
