/** The second half of an apply: one that could not be skipped. It sends the requests, and records the result for the next decision. */
import { isServerStatus } from '../client/status-error.ts';
import { isRuntimeError } from '../errors.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import { type Configuration, type LastApply, undoerOf } from './applied-configurations.ts';
import { asRead, type Attempt } from './attempt.ts';
import { explainDroppedZeros } from './dropped-zeros.ts';
import { assertNotHeadless, dropsClusterIP } from './headless-service.ts';
import { keepReplicas } from './kept-replicas.ts';
import type { ApplyRequest, ApplyResult, ResolvedConflicts } from './object-writer.ts';
import type { PatchEntries } from './patch-entries.ts';
import { type RecordingClient, returnsStoredObject } from './recording-client.ts';
import { ApplyAttempts, type Retry, type Sent } from './send-apply.ts';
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

/** The object has changed since the caller saw it, and the apply is not stored yet. */
interface Changed<T extends KubeObject> {
  readonly type: 'changed';
  readonly seen: SeenObject<T>;
}

/** Checks the existing object, which is undefined if there is none. It returns nothing if the apply may be sent. */
export type Check<T, Stop> = (present: T | undefined) => Promise<Stop | undefined>;

/** Where the next `send` continues. */
type Stage<T extends KubeObject> =
  | { readonly type: 'unprepared' }
  | { readonly type: 'prepared'; readonly before: SeenObject<T> }
  | (Sending<T> & { readonly type: 'retrying'; readonly attempt: Attempt<T> });

interface Sending<T extends KubeObject> {
  /** The object before the first attempt. */
  readonly before: SeenObject<T>;
  /** The record of this process's previous apply. */
  readonly last: LastApply | undefined;
}

export class OpenApply<T extends KubeObject> implements Disposable {
  readonly type = 'open';
  /** The object as a cache or a read showed it when the apply began. */
  readonly #seen: SeenObject<T>;
  readonly #ports: OpenApplyPorts;
  readonly #apply: Apply<T>;
  readonly #client: RecordingClient;
  readonly #attempts: ApplyAttempts<T>;
  readonly #releases: readonly (() => void)[];
  #stage: Stage<T> = { type: 'unprepared' };

  constructor(ports: OpenApplyPorts, apply: Apply<T>, seen: SeenObject<T>, releases: readonly (() => void)[]) {
    this.#seen = seen;
    this.#ports = ports;
    this.#apply = apply;
    this.#client = ports.client.for(apply.request);
    this.#attempts = new ApplyAttempts(this.#client, apply.request);
    this.#releases = releases;
  }

  /** The conflicts so far. They are also known after a failure. */
  get resolved(): readonly ResolvedConflicts[] {
    return this.#attempts.resolved;
  }

  /**
   * Sends the apply until it is stored, or `check` stops it. With `isChecked`, `check` gets each state of the object before an apply that is
   * based on it.
   * @throws RuntimeError `APPLY_CONFLICT` with `details: FieldConflict[]`.
   */
  async complete<Stop = never>(check?: Check<T, Stop>): Promise<ApplyResult<T> | Stop> {
    const { request } = this.#apply;
    try {
      for (let seen = this.#seen; ; ) {
        const stop = request.isChecked === true && seen.isCovered ? await check?.(seen.live) : undefined;
        if (stop !== undefined) return stop;
        if (dropsClusterIP(request, seen.live)) await assertNotHeadless(this.#client, request, seen);
        const step = await this.send();
        if (step.type === 'applied') return step;
        seen = step.seen;
      }
    } catch (error) {
      noteFailure(this.#ports, request, error);
      throw error;
    }
  }

  /** One round of `complete`: sends the apply, or returns `changed` with a newer state of the object. The next call continues from there. */
  async send(): Promise<ApplyResult<T> | Changed<T>> {
    const stage = this.#stage;
    switch (stage.type) {
      case 'unprepared': {
        const live = this.#seen.live && (await this.#prepare(this.#seen.live));
        this.#stage = { type: 'prepared', before: { ...this.#seen, live } };
        return live === this.#seen.live ? this.send() : { type: 'changed', seen: asRead(live) };
      }
      case 'prepared':
        return this.#conclude(this.#beginSending(stage.before), this.#attempts.sendFirst(stage.before));
      case 'retrying':
        return this.#conclude(stage, this.#attempts.send(stage.attempt));
    }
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

  #beginSending(before: SeenObject<T>): Sending<T> {
    const { configurations } = this.#ports;
    const { request, configuration } = this.#apply;
    const last = configurations.last(configuration.subject);
    if (returnsStoredObject(request)) configurations.doubt(configuration.subject);
    return { before, last };
  }

  async #conclude(sending: Sending<T>, attempts: Promise<Sent<T> | Retry<T>>): Promise<ApplyResult<T> | Changed<T>> {
    const step = await attempts.catch((error: unknown) => {
      throw this.#explained(error, sending.before);
    });
    if (step.type === 'sent') return this.#finish(step, sending);
    this.#stage = { ...sending, type: 'retrying', attempt: step.attempt };
    return { type: 'changed', seen: step.attempt };
  }

  #explained(error: unknown, { live, metadataOnly }: SeenObject<T>): unknown {
    const { request, configuration } = this.#apply;
    if (live === undefined || metadataOnly || this.#ports.configurations.hasChanged(configuration, live)) return error;
    return explainDroppedZeros(error, request, live);
  }

  async #finish({ result, attempt }: Sent<T>, { before: { live: before }, last }: Sending<T>): Promise<ApplyResult<T>> {
    const { configurations, metrics, patchEntries } = this.#ports;
    const { request, configuration } = this.#apply;
    const object = await patchEntries.removeAll(this.#client, request, attempt, result.object);

    const isChanged = before?.metadata.resourceVersion !== result.object.metadata.resourceVersion;
    const outcome = result.created ? 'created' : isChanged ? 'updated' : 'noop';
    if (returnsStoredObject(request)) configurations.note(configuration, request, object, this.#shared(object));
    metrics.countApply(request, outcome);

    const undoneBy = isChanged ? this.#undoer(last, before) : undefined;
    const isRecreated = result.created && this.#endsOwnDeletion();
    return { type: 'applied', object, outcome, undoneBy, isRecreated, resolved: this.resolved };
  }

  /** The manager that had reverted this same manifest, if any. */
  #undoer(last: LastApply | undefined, before: T | undefined): string | undefined {
    const { request, configuration } = this.#apply;
    const undoer = last?.digest === configuration.digest ? undoerOf(last, request, before) : undefined;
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
