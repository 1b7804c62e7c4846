/**
 * Removes the entries that content patches leave in `managedFields`, one for each API version. While such an entry is there, a plain
 * apply cannot remove its fields, so each omitted field takes another content patch.
 *
 * The status subresource ignores changes of `managedFields`, so the removal always patches the main resource. RBAC or a validator may
 * deny that. The entries then stay and count as ours, and this process does not try again for that object.
 */
import { BoundedMap } from '../bounded-map.ts';
import { isServerStatus, isStatusError } from '../client/status-error.ts';
import type { KubeObject, ManagedFieldsEntry } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import { type Attempt, manifestOf, optionsOf, type WriteClient } from './attempt.ts';
import { derivedManager, fitsVersion, patchEntries } from './field-set.ts';
import { mergedContent } from './merged-content.ts';
import type { ApplyRequest } from './object-writer.ts';
import { readIfPermitted } from './same-object.ts';

/** An evicted object costs one more denied request. */
const maxObjects = 100_000;

export class PatchEntries {
  readonly #staying = new BoundedMap<true>(maxObjects);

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
    this.#staying.set(idOf(request, applied), true);
    return applied;
  }

  /** `live` must be a response, because a cache lacks some entries of other managers. */
  async #remove<T extends KubeObject>(
    client: WriteClient,
    request: ApplyRequest<T>,
    live: T,
    entries: readonly ManagedFieldsEntry[],
  ): Promise<T> {
    const { uid, resourceVersion, generation, managedFields = [] } = live.metadata;
    const operations = [
      { op: 'test', path: '/metadata/uid', value: uid },
      { op: 'replace', path: '/metadata/resourceVersion', value: resourceVersion },
      { op: 'replace', path: '/metadata/managedFields', value: managedFields.filter((one) => !entries.includes(one)) },
    ] as const;
    const { subresource: _, ...ofMainResource } = optionsOf(request);
    const options = { ...ofMainResource, fieldManager: derivedManager(request.fieldManager, 'apply') };
    try {
      const { object } = await client.jsonPatch(request.kind, keyOf(live), operations, options);
      // A mutator may have restored them, or changed the spec. Either would lead to the next removal.
      const isRestored = patchEntries(object, request).length === patchEntries(live, request).length;
      if (isRestored || object.metadata.generation !== generation) this.#staying.set(idOf(request, live), true);
      return object;
    } catch (error) {
      if (!isStatusError(error)) throw error;
      const isTransient = [409, 429, 503].some((code) => isServerStatus(error, code));
      if (!isTransient) this.#staying.set(idOf(request, live), true);
      return live;
    }
  }
}

function idOf<T extends KubeObject>({ fieldManager, subresource }: ApplyRequest<T>, { metadata }: T): string {
  return [metadata.uid, subresource, fieldManager].join('|');
}
