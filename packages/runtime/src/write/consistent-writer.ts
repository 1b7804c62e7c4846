/**
 * `ObjectWriter` over a client and the informers: skips writes that match the cache, makes own writes visible in every
 * cache of the kind, and reports to `OwnWrites` which versions are our own.
 */
import { isDeepStrictEqual } from 'node:util';
import type { DeleteOptions, DeleteResult, JsonPatchOperation, KubeClient } from '../client/kube-client.ts';
import { isServerStatus } from '../client/status-error.ts';
import { applyChannel, deleteChannel } from '../client/trace-channels.ts';
import { BoundedMap } from '../bounded-map.ts';
import { isRuntimeError } from '../errors.ts';
import { type Counter, type Metrics, noMetrics } from '../metrics.ts';
import { delaysDeletion } from '../object/delays-deletion.ts';
import { type JsonObject, type KubeObject } from '../object/kube-object.ts';
import { formatKey, keyOf, keyTextOf, objectId, type ObjectKey } from '../object/object-key.ts';
import { type ResourceKind, resourceName } from '../object/resource-kind.ts';
import { isComparableVersion, isNewerVersion } from '../object/resource-version.ts';
import { isObject, learnForms, matchesDesired } from './desired-match.ts';
import { applyEntry, contentManagers } from './field-set.ts';
import { isExposed } from '../cache/exposed-objects.ts';
import type { Informer } from '../cache/informer.ts';
import type { InformerRegistry } from '../cache/informer-registry.ts';
import { isCachedPath } from '../cache/projection.ts';
import { keepReplicas } from './kept-replicas.ts';
import { meetsPreconditions, patchedFields } from './merge-patch.ts';
import type {
  ApplyOutcome,
  ApplyRequest,
  ApplyResult,
  FieldConflict,
  MergePatchOptions,
  ObjectWriter,
  WriteOptions,
} from './object-writer.ts';
import { changedOnlyWithin, isOwnApply } from './own-change.ts';
import type { OwnWrites, WriteProof } from './own-writes.ts';
import { type Current, PatchedValues } from './patched-values.ts';
import { hasLostContainer, mayMiss, type SeenObject } from './merged-content.ts';
import { readLive } from './repairs/outdated-read.ts';
import { sendApply } from './send-apply.ts';
import { type Configuration, configurationOf, AppliedConfigurations, subjectOf } from './applied-configurations.ts';
import { StoredForms } from './stored-forms.ts';
import { KeyedMutex } from './keyed-mutex.ts';
import { appliesCounter, fencedWritesCounter } from './write-metrics.ts';

export interface ConsistentWriterOptions {
  readonly client: KubeClient;
  readonly informers: InformerRegistry;
  readonly ownWrites: OwnWrites;
  readonly metrics?: Metrics;
}

const notOwn: WriteProof = { own: false };

/** An apply with its configuration as it was when it was requested. */
type CapturedRequest<T extends KubeObject> = ApplyRequest<T> & { readonly configuration: Configuration };

/** What is known about the object before a write. */
interface Known<T extends KubeObject> extends SeenObject<T> {
  readonly informer: Informer<T> | undefined;
  /** Whether `live` is up to date, as far as a watch can tell. */
  readonly isCurrent: boolean;
}

export class ConsistentWriter implements ObjectWriter {
  readonly #client: KubeClient;
  readonly #informers: InformerRegistry;
  readonly #ownWrites: OwnWrites;
  readonly #applies: Counter;
  readonly #fenced: Counter;
  readonly #configurations = new AppliedConfigurations((kind, key) => this.#mayExist(kind, key));
  readonly #forms = new StoredForms();
  readonly #locks = new KeyedMutex();
  readonly #patched = new PatchedValues();
  /** Objects that a delete has found or left absent. Many reconciles delete what they do not need, such as an optional Ingress. */
  readonly #absent = new BoundedMap<true>(10_000);

  constructor(options: ConsistentWriterOptions) {
    this.#client = options.client;
    this.#informers = options.informers;
    this.#ownWrites = options.ownWrites;
    this.#applies = (options.metrics ?? noMetrics).counter(appliesCounter);
    this.#fenced = (options.metrics ?? noMetrics).counter(fencedWritesCounter);
  }

