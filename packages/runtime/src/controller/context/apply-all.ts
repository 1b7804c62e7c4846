/**
 * `ctx.applyAll`. Each manifest takes the path of `ctx.apply`, in the order of `namespace-loops.ts`. This file finds the loop of a
 * manifest, and turns the failures into one error.
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { Namespace } from '@k8sop/builders/kinds';
import type { Clock } from '../../clock.ts';
import { RuntimeError } from '../../errors.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyTextOf } from '../../object/object-key.ts';
import { qualifiedName, refersToKind } from '../../object/owner-ref.ts';
import { kindId, type ResourceKind } from '../../object/resource-kind.ts';
import { TurnBudget } from '../../turn-budget.ts';
import { runNamespaceLoops } from '../apply/namespace-loops.ts';
import { DroppedApplyError } from '../apply/pending-applies.ts';
import { assertKindName } from '../apply/user-references.ts';
import { RequeueError } from '../contract/author-errors.ts';
import type { ApplyAllOptions, Manifestable } from '../contract/context.ts';
import { messageWithCauses } from '../diagnostics/failure-message.ts';
import { ApplyAllError, maxShownFailures, withSubject } from '../reconcile-state/apply-all-error.ts';
import { outcomeOfError } from '../reconcile-state/reconcile-outcome.ts';
import { asError } from '../reconcile-state/thrown-value.ts';
import type { KindResolver } from './kind-resolver.ts';
import { uncheckedOf } from './unbuilt-manifest.ts';

/** Half of the client's sockets, so that the other reconciles keep some. */
const defaultConcurrency = 16;
const turnBudgetMs = 10;

type Manifest = Manifestable<KubeObject>;

export interface ApplyAllPorts {
  readonly owner: KubeObject;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  readonly resolver: Pick<KindResolver, 'known' | 'resolve'>;
  readonly concurrency: number | undefined;
  readonly apply: (manifest: Manifest) => Promise<KubeObject>;
  /** Makes a prune spare the child of a skipped manifest. Never rejects. */
  readonly spare: (manifest: Manifest) => Promise<void>;
}

interface Step {
  readonly manifest: Manifest;
  /** Only the kind, the name and the namespace. Undefined if the manifest is too malformed to show them. */
  target?: KubeObject;
  /** Set if an earlier manifest gives the same object another content. */
  conflict?: RuntimeError;
  outcome?: { readonly stored: KubeObject } | { readonly error: Error };
}

/** One call of `ctx.applyAll`. */
export class ApplyAll {
  readonly #ports: ApplyAllPorts;
  readonly #turn: TurnBudget;
  /** The kinds of the manifests since the last cluster-scoped one, which may have been a CRD. Undefined for an unknown kind. */
  readonly #kinds = new Map<string, ResourceKind | undefined>();
  /** In the order of the list, and then that of the prune. */
  readonly #errors: Error[] = [];
  #steps: readonly Step[] = [];

  constructor(ports: ApplyAllPorts) {
    this.#ports = ports;
    this.#turn = new TurnBudget(ports.clock, turnBudgetMs);
  }

