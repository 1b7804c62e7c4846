/** The second half of an apply: one that could not be skipped. It sends the requests, and records the result for the next decision. */
import { isServerStatus } from '../client/status-error.ts';
import { isRuntimeError } from '../errors.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { keyOf, keyTextOf } from '../object/object-key.ts';
import { type Configuration, type LastApply, undoerOf } from './applied-configurations.ts';
import { asRead } from './attempt.ts';
import { explainDroppedZeros } from './dropped-zeros.ts';
import { keepReplicas } from './kept-replicas.ts';
import type { ApplyRequest, ApplyResult, ResolvedConflicts } from './object-writer.ts';
import type { PatchEntries } from './patch-entries.ts';
import { ApplyAttempts, type Changed, type Sent } from './send-apply.ts';
import { returnsStoredObject, TrackedClient } from './tracked-client.ts';
import type { SeenObject } from './write-caches.ts';
import type { WritePorts } from './write-ports.ts';

export interface OpenApplyPorts extends WritePorts {
  readonly patchEntries: PatchEntries;
}

/** A request, with its configuration as it was when it was made. */
export interface Apply<T extends KubeObject> {
  readonly request: ApplyRequest<T>;
  readonly configuration: Configuration;
}

export class OpenApply<T extends KubeObject> implements Disposable {
  readonly type = 'open';
  /** The object as a cache or a read showed it when the apply began. */
  readonly seen: SeenObject<T>;
  readonly #ports: OpenApplyPorts;
  readonly #apply: Apply<T>;
  readonly #client: TrackedClient;
  readonly #releases: readonly (() => void)[];
  /** The object before the first attempt. */
  #before: SeenObject<T> | undefined;
  /** The record of this process's previous apply. */
  #last: LastApply | undefined;
  #attempts: ApplyAttempts<T> | undefined;

  constructor(ports: OpenApplyPorts, apply: Apply<T>, seen: SeenObject<T>, releases: readonly (() => void)[]) {
    this.seen = seen;
    this.#ports = ports;
    this.#apply = apply;
    this.#client = new TrackedClient(ports, apply.request);
    this.#releases = releases;
  }

  /** The conflicts so far. They are also known after a failure. */
  get resolved(): readonly ResolvedConflicts[] {
    return this.#attempts?.resolved ?? [];
  }

  /**
   * Sends the apply, or returns `changed` with a newer state of the object than the caller has seen. The next call continues from there.
   * @throws RuntimeError `APPLY_CONFLICT` with `details: FieldConflict[]`.
   */
  async send(): Promise<ApplyResult<T> | Changed<T>> {
    if (this.#before === undefined) {
      const live = this.seen.live && (await this.#prepare(this.seen.live));
      this.#before = { ...this.seen, live };
      if (live !== this.seen.live) return { type: 'changed', seen: asRead(live) };
    }
    const before = this.#before;
    this.#attempts ??= this.#beginAttempts(before);
    const step = await this.#attempts.send().catch((error: unknown) => {
      throw this.#explained(error, before);
    });
    return step.type === 'changed' ? step : this.#finish(step, before.live);
  }

  /** `send` has thrown `error`, or the caller's check has. */
  noteFailure(error: unknown): void {
    noteFailure(this.#ports, this.#apply.request, error);
  }

  [Symbol.dispose](): void {
    for (const release of this.#releases) release();
  }

  /** Sends the rare requests that have to precede an apply. Returns the object after them. */
  async #prepare(seen: T): Promise<T> {
    const { request } = this.#apply;
    const scaled = (await keepReplicas(this.#client, request, seen)) ?? seen;
    return this.#ports.patchEntries.removeUnfitting(this.#client, request, scaled);
  }

  #beginAttempts(before: SeenObject<T>): ApplyAttempts<T> {
    const { configurations } = this.#ports;
    const { request, configuration } = this.#apply;
    this.#last = configurations.last(configuration.subject);
    if (returnsStoredObject(request)) configurations.doubt(configuration.subject);
    return new ApplyAttempts(this.#client, request, before);
  }

  #explained(error: unknown, { live, metadataOnly }: SeenObject<T>): unknown {
    const { request, configuration } = this.#apply;
    if (live === undefined || metadataOnly || this.#ports.configurations.hasChanged(configuration, live)) return error;
    return explainDroppedZeros(error, request, live);
  }

  async #finish({ result, attempt }: Sent<T>, before: T | undefined): Promise<ApplyResult<T>> {
    const { configurations, metrics, patchEntries } = this.#ports;
    const { request, configuration } = this.#apply;
    const object = await patchEntries.removeAll(this.#client, request, attempt, result.object);

    const isChanged = before?.metadata.resourceVersion !== result.object.metadata.resourceVersion;
    const outcome = result.created ? 'created' : isChanged ? 'updated' : 'noop';
    if (returnsStoredObject(request)) configurations.note(configuration, request, object, this.#shared(object));
    metrics.countApply(request, outcome);

    const undoneBy = isChanged ? this.#undoer(before) : undefined;
    if (undoneBy !== undefined)
      request.onUndone?.({ kind: request.kind.kind, object: keyTextOf(request.desired), manager: undoneBy });
    const isRecreated = result.created && this.#endsOwnDeletion();
    return { type: 'applied', object, outcome, undoneBy, isRecreated, resolved: this.resolved };
  }

  /** The manager that had reverted this same manifest, if any. */
  #undoer(before: T | undefined): string | undefined {
    const { request, configuration } = this.#apply;
    const undoer = this.#last?.digest === configuration.digest ? undoerOf(this.#last, request, before) : undefined;
    return undoer === undefined ? undefined : (this.resolved.at(-1)?.conflicts[0]?.manager ?? undoer);
  }

  /** After a creation: forgets the object's deletion, and returns whether the same reconciled object had made it, of the same manifest. */
  #endsOwnDeletion(): boolean {
    const { deletedApplies } = this.#ports;
    const { request, configuration } = this.#apply;
    const deleted = deletedApplies.get(configuration.subject);
    if (deleted === undefined || request.dryRun === true) return false;
    deletedApplies.delete(configuration.subject);
    return deleted.runOf === request.runOf && deleted.digest === configuration.digest;
  }

  /** The cached form of `response`, if there is one. It shares the memory of its `managedFields` with other objects. */
  #shared(response: T): T {
    const cached = this.#ports.caches.get(this.#apply.request.kind, keyOf(response));
    return cached !== undefined && cached.metadata.resourceVersion === response.metadata.resourceVersion
      ? cached
      : response;
  }
}

/** Counts a failed apply, and hides an object that it has found to be deleted. */
export function noteFailure<T extends KubeObject>(
  { caches, metrics }: WritePorts,
  request: ApplyRequest<T>,
  error: unknown,
): void {
  const { kind, desired, signal } = request;
  // The signal aborts with the same code when the object only begins to terminate.
  const isMissing = isRuntimeError(error, 'OBJECT_DELETED') && error !== signal.reason;
  if (isMissing) caches.hide(kind, keyOf(desired), desired.metadata.uid);
  const isConflict = isServerStatus(error, 409) || isRuntimeError(error, 'APPLY_CONFLICT');
  metrics.countApply(request, isConflict ? 'conflict' : 'error');
  metrics.countIfFenced(request, error);
}