  apply<T extends KubeObject>(request: ApplyRequest<T>): Promise<ApplyResult<T>> {
    const { kind, controller, desired, subresource } = request;
    const { namespace, name = '' } = desired.metadata;
    const context = { controller, kind: kind.kind, resource: resourceName(kind), subresource, namespace, name };
    return applyChannel.tracePromise(() => this.#apply(request), context);
  }

  async #apply<T extends KubeObject>(original: ApplyRequest<T>): Promise<ApplyResult<T>> {
    const { kind, controller } = original;
    const configuration = configurationOf(original);
    const cached = this.#cached(original);
    if (!lacksOthersData(cached, original) && this.#isNoOp({ ...original, configuration }, cached))
      return this.#skipped(original, cached);
    const desired = original.isFresh === true ? original.desired : (JSON.parse(configuration.text) as T);
    const request = { ...original, desired, configuration };
    try {
      if (request.admit === undefined) return await this.#applyNow(request, cached);
      // Reads the cache again once it holds the lock: an earlier write may have created the object for another owner.
      return await this.#locks.take(objectId(desired), () => this.#applyNow(request, cached, this.#cached(request)));
    } catch (error) {
      // The signal aborts with the same code when the object only begins to terminate.
      const isMissing = isRuntimeError(error, 'OBJECT_DELETED') && error !== request.signal.reason;
      if (isMissing) this.#hide(kind, keyOf(desired), desired.metadata.uid);
      const isConflict = isServerStatus(error, 409) || isRuntimeError(error, 'APPLY_CONFLICT');
      this.#count(controller, kind, isConflict ? 'conflict' : 'error');
      throw this.#countFenced(error, controller);
    }
  }

  /** `seen`: what was known when the apply was requested. `cached`: what is known now. */
  async #applyNow<T extends KubeObject>(
    request: CapturedRequest<T>,
    seen: Known<T>,
    cached: Known<T> = seen,
  ): Promise<ApplyResult<T>> {
    const read = this.#isEnough(cached, request) ? undefined : await readLive(this.#client, request);
    const known =
      read === undefined ? cached : { ...cached, ...read, metadataOnly: false, isCovered: true, isCurrent: true };
    if ((known.live !== seen.live || lacksOthersData(seen, request)) && this.#isNoOp(request, known))
      return this.#skipped(request, known);
    if (known.isCovered) await request.admit?.(known.live);
    return this.#send(request, known);
  }

  /**
   * Whether the cache is enough to decide about the write. After a restart it is not where it holds only the metadata
   * of an object that we have applied, or where an author may have changed the cached object. Then it is read first: an
   * apply that changes nothing would cost more, because webhooks see it and the new leadership is recorded in the
   * object.
   */
  #isEnough<T extends KubeObject>(known: Known<T>, request: CapturedRequest<T>): boolean {
    const { isCovered, live, metadataOnly } = known;
    if (live === undefined || !(metadataOnly || isExposed(live))) return isCovered || request.admit === undefined;
    const isKnown = this.#configurations.has(request.configuration) && !lacksOthersData(known, request);
    return request.dryRun === true || isKnown || applyEntry(live, request) === undefined;
  }