  /**
   * Afterwards, each manifest has been applied, has failed, or is spared by a prune.
   * @throws RuntimeError `OPTION_INVALID` before any request, or the error that interrupts the reconcile
   */
  async apply(manifests: readonly Manifest[], options: ApplyAllOptions): Promise<void> {
    const { concurrency = defaultConcurrency, signal, spare } = this.#ports;
    assertArguments(manifests, options);
    this.#steps = manifests.map((manifest) => ({ manifest }));
    await this.#identify();
    await runNamespaceLoops(this.#steps, {
      concurrency,
      namespaceOf: (step) => this.#namespaceOf(step),
      run: (step) => this.#run(step),
    });
    for (const [index, { manifest, target, outcome }] of this.#steps.entries()) {
      signal.throwIfAborted();
      if (outcome === undefined) await spare(manifest);
      else if ('error' in outcome) this.#errors.push(withSubject(subjectOf(target, index), outcome.error));
      await this.#giveWay();
    }
  }

  /** Adds the prune's error to those of the applies. @throws the error that interrupts the reconcile */
  async prune(prune: () => Promise<void>): Promise<void> {
    try {
      await prune();
    } catch (thrown) {
      this.#errors.push(withSubject('the prune', this.#asFailure(thrown)));
    }
  }

  /** The stored objects, in the order of the list. @throws ApplyAllError, RequeueError */
  results(): KubeObject[] {
    const errors = this.#errors;
    const stored = this.#steps.flatMap(({ outcome }) => (outcome && 'stored' in outcome ? [outcome.stored] : []));
    if (errors.length === 0) return stored;
    if (errors.every((error) => error instanceof RequeueError))
      throw errors.reduce((first, error) => (error.afterMs < first.afterMs ? error : first));
    throw new ApplyAllError(errors, this.#message(stored.length));
  }

  /** It depends on no timing, so equal failures give an equal `Degraded`. */
  #message(appliedCount: number): string {
    const total = this.#steps.length;
    const skipped = this.#steps.filter(({ outcome }) => outcome === undefined).length;
    const count = `${total - appliedCount - skipped} of ${total} manifests failed`;
    const shown = this.#errors.slice(0, maxShownFailures).map(messageWithCauses);
    if (shown.length < this.#errors.length) shown.push(`and ${this.#errors.length - shown.length} more`);
    return `ctx.applyAll(): ${count}${skipped === 0 ? '' : ` (${skipped} skipped)`}: ${shown.join('; ')}`;
  }

  /** Until its discovery, a kind counts as namespaced. A user's spec can name an object twice, so that must not stop the whole call. */
  async #identify(): Promise<void> {
    const { owner, resolver } = this.#ports;
    const firsts = new Map<string, { readonly index: number; readonly manifest: Manifest }>();
    for (const [index, step] of this.#steps.entries()) {
      await this.#giveWay();
      const target = unlessThrown(() => identityOf(step.manifest));
      if (target === undefined) continue;
      step.target = target;
      if (!target.metadata.name) continue;
      const placed = placedIn(target, owner, unlessThrown(() => resolver.known(target))?.namespaced ?? true);
      const id = qualifiedName(placed);
      const first = firsts.get(id);
      if (first === undefined) firsts.set(id, { index, manifest: step.manifest });
      else if (!sameJson(uncheckedOf(first.manifest), uncheckedOf(step.manifest))) {
        const problem = `manifests[${index}] differs from manifests[${first.index}], which is the same object`;
        step.conflict = new RuntimeError('OPTION_INVALID', `${problem}; pass each object once`);
      }
    }
  }

  /** A manifest of an unknown kind belongs to the namespace that it names. Without one, it may be cluster-scoped. */
  async #namespaceOf(step: Step): Promise<string | undefined> {
    const { owner, resolver } = this.#ports;
    if (step.target === undefined) return undefined;
    const id = kindId(step.target);
    if (!this.#kinds.has(id)) {
      const { target } = step;
      const known = unlessThrown(() => resolver.known(target));
      this.#kinds.set(id, known ?? (await resolver.resolve(target).catch(() => undefined))); // its apply reports the error
    }
    const kind = this.#kinds.get(id);
    if (kind !== undefined) step.target = placedIn(step.target, owner, kind.namespaced);
    const { name, namespace } = step.target.metadata;
    if (refersToKind(Namespace, step.target)) return name;
    if (namespace === undefined) this.#kinds.clear();
    return namespace;
  }

  async #run(step: Step): Promise<boolean> {
    const { signal, apply } = this.#ports;
    signal.throwIfAborted();
    try {
      if (step.conflict !== undefined) throw step.conflict;
      step.outcome = { stored: await apply(step.manifest) };
      return true;
    } catch (thrown) {
      step.outcome = { error: this.#asFailure(thrown) };
      await this.#giveWay();
      return false;
    }
  }

  /** @throws the reason why the whole reconcile must end, if there is one */
  #asFailure(thrown: unknown): Error {
    this.#ports.signal.throwIfAborted();
    const error = asError(thrown);
    if (outcomeOfError(error, undefined).type === 'interrupted' || error instanceof DroppedApplyError) throw error;
    return error;
  }

  /** For work that sends no request, and so would block the event loop for the whole list. */
  #giveWay(): Promise<void> | undefined {
    return this.#turn.spent ? this.#turn.giveWay() : undefined;
  }
}

function assertArguments(manifests: readonly unknown[], { pruneDespiteFailures = [] }: ApplyAllOptions): void {
  if (!Array.isArray(manifests)) reject('the manifests are not an array; write ctx.applyAll([first, second])');
  if (!Array.isArray(pruneDespiteFailures))
    reject('pruneDespiteFailures is not an array; list the kinds to prune, as in [Secret]');
  const index = manifests.findIndex((manifest) => !manifest);
  if (index >= 0) reject(`manifests[${index}] is ${String(manifests[index])}; omit it from the list`);
}

/** @throws for a manifest without a kind */
function identityOf(manifest: Manifest): KubeObject {
  const object = uncheckedOf(manifest);
  assertKindName(object);
  const { name, namespace } = object.metadata;
  return {
    apiVersion: object.apiVersion,
    kind: object.kind,
    metadata: { name, namespace: namespace || undefined },
  } as KubeObject;
}

function placedIn(target: KubeObject, owner: KubeObject, isNamespaced: boolean): KubeObject {
  const { name, namespace = owner.metadata.namespace } = target.metadata;
  return { ...target, metadata: { name, namespace: isNamespaced ? namespace : undefined } } as KubeObject;
}

function subjectOf(target: KubeObject | undefined, index: number): string {
  return target?.metadata.name ? `${target.kind} ${keyTextOf(target)}` : `manifests[${index}]`;
}

/** The apply of that manifest reports the error. */
function unlessThrown<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

function reject(message: string): never {
  throw new RuntimeError('OPTION_INVALID', `ctx.applyAll(): ${message}`);
}
