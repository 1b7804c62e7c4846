/**
 * What a reconcile does for its key: it calls the author's handler, finalizes an object that is being deleted, or removes our finalizer
 * from an object that is not selected any more.
 */

import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf, type ObjectKey, parseKey } from '../../object/object-key.ts';
import type { WriteOptions } from '../../write/object-writer.ts';
import type { Action } from './action.ts';
import { adoptFields } from '../children/adopted-fields.ts';
import { mayHoldUnseen } from '../controller-spec.ts';
import { finalizeObject, reportUnfinalizedChildren } from '../finalizers/finalization.ts';
import { ensureFinalizer, releaseFinalizers } from '../finalizers/finalizer.ts';
import { logBlockingFinalizers } from '../finalizers/blocking-finalizers.ts';
import { ownFinalizers, selectionMark } from '../finalizers/own-finalizers.ts';
import { type ContextEnvironment, callHandler, writeOptions } from '../context/reconcile-context.ts';
import type { ReconcileFacts } from '../context/reconcile-facts.ts';
import type { Sources } from '../sources/sources.ts';
import { type Pause, pauseReason } from './pause.ts';

export class Reconciler {
  readonly #environment: ContextEnvironment;
  readonly #sources: Sources;
  readonly #pause: Pause;

  constructor(environment: ContextEnvironment, sources: Sources, pause: Pause) {
    this.#environment = environment;
    this.#sources = sources;
    this.#pause = pause;
  }

  /** What the handler returned; `gone` when nothing is left to do until the object changes or appears again. */
  async reconcile(keyText: string, request: Omit<ReconcileFacts, 'object'>): Promise<Action | void | 'gone'> {
    request.leadership.assertHeld();
    const { spec } = this.#environment;
    const key = parseKey(keyText);
    if (spec.namespaceSelector !== undefined && !(await this.#sources.entersNamespace(key, request.active.signal)))
      return 'gone';
    const cached = this.#sources.get(key);
    const object = cached ?? (await this.#deselected(key, request.active.signal));
    if (object === undefined) return 'gone';
    const facts: ReconcileFacts = { ...request, object };
    const unconverted = spec.conversionFailureOf?.(object);
    if (unconverted !== undefined) return this.#skip(facts, unconverted);
    const finalizers = ownFinalizers(spec, object, cached !== undefined);
    if (object.metadata.deletionTimestamp !== undefined) {
      const finalized = await finalizeObject(this.#environment, facts, this.#sources.owned, finalizers);
      if ('action' in finalized) return finalized.action;
      return finalized.left === undefined ? 'gone' : logBlockingFinalizers(this.#environment, facts, finalized.left);
    }
    const write = writeOptions(spec, facts);
    if (cached === undefined) {
      await releaseFinalizers(this.#environment, spec.kind, object, finalizers, write);
      return 'gone';
    }
    const paused = pauseReason(object);
    if (paused !== undefined) return this.#pause.show(facts, paused).then(() => 'gone');
    if (spec.finalizer === undefined && finalizers.length > 0)
      await reportUnfinalizedChildren(this.#environment, facts);
    const resumed = this.#pause.isShownOn(object) ? await this.#resume(facts) : object;
    const held = resumed === undefined ? undefined : await this.#hold(resumed, finalizers, write);
    return held === undefined ? 'gone' : this.#handle({ ...facts, object: held });
  }

  /** Reports a stand-in, which has no spec to reconcile or finalize. */
  async #skip({ object, active, leadership }: ReconcileFacts, message: string): Promise<'gone'> {
    const { logger, recorder } = this.#environment;
    const { name, namespace } = object.metadata;
    logger.error('object is not reconciled, because its conversion failed', { name, namespace, reason: message });
    const event = { type: 'Warning', reason: 'ConversionFailed', message } as const;
    await recorder.record(object, event, { signal: active.signal, fence: leadership });
    return 'gone';
  }

  /** The object without its `Paused` condition; undefined if it was deleted or paused again, which triggers another reconcile. */
  async #resume(facts: ReconcileFacts): Promise<KubeObject | undefined> {
    await this.#pause.clear(facts);
    const object = this.#sources.get(keyOf(facts.object));
    if (object === undefined || object.metadata.uid !== facts.object.metadata.uid) return undefined;
    return object.metadata.deletionTimestamp === undefined && pauseReason(object) === undefined ? object : undefined;
  }

  /** The object with our finalizer, and with nothing that an earlier version left; undefined when it vanished. */
  async #hold(object: KubeObject, finalizers: readonly string[], write: WriteOptions): Promise<KubeObject | undefined> {
    const { kind, finalizer, earlier, fieldManager } = this.#environment.spec;
    const managers = { earlier: earlier?.fieldManagers ?? [], own: fieldManager };
    const adopted =
      managers.earlier.length === 0 ? object : await adoptFields(this.#environment, kind, object, managers, write);
    if (adopted === undefined) return undefined;
    const mark = selectionMark(this.#environment.spec);
    const held =
      finalizer === undefined
        ? adopted
        : await ensureFinalizer(this.#environment, kind, adopted, finalizer, write, mark);
    const outdated = finalizers.filter((name) => name !== finalizer);
    return held === undefined ? undefined : releaseFinalizers(this.#environment, kind, held, outdated, write);
  }

  /** Runs the author's handler. Its signal aborts when the object is deleted, so that `onDelete` need not wait. */
  async #handle(facts: ReconcileFacts): Promise<Action | void> {
    const { active } = facts;
    active.handlesObject = true;
    try {
      return await callHandler(this.#environment, facts, this.#environment.spec.reconcile);
    } finally {
      active.handlesObject = false;
    }
  }

  /** An object that left the selector while it held our finalizer: no other program would remove that. */
  async #deselected(key: ObjectKey, signal: AbortSignal): Promise<KubeObject | undefined> {
    const { spec, client } = this.#environment;
    if (!mayHoldUnseen(spec)) return undefined;
    const live = await client.get(spec.kind, key, { signal });
    return live !== undefined && ownFinalizers(spec, live, false).length > 0 ? live : undefined;
  }
}