  /** Whether a cache holds the object, or none of its kind could. */
  #mayExist(kind: ResourceKind, key: ObjectKey): boolean {
    const caches = this.#informers.all(kind);
    return caches.length === 0 || caches.some((informer) => informer.get(key) !== undefined);
  }

  #cached<T extends KubeObject>({ kind, desired }: ApplyRequest<T>): Known<T> {
    return this.#cachedAt(kind, keyOf(desired));
  }

  #cachedAt<T extends KubeObject>(kind: ResourceKind<T>, key: ObjectKey): Known<T> {
    const informer = this.#informers.locate(kind, key);
    const live = informer?.get(key);
    const isOutdated =
      live !== undefined && this.#informers.all(kind).some((other) => other !== informer && other.contradicts?.(live));
    return {
      informer,
      live,
      metadataOnly: informer?.metadataOnly === true,
      isCovered: informer?.hasSynced === true,
      // A cache that is no longer allowed to watch misses later changes, and another one may have triggered this
      // reconcile.
      isCurrent: isWatched(informer, key.namespace) && !isOutdated,
    };
  }

  /** Whether a watch of all objects there, and every other cache of the kind, shows none. */
  #isAbsent<T extends KubeObject>(kind: ResourceKind<T>, key: ObjectKey): boolean {
    const isSeen = this.#informers.all(kind).some((informer) => informer.get(key) !== undefined);
    return !isSeen && isWatched(this.#informers.locate(kind, key), key.namespace);
  }

  /** Where only metadata is cached, the object has the applied content, which is known to be unchanged. */
  #skipped<T extends KubeObject>(
    { controller, kind, desired }: ApplyRequest<T>,
    { live, metadataOnly }: SeenObject<T> & { readonly live: T },
  ): ApplyResult<T> {
    this.#count(controller, kind, 'skipped');
    return { object: metadataOnly ? { ...desired, metadata: live.metadata } : live, outcome: 'skipped' };
  }

  jsonPatch<T extends KubeObject>(
    kind: ResourceKind<T>,
    key: ObjectKey,
    operations: readonly JsonPatchOperation[],
    options: WriteOptions,
  ): Promise<T> {
    const send = () => this.#client.jsonPatch(kind, key, operations, options);
    return this.#patch(kind, key, options, send, (before, after) => isOwnPatch(before, after, operations));
  }

  async mergePatch<T extends KubeObject>(
    kind: ResourceKind<T>,
    key: ObjectKey,
    patch: object,
    options: MergePatchOptions<T>,
  ): Promise<T> {
    const fields = patchedFields(patch as JsonObject);
    const current = this.#current(kind, key, options);
    const isSkipped =
      current !== undefined &&
      meetsPreconditions(current.object, patch) &&
      this.#patched.isNoOp(fields, current, options);
    if (isSkipped) return current.object;
    const written = fields.filter(({ value }) => !isObject(value)).map(({ path }) => path);
    const send = () => this.#client.mergePatch(kind, key, patch, options);
    const object = await this.#patch(kind, key, options, send, (before, after) =>
      changedOnlyWithin(before, after, written),
    );
    // An object that the handler may have edited is good enough to notice a fight.
    const before =
      options.read === undefined ? current : { object: current?.object ?? options.read, shows: isCachedPath };
    if (isStoredObject(options)) reportUndone(kind, key, options, this.#patched.note(fields, before, object, options));
    return object;
  }

  /** The state that a watch shows, unless the handler has read a newer one. */
  #current<T extends KubeObject>(
    kind: ResourceKind<T>,
    key: ObjectKey,
    { read }: MergePatchOptions<T>,
  ): Current<T> | undefined {
    const { live, isCurrent, metadataOnly } = this.#cachedAt(kind, key);
    const isBefore = (a: T | undefined, b: T | undefined): boolean =>
      isNewerVersion(b?.metadata.resourceVersion, a?.metadata.resourceVersion);
    const cached = isCurrent && !isBefore(live, read) ? live : undefined;
    if (cached === undefined) return undefined;
    if (!metadataOnly) return { object: cached, shows: (path) => !isExposed(cached) && isCachedPath(path) };
    return read === undefined || isBefore(read, cached) ? undefined : { object: read, shows: () => false };
  }

  async #patch<T extends KubeObject>(
    kind: ResourceKind<T>,
    key: ObjectKey,
    options: WriteOptions,
    send: () => Promise<{ readonly object: T }>,
    isOwn: (before: T, after: T) => boolean,
  ): Promise<T> {
    const before = this.#informers.locate(kind, key)?.get(key);
    const write = this.#ownWrites.begin(options, kind as ResourceKind, key);
    let proof = notOwn;
    try {
      const { object } = await send();
      if (isStoredObject(options)) {
        this.#show(kind, object);
        proof = proofOf(object, before, () => before !== undefined && isOwn(before, object));
      }
      return object;
    } catch (error) {
      throw this.#countFenced(error, options.controller);
    } finally {
      write.settle(proof);
    }
  }

  delete<T extends KubeObject>(
    kind: ResourceKind<T>,
    key: ObjectKey,
    options: WriteOptions & DeleteOptions,
  ): Promise<DeleteResult<T>> {
    const { namespace, name } = key;
    const context = { controller: options.controller, kind: kind.kind, resource: resourceName(kind), namespace, name };
    return deleteChannel.tracePromise(() => this.#delete(kind, key, options), context);
  }

  async #delete<T extends KubeObject>(
    kind: ResourceKind<T>,
    key: ObjectKey,
    options: WriteOptions & DeleteOptions,
  ): Promise<DeleteResult<T>> {
    const isPlain = options.dryRun !== true && options.uid === undefined; // a delete with a UID precondition is always sent
    const name = subjectOf(kind as ResourceKind, key, {});
    if (isPlain && this.#absent.get(name) === true && this.#isAbsent(kind, key)) return { outcome: 'absent' };
    this.#configurations.forget(subjectOf(kind as ResourceKind, key, options));
    const propagationPolicy = options.propagationPolicy ?? 'Background';
    const known = this.#informers.locate(kind, key)?.get(key)?.metadata.uid;
    const result = await this.#client.delete(kind, key, { ...options, propagationPolicy }).catch((error: unknown) => {
      throw this.#countFenced(error, options.controller);
    });
    const { outcome, object, uid = options.uid ?? (result.outcome === 'absent' ? known : undefined) } = result;
    if (options.dryRun === true) return result;
    if (outcome !== 'terminating') this.#absent.set(name, true);
    if (outcome === 'terminating' && object !== undefined) {
      this.#show(kind, object);
    } else {
      this.#hide(kind, key, uid);
    }
    return result;
  }

  /** The object with this UID is gone: no cache shows it any more, even before its watch reports that. */
  #hide<T extends KubeObject>(kind: ResourceKind<T>, key: ObjectKey, uid: string | undefined): void {
    if (uid === undefined) return;
    for (const informer of this.#informers.all(kind)) informer.observeDelete(key, uid);
  }

  async #send<T extends KubeObject>(
    request: CapturedRequest<T>,
    { informer, live: seen, metadataOnly, isCovered }: Known<T>,
  ): Promise<ApplyResult<T>> {
    const { kind, controller, desired, configuration } = request;
    const live = (await keepReplicas(this.#client, request, seen)) ?? seen;
    if (live !== seen) await request.admit?.(live);
    const write = this.#ownWrites.begin(request, kind as ResourceKind, keyOf(desired));
    let proof = notOwn;
    const undoer = this.#configurations.isUndone(configuration, live)
      ? this.#configurations.undoer(configuration, request, live)
      : undefined;
    let reported: readonly FieldConflict[] = [];
    const onConflicts: ApplyRequest<T>['onConflicts'] = (conflicts, action) => {
      // The second attempt, after a change in between, hits them again.
      if (!isDeepStrictEqual(conflicts, reported)) request.onConflicts?.(conflicts, action);
      reported = conflicts;
    };
    if (isStoredObject(request)) this.#configurations.forget(configuration.subject);
    try {
      const sent = { ...request, onConflicts };
      const { result, guarded } = await sendApply(this.#client, sent, { live, metadataOnly, isCovered });
      const { object } = result;
      const conflicting = reported[0]?.manager;
      const moved = live === undefined || live.metadata.resourceVersion !== object.metadata.resourceVersion;
      if (isStoredObject(request)) {
        this.#show(kind, object);
        proof = result.created
          ? ownVersion(object)
          : proofOf(
              object,
              live,
              () =>
                (guarded && metadataOnly) ||
                (live !== undefined && isOwnApply({ ...request, before: live, after: object })),
            );
        const shown = informer?.get(keyOf(object));
        const isShown = shown !== undefined && shown.metadata.resourceVersion === object.metadata.resourceVersion;
        // A cached object shares its record of owned fields with others.
        this.#configurations.note(configuration, request, isShown ? shown : object);
      }
      const outcome = result.created ? 'created' : moved ? 'updated' : 'noop';
      if (outcome === 'noop' && conflicting === undefined) learnForms(desired, object, request, this.#forms);
      this.#count(controller, kind, outcome);
      const undoneBy = undoer !== undefined && moved ? (conflicting ?? undoer) : undefined;
      reportUndone(kind, keyOf(desired), request, undoneBy);
      return { object, outcome, undoneBy };
    } finally {
      write.settle(proof);
    }
  }

  /** Own writes become readable in every cache of the kind, before their window closes. */
  #show<T extends KubeObject>(kind: ResourceKind<T>, object: T): void {
    const { uid } = object.metadata;
    for (const informer of this.#informers.all(kind)) {
      if (uid !== undefined && isGone(object)) {
        informer.observeDelete(keyOf(object), uid);
      } else {
        informer.observeWrite(object);
      }
    }
  }

  /** Whether applying the request would be a no-op. */
  #isNoOp<T extends KubeObject>(
    request: CapturedRequest<T>,
    known: Known<T>,
  ): known is Known<T> & { readonly live: T } {
    const { live, isCurrent, metadataOnly } = known;
    const { desired, configuration } = request;
    if (live === undefined || !isCurrent || request.dryRun === true) return false;
    // No entry in `managedFields` shows that an empty keyed list was dropped.
    if (!metadataOnly && configuration.text.includes(':[]') && hasLostContainer(request, live)) return false;
    if (this.#configurations.isApplied(configuration, request, live)) return true;
    const matches =
      !metadataOnly &&
      !isExposed(live) &&
      matchesDesired(desired, live, request, this.#forms) &&
      !mayMiss(request, known);
    if (matches) this.#configurations.note(configuration, request, live);
    return matches;
  }

  /** Counts the writes that fencing blocked. */
  #countFenced(error: unknown, controller: string): unknown {
    if (isRuntimeError(error, 'LEADERSHIP_LOST')) {
      this.#fenced.inc({ controller });
    }
    return error;
  }

  #count(
    controller: string,
    kind: ResourceKind<never> | { readonly kind: string },
    result: ApplyOutcome | 'conflict' | 'error',
  ): void {
    this.#applies.inc({ controller, kind: kind.kind, result });
  }
}

/** Whether the result of a skipped apply would lack what other managers have set, such as the token in a Secret. */
function lacksOthersData<T extends KubeObject>(
  { live, metadataOnly }: SeenObject<T>,
  request: ApplyRequest<T>,
): boolean {
  return metadataOnly && live !== undefined && contentManagers(live, request).length > 0;
}

/** Every kind of write reports a fight here. `manager`: the other writer, if there is one. */
function reportUndone(
  { kind }: Pick<ResourceKind, 'kind'>,
  key: ObjectKey,
  { onUndone }: WriteOptions,
  manager: string | undefined,
): void {
  if (manager !== undefined) onUndone?.({ kind, object: formatKey(key), manager });
}

function isWatched<T extends KubeObject>(informer: Informer<T> | undefined, namespace: string | undefined): boolean {
  return (informer?.stateIn?.(namespace) ?? informer?.state)?.phase === 'synced';
}

/** Whether the response of a write is what the server now stores; `scale` responds with another kind. */
function isStoredObject({ dryRun, subresource }: WriteOptions): boolean {
  return dryRun !== true && subresource !== 'scale';
}

/** The write removed the last finalizer of a deleted object: its response is the object's last state. */
function isGone(object: KubeObject): boolean {
  return object.metadata.deletionTimestamp !== undefined && !delaysDeletion(object);
}

function ownVersion(object: KubeObject): WriteProof {
  const { resourceVersion } = object.metadata;
  return isComparableVersion(resourceVersion) ? { own: true, resourceVersion } : notOwn;
}

/** An unchanged version proves nothing: any writer may have made it. */
function proofOf<T extends KubeObject>(object: T, before: T | undefined, isOwn: () => boolean): WriteProof {
  const moved = before !== undefined && before.metadata.resourceVersion !== object.metadata.resourceVersion;
  return moved && isOwn() ? ownVersion(object) : notOwn;
}

function isOwnPatch<T extends KubeObject>(before: T, after: T, operations: readonly JsonPatchOperation[]): boolean {
  if (keyTextOf(before) !== keyTextOf(after)) {
    return false;
  }
  const version = before.metadata.resourceVersion;
  const guarded = operations.some(
    (operation) =>
      operation.op === 'test' && operation.path === '/metadata/resourceVersion' && operation.value === version,
  );
  const written = operations.filter((operation) => operation.op !== 'test').map(({ path }) => patchedField(path));
  return guarded || changedOnlyWithin(before, after, written);
}

/** Field names of a pointer; a list index or `-` stands for its list. */
function patchedField(pointer: string): string[] {
  const names = pointer.split('/').slice(1);
  const last = names.at(-1) ?? '';
  const field = last === '-' || /^\d+$/.test(last) ? names.slice(0, -1) : names;
  return field.map((name) => name.replaceAll('~1', '/').replaceAll('~0', '~'));
}
