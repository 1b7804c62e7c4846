/**
 * Removes the entries that content patches leave in `managedFields`, one for each API version. While such an entry is there, a plain
 * apply cannot remove its fields, so each omitted field takes another content patch.
 *
 * The status subresource ignores changes of `managedFields`, so the removal always patches the main resource. That is a full update, in
 * which defaults and mutators can change the spec. So a dry run comes first. The removal is optional, and never fails the write: an entry
 * that stays counts as ours.
 *
 * | The dry run, or the removal after it                       | The entries | This process tries again for the object |
 * |------------------------------------------------------------|-------------|-----------------------------------------|
 * | removes them, and changes nothing else                     | are gone    | after the next content patch            |
 * | gets 409, 429 or 503, or the reconcile or leadership ends  | stay        | in the next apply                       |
 * | changes anything else, or keeps them                       | stay        | never                                   |
 * | is denied, fails otherwise, or both take over 2 s together | stay        | never                                   |
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { BoundedMap } from '../bounded-map.ts';
import { isServerStatus } from '../client/status-error.ts';
import type { Clock } from '../clock.ts';
import { isRuntimeError } from '../errors.ts';
import { asJson, type JsonObject, type KubeObject, type ManagedFieldsEntry } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import { type Attempt, entriesPatch, manifestOf, optionsOf, type WriteClient } from './attempt.ts';
import { derivedManager, fitsVersion, patchEntries } from './field-set.ts';
import { mergedContent } from './merged-content.ts';
import type { ApplyRequest } from './object-writer.ts';
import { readIfPermitted } from './same-object.ts';

/** An evicted object costs one more denied request. */
const maxObjects = 100_000;
/** A webhook that does not respond would otherwise delay the write by its timeout, 10 s by default. */
const timeLimitMs = 2_000;

export class PatchEntries {
  readonly #clock: Clock;
  readonly #staying = new BoundedMap<true>(maxObjects);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether `live` has an entry whose removal is still to be tried. */
  isRemovalDue<T extends KubeObject>(request: ApplyRequest<T>, live: T | undefined): boolean {
    if (live === undefined || request.dryRun === true || patchEntries(live, request).length === 0) return false;
    return this.#staying.get(idOf(request, live)) === undefined;
  }

  /**
   * Before an apply: removes the entries of another API version whose fields this version lacks. They may have other names here, so
   * only the API server can remove them, and only while no such entry holds them.
   */
  async removeUnfitting<T extends KubeObject>(client: WriteClient, request: ApplyRequest<T>, seen: T): Promise<T> {
    const unfitting = (object: T) => patchEntries(object, request).filter((entry) => !fitsVersion(entry, object));
    if (!this.isRemovalDue(request, seen) || unfitting(seen).length === 0) return seen;
    const { kind, signal } = request;
    const live = await readIfPermitted(client, { kind, key: keyOf(seen), signal, isWatched: true });
    if (live === undefined || live.metadata.uid !== seen.metadata.uid || unfitting(live).length === 0) return seen;
    return this.#remove(client, request, live, unfitting(live));
  }

  /** After `attempt` has returned `applied`: removes all entries, unless one holds an omitted field that no content patch could remove. */
  async removeAll<T extends KubeObject>(
    client: WriteClient,
    request: ApplyRequest<T>,
    attempt: Attempt<T>,
    applied: T,
  ): Promise<T> {
    if (!this.isRemovalDue(request, applied)) return applied;
    // After a content patch, the omitted fields that are left are defaults.
    const { removed } = mergedContent({ ...request, desired: manifestOf(request, attempt) }, applied);
    if (attempt.isPatched === true || removed.length === 0)
      return this.#remove(client, request, applied, patchEntries(applied, request));
    return this.#keep(request, applied);
  }

  /** `live` must be a response, because a cache lacks some entries of other managers. */
  async #remove<T extends KubeObject>(
    client: WriteClient,
    request: ApplyRequest<T>,
    live: T,
    entries: readonly ManagedFieldsEntry[],
  ): Promise<T> {
    const managedFields = (live.metadata.managedFields ?? []).filter((one) => !entries.includes(one));
    const wanted = { ...live, metadata: { ...live.metadata, managedFields } };
    const deadline = new AbortController();
    const timer = this.#clock.setTimer(timeLimitMs, () => deadline.abort());
    const limited = { ...request, signal: AbortSignal.any([request.signal, deadline.signal]) };
    try {
      const preview = await writeEntries(client, { ...limited, dryRun: true }, wanted);
      if (!isAsWanted(preview, wanted)) return this.#keep(request, live);
      const object = await writeEntries(client, limited, wanted);
      // A mutator may act differently in a dry run.
      return isAsWanted(object, wanted) ? object : this.#keep(request, object);
    } catch (error) {
      return isTransient(error) || request.signal.aborted ? live : this.#keep(request, live);
    } finally {
      timer.cancel();
    }
  }

  /** Gives up the removal for `object`, and returns it. */
  #keep<T extends KubeObject>(request: ApplyRequest<T>, object: T): T {
    this.#staying.set(idOf(request, object), true);
    return object;
  }
}

/** Without retries, because the wait after a 429 would look like a timeout. */
async function writeEntries<T extends KubeObject>(
  client: WriteClient,
  request: ApplyRequest<T>,
  wanted: T,
): Promise<T> {
  const operations = entriesPatch(wanted.metadata);
  const { subresource: _, ...ofMainResource } = optionsOf(request);
  const options = { ...ofMainResource, fieldManager: derivedManager(request.fieldManager, 'apply'), retry: false };
  return (await client.jsonPatch(request.kind, keyOf(wanted), operations, options)).object;
}

function isAsWanted(object: KubeObject, wanted: KubeObject): boolean {
  return sameJson(comparable(object), comparable(wanted));
}

/** The server may reorder `managedFields`. */
function comparable(object: KubeObject): JsonObject {
  const { resourceVersion: _, managedFields = [], ...metadata } = object.metadata;
  return { ...asJson({ ...object, metadata }), entryCount: managedFields.length };
}

function isTransient(error: unknown): boolean {
  return [409, 429, 503].some((code) => isServerStatus(error, code)) || isRuntimeError(error, 'LEADERSHIP_LOST');
}

function idOf<T extends KubeObject>({ fieldManager, subresource }: ApplyRequest<T>, { metadata }: T): string {
  return [metadata.uid, subresource, fieldManager].join('|');
}
