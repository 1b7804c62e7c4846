/**
 * Runs one history twice: through `ctx` in one namespace, and as plain requests in another. The invariant `plain-reconcile` has two parts:
 *
 * - `outcome`: a call fails only if the plain request fails too, or with the error of a row of the manual's table that applies to it.
 * - `state`: after each reconcile, both namespaces hold the same objects and the same status.
 *
 * Two further invariants need no reference:
 *
 * - `resolved-effect`: right after a call has resolved, the API server shows its effect.
 * - `same-result`: the last reconcile is repeated twice, and both repetitions end in the same state.
 */
import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { BuilderError, ConfigMap } from '@k8sop/builders';
import { Namespace } from '@k8sop/builders/kinds';
import { type HandlerContext, Operator } from '@k8sop/operator';
import { type AnyKind, isStatusError, type KubeObject, type Logger, type UntypedObject } from '@k8sop/runtime';
import { seededRandom, silentLogger } from '@k8sop/runtime/internal';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import type { Violation } from '../../run-seeds.ts';
import { kinds, manifestOf } from '../programs/kinds.ts';
import type { ModelCluster } from '../programs/model-cluster.ts';
import { RestartingOperator } from '../restarting-operator.ts';
import { childKinds, manifestFor, statusFor } from './contents.ts';
import { type Apply, type Call, type History, kindNames, names, type Round, type Stranger } from './history.ts';
import { PlainReconcile, rejections } from './plain-reconcile.ts';
import { referenceTo, sendRaw } from './raw-write.ts';

const person = { fieldManager: 'a-person', signal: new AbortController().signal };

/** The first violation. A real control plane may deliver events late, so a violation counts there only if it repeats with longer waits. */
export async function runHistory(
  history: History,
  cluster: ModelCluster,
  logger: Logger = silentLogger,
): Promise<Violation | undefined> {
  const violation = await new Run(history, cluster, logger, 1).run();
  return violation === undefined || !cluster.isReal ? violation : new Run(history, cluster, logger, 24).run();
}

class Run {
  readonly #history: History;
  readonly #rounds: readonly Round[];
  readonly #cluster: ModelCluster;
  readonly #logger: Logger;
  readonly #patience: number;
  readonly #namespace = `calls-${randomUUID().slice(0, 8)}`;
  readonly #plainNamespace = `${this.#namespace}-plain`;
  /** By the index of the round, the outcomes of its calls. */
  readonly #outcomes = new Map<number, readonly string[]>();
  #missingEffect: Violation | undefined;

  constructor(history: History, cluster: ModelCluster, logger: Logger, patience: number) {
    this.#history = history;
    const repeated = history.reconciles.slice(-1).map((last) => ({ ...last, strangers: [], restarts: false }));
    this.#rounds = [...history.reconciles, ...repeated, ...repeated];
    this.#cluster = cluster;
    this.#logger = logger;
    this.#patience = patience;
  }

  async run(): Promise<Violation | undefined> {
    const { seed } = this.#history;
    for (const name of [this.#namespace, this.#plainNamespace])
      await this.#cluster.user.create(Namespace, Namespace.manifest(name, {}), person);
    await using operator = new RestartingOperator({
      operators: () => [this.#operator()],
      auth: this.#cluster.operator,
      clock: new ManualClock(Date.now()),
      random: seededRandom(seed),
      logger: this.#logger,
    });
    const settle = (): Promise<void> => operator.settle(() => this.#cluster.delivery(this.#patience));
    const states = [];
    for (const [index, round] of this.#rounds.entries()) {
      if (round.restarts) operator.crash();
      for (const stranger of round.strangers)
        for (const namespace of [this.#namespace, this.#plainNamespace]) await this.#create(stranger, namespace);
      await settle();
      if (round.lags) for (const kind of kindNames) operator.lag(kind);
      await this.#applyTeam(this.#namespace, 'shop', index);
      await settle();
      operator.catchUp();
      await settle();
      const violation =
        this.#missingEffect ?? (await this.#compareOutcomes(round, index)) ?? (await this.#compareStates(index));
      if (violation !== undefined) return violation;
      if (index >= this.#history.reconciles.length) states.push(await this.#stateOf(this.#namespace));
    }
    if (isDeepStrictEqual(states[0], states[1])) return undefined;
    return { invariant: 'same-result', detail: states.map((state) => JSON.stringify(state)).join(', and then ') };
  }

  #operator(): object {
    const operator = Operator.for(kinds.Team)
      .named('calls')
      .namespaces(this.#namespace)
      .reconcile((ctx) => this.#reconcile(ctx));
    const owned = Object.values(childKinds).map((kind) => ({ kind, deletable: true }));
    return this.#history.ownsKinds ? operator.owns(...owned) : operator;
  }

  /** Only the first reconcile of a round makes calls, because the reference makes them once. */
  async #reconcile(ctx: HandlerContext): Promise<void> {
    const index = Number((ctx.resource as UntypedObject)['spec'].value);
    if (ctx.name !== 'shop' || this.#outcomes.has(index)) return;
    const outcomes = [];
    for (const call of this.#rounds[index]?.calls ?? []) {
      const outcome = await make(ctx, call).then(() => 'done', outcomeOf);
      outcomes.push(outcome);
      if (outcome === 'done' && !(await this.#showsEffect(ctx, call)))
        this.#missingEffect ??= {
          invariant: 'resolved-effect',
          detail: `${JSON.stringify(call)} in reconcile ${index}`,
        };
    }
    this.#outcomes.set(index, outcomes);
  }

  async #showsEffect({ resource }: HandlerContext, call: Call): Promise<boolean> {
    const read = (kind: AnyKind, name: string): Promise<UntypedObject | undefined> =>
      this.#cluster.user.get(kind, { namespace: this.#namespace, name }, person);
    switch (call.member) {
      case 'apply':
        return (await read(childKinds[call.kind], call.name))?.metadata.labels?.['team'] === call.value;
      case 'delete': {
        const left = await read(childKinds[call.kind], call.name);
        const isChild = left?.metadata.ownerReferences?.[0]?.uid === resource.metadata.uid;
        return left === undefined || (call.owned === true && !isChild);
      }
      case 'setStatus': {
        const stored = (await read(kinds.Team, 'shop'))?.['status'] ?? {};
        const given = Object.entries(statusFor(call, (resource as UntypedObject)['status'] ?? {}));
        return given.every(([name, value]) => isDeepStrictEqual(stored[name], value));
      }
      case 'client':
        return true; // its request is always sent
      case 'prune':
        return true; // it is the last call of its kind, so the comparison of the states covers it
    }
  }

  async #compareOutcomes({ calls }: Round, index: number): Promise<Violation | undefined> {
    const plain = new PlainReconcile(this.#cluster.user, await this.#applyTeam(this.#plainNamespace, 'shop', index));
    for (const [at, call] of calls.entries()) {
      const allowed: readonly string[] = await plain.make(call);
      const outcome = this.#outcomes.get(index)?.[at] ?? 'no reconcile';
      if (allowed.includes(outcome)) continue;
      return {
        invariant: 'outcome',
        detail: `call ${at} of reconcile ${index}: ${outcome}; expected: ${allowed.join()}`,
      };
    }
    return undefined;
  }

  async #compareStates(index: number): Promise<Violation | undefined> {
    const [actual, plain] = await Promise.all([this.#stateOf(this.#namespace), this.#stateOf(this.#plainNamespace)]);
    const id = Object.keys(plain).find((one) => !isDeepStrictEqual(actual[one], plain[one]));
    if (id === undefined) return undefined;
    const values = `${JSON.stringify(actual[id])}; with plain requests: ${JSON.stringify(plain[id])}`;
    return { invariant: 'state', detail: `${id} after reconcile ${index}: ${values}` };
  }

  async #stateOf(namespace: string): Promise<Readonly<Record<string, unknown>>> {
    const { user } = this.#cluster;
    const team: UntypedObject | undefined = await user.get(kinds.Team, { namespace, name: 'shop' }, person);
    const state: Record<string, unknown> = { status: team?.['status'] ?? {} };
    for (const kind of kindNames) {
      for (const name of names) {
        const object = await user.get(childKinds[kind], { namespace, name }, person);
        state[`${kind} ${name}`] = object && contentOf(object);
      }
    }
    return state;
  }

  async #create({ kind, name, hasOwner }: Stranger, namespace: string): Promise<void> {
    const ownerReferences = [referenceTo(await this.#applyTeam(namespace, 'other', 0))];
    const manifest = manifestFor({ kind, name, keys: ['x'], value: 'theirs', isInvalid: false });
    const metadata = { ...manifest.metadata, namespace, ...(hasOwner && { ownerReferences }) };
    try {
      await this.#cluster.user.create(childKinds[kind], { ...manifest, metadata }, person);
    } catch (error) {
      if (!isStatusError(error, 409)) throw error;
    }
  }

  async #applyTeam(namespace: string, name: string, index: number): Promise<UntypedObject> {
    const { user } = this.#cluster;
    const team = manifestOf('Team', { namespace, name }, { spec: { value: String(index) } });
    return (await user.apply(kinds.Team, team, person)).object;
  }
}

async function make(ctx: HandlerContext, call: Call): Promise<unknown> {
  switch (call.member) {
    case 'apply':
      return ctx.apply(givenFor(call));
    case 'client':
      return sendRaw(ctx.client, call, ctx.resource as UntypedObject);
    case 'setStatus':
      return ctx.setStatus(statusFor(call, (ctx.resource as UntypedObject)['status'] ?? {}) as never);
    case 'prune':
      return ctx.prune(childKinds[call.kind]);
    case 'delete': {
      const uid = call.byUid ? (await ctx.get(childKinds[call.kind], call.name))?.metadata.uid : undefined;
      return ctx.delete(childKinds[call.kind], call.name, {
        ...(uid && { uid }),
        ...('owned' in call && { owned: call.owned }),
      });
    }
  }
}

/** A ConfigMap is a builder, so an invalid one fails before it is sent. */
function givenFor(call: Apply): KubeObject | ConfigMap {
  const manifest = manifestFor(call);
  const annotations = call.saysKeepFalse ? { annotations: { 'k8sop.dev/keep': 'false' } } : {};
  const annotated = { ...manifest, metadata: { ...manifest.metadata, ...annotations } };
  return call.kind === 'ConfigMap' ? ConfigMap.from(annotated as never) : annotated;
}

/** The row of the table, or else the error itself. */
function outcomeOf(error: Error & { readonly code?: unknown }): string {
  if (error instanceof BuilderError || isStatusError(error, 422)) return 'invalid';
  const described = `${String(error.code)}: ${error.message}`;
  return Object.entries(rejections).find(([, pattern]) => pattern.test(described))?.[0] ?? described;
}

function contentOf({ metadata: { labels, annotations, ownerReferences }, data, spec }: UntypedObject): object {
  return { labels, annotations, owner: ownerReferences?.[0]?.name, data, spec };
}
