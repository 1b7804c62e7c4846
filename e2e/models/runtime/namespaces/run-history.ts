/**
 * Runs one history of `ctx.applyAll` in virtual time. Each write waits for a random number of turns, so the namespaces overtake each other.
 *
 * - `loop-per-namespace`: once the operator has settled, the cluster and the call's outcome are those of `plain-loops.ts`.
 * - `loop-order`: also during a fault, no manifest is sent before its predecessors are stored or if the loops skip it, and no listed child is
 *   deleted. At most 16 children are written at a time, and an abort ends the call with its own error.
 */
import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ClusterRole, ConfigMap, Namespace } from '@k8sop/builders/kinds';
import { type HandlerContext, Operator, RequeueError, StatusError } from '@k8sop/operator';
import type { AnyKind, KubeObject, Logger, UntypedObject } from '@k8sop/runtime';
import { seededRandom, silentLogger } from '@k8sop/runtime/internal';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import type { Violation } from '../../run-seeds.ts';
import { Dice } from '../programs/history.ts';
import { kinds, manifestOf } from '../programs/kinds.ts';
import type { ModelCluster } from '../programs/model-cluster.ts';
import { RestartingOperator } from '../restarting-operator.ts';
import type { History, Item, Round } from './history.ts';
import { type Children, type Expectation, idOf, plainLoops, predecessorsOf } from './plain-loops.ts';

const user = { fieldManager: 'a-user', signal: new AbortController().signal };
const childKinds: Readonly<Record<Item['kind'], AnyKind>> = { Namespace, ConfigMap, ClusterRole };
const timeoutMs = 60_000;
const maxWrites = 16;
const itemAnnotation = 'example.com/item';

/** The first violation. A real control plane may deliver events late, so a violation counts there only if it repeats with longer waits. */
export async function runHistory(
  history: History,
  cluster: ModelCluster,
  logger: Logger = silentLogger,
): Promise<Violation | undefined> {
  const violation = await new Run(history, cluster, logger, 1).run();
  return violation === undefined || !cluster.isReal ? violation : new Run(history, cluster, logger, 24).run();
}

interface CurrentRound {
  readonly number: number;
  readonly round: Round;
  readonly expected: Expectation;
  writeCount: number;
  /** How the last call has ended. */
  outcome?: string;
}

class Run {
  readonly #history: History;
  readonly #cluster: ModelCluster;
  readonly #logger: Logger;
  readonly #patience: number;
  readonly #id = `loops-${randomUUID().slice(0, 8)}`;
  readonly #clock = new ManualClock(Date.now());
  readonly #dice: Dice;
  #current!: CurrentRound;
  #violation: Violation | undefined;
  /** The writes in progress of the latest reconcile. */
  #writing = { count: 0 };

  constructor(history: History, cluster: ModelCluster, logger: Logger, patience: number) {
    this.#history = history;
    this.#cluster = cluster;
    this.#logger = logger;
    this.#patience = patience;
    this.#dice = new Dice(history.seed);
  }

  async run(): Promise<Violation | undefined> {
    await this.#createForeign();
    await using operator: RestartingOperator = new RestartingOperator({
      operators: () => [this.#operator()],
      auth: this.#cluster.operator,
      clock: this.#clock,
      random: seededRandom(this.#history.seed),
      logger: this.#logger,
      isElected: true,
      write: (name, send) => this.#write(name, send, operator),
    });
    let children: Children = new Map();
    for (const [number, round] of this.#history.applyRounds.entries()) {
      const expected = plainLoops(this.#history, children, round, number);
      this.#current = { number, round, expected, writeCount: 0 };
      const metadata = { namespace: this.#id, name: 'team', labels: { history: this.#id } };
      await this.#cluster.user.apply(kinds.Team, manifestOf('Team', metadata, { spec: { value: `${number}` } }), user);
      await this.#settle(operator);
      await this.#retry(operator);
      this.#current.writeCount = Infinity; // a fault in the last reconcile would leave no time to recover
      await this.#retry(operator);
      children = expected.children;
      this.#compare('the children', describe(await this.#children()), describe(children));
      this.#compare('the call', this.#current.outcome, this.#expectedOutcome());
      if (this.#violation !== undefined) return this.#violation;
    }
    return undefined;
  }

  #settle(operator: RestartingOperator): Promise<void> {
    return operator.settle(() => this.#cluster.delivery(this.#patience));
  }

  /** Lets the longest backoff pass. */
  #retry(operator: RestartingOperator): Promise<void> {
    this.#clock.advance(2_000);
    return this.#settle(operator);
  }

  async #createForeign(): Promise<void> {
    const { user: client } = this.#cluster;
    await client.apply(Namespace as AnyKind, Namespace.manifest(this.#id, {}), user);
    for (const namespace of this.#history.foreign.map((index) => `${this.#id}-${index}`)) {
      await client.apply(Namespace as AnyKind, Namespace.manifest(namespace, {}), user);
      await client.apply(kinds.ConfigMap, manifestOf('ConfigMap', { namespace, name: 'theirs' }), user);
    }
  }

  #operator(): object {
    return Operator.for(kinds.Team)
      .named('loops')
      .selector({ matchLabels: { history: this.#id } })
      .owns(...Object.values(childKinds).map((kind) => ({ kind, deletable: true })))
      .withFinalizer()
      .errorRequeue('1s')
      .timeout(`${timeoutMs / 1_000}s`)
      .reconcile((ctx) => this.#reconcile(ctx));
  }

  async #reconcile(ctx: HandlerContext): Promise<void> {
    const current = this.#current;
    if ((ctx.resource as UntypedObject)['spec'].value !== `${current.number}`) return;
    const { items, prune } = current.round;
    const manifests = items.map((item) => this.#manifestOf(item));
    this.#writing = { count: 0 };
    try {
      const results = await ctx.applyAll(
        manifests,
        prune === 'despite' ? { pruneDespiteFailures: [ConfigMap, ClusterRole] } : {},
      );
      current.outcome = `returns ${results.map((stored) => subjectOf(stored)).join()}`;
    } catch (error) {
      if (ctx.signal.aborted && error instanceof AggregateError)
        this.#report('loop-order', `an abort is one of several failures: ${error.message}`);
      if (error instanceof AggregateError)
        current.outcome = `fails for ${error.errors.map(({ message }: Error) => message.split(/:? /, 2).join(' ')).join()}`;
      else current.outcome = error instanceof RequeueError ? `waits ${error.afterMs}` : `throws ${String(error)}`;
      if (prune === 'caught') await ctx.prune(ConfigMap, ClusterRole);
      throw error;
    }
    if (prune !== 'despite') await ctx.prune(ConfigMap, ClusterRole);
  }

  #expectedOutcome(): string {
    const { applied, failed } = this.#current.expected;
    const subjects = (items: readonly Item[]): string => items.map((item) => subjectOf(this.#manifestOf(item))).join();
    if (failed.length === 0) return `returns ${subjects(applied)}`;
    // An object of someone else is rejected before any write.
    const isSent = ({ kind, namespace = -1, name }: Item): boolean =>
      !this.#history.foreign.includes(namespace) || (kind === 'ConfigMap' && name !== 'theirs');
    if (!failed.every((item) => item.flaw === 'waits' && isSent(item))) return `fails for ${subjects(failed)}`;
    return `waits ${Math.min(...failed.map((item) => waitSecondsOf(item) * 1_000))}`;
  }

  #manifestOf(item: Item): KubeObject {
    const { kind, name, flaw } = item;
    const namespace = `${this.#id}-${item.namespace}`;
    const key = {
      Namespace: { name: namespace },
      ConfigMap: { namespace, name },
      ClusterRole: { name: `${this.#id}-${name}` },
    }[kind];
    const labels = { history: this.#id, round: flaw === 'invalid' ? 'not a value' : `${this.#current.number}` };
    const metadata = { ...key, labels, annotations: { [itemAnnotation]: idOf(item) } };
    return { apiVersion: childKinds[kind].apiVersion, kind, metadata };
  }

  /** `request` is like `patch configmaps shop/a`. */
  async #write(request: string, send: () => Promise<unknown>, operator: RestartingOperator): Promise<unknown> {
    const current = this.#current;
    const { items, fault } = current.round;
    const item = items.find((one) =>
      request.endsWith(` ${childKinds[one.kind].plural} ${keyOf(this.#manifestOf(one))}`),
    );
    if (item === undefined) return send();
    const writing = this.#writing;
    if (++writing.count > maxWrites) this.#report('loop-order', `${writing.count} children are written at a time`);
    try {
      await this.#checkOrder(request, item);
      for (let turns = this.#dice.below(6); turns > 0; turns--) await nextTurn();
      if (current.writeCount++ === fault?.write) {
        if (fault.type === 'crash') operator.crash();
        else if (fault.type === 'failover') operator.endTerm();
        else this.#clock.advance(timeoutMs);
      }
      if (item.flaw === 'denied') throw new StatusError('a quota is exceeded', { code: 403, reason: 'Forbidden' });
      if (item.flaw === 'waits') throw new RequeueError('it is not due', { after: `${waitSecondsOf(item)}s` });
      return await send();
    } finally {
      writing.count--;
    }
  }

  async #checkOrder(request: string, item: Item): Promise<void> {
    const { number, round, expected } = this.#current;
    if (request.startsWith('delete ')) return this.#report('loop-order', `${request}, although it is listed`);
    if (![...expected.applied, ...expected.failed].includes(item))
      return this.#report('loop-order', `${request}, although a loop skips it`);
    for (const earlier of predecessorsOf(item, round, expected)) {
      const { metadata } = this.#manifestOf(earlier);
      const stored = await this.#cluster.user.get(childKinds[earlier.kind], { name: '', ...metadata }, user);
      if (stored?.metadata.labels?.['round'] !== `${number}`)
        this.#report('loop-order', `${request}, before ${idOf(earlier)} is stored`);
    }
  }

  async #children(): Promise<Children> {
    const query = { ...user, labelSelector: `history=${this.#id}` };
    const pages = await Promise.all(Object.values(childKinds).map((kind) => this.#cluster.user.listPage(kind, query)));
    const all = pages.flatMap(({ items }) => items.map(({ metadata }) => metadata));
    return new Map(
      all.map(({ labels, annotations }) => [annotations?.[itemAnnotation] ?? '', Number(labels?.['round'])]),
    );
  }

  #compare(subject: string, actual: string | undefined, expected: string): void {
    if (actual !== expected) this.#report('loop-per-namespace', `${subject}: ${actual}; with plain loops: ${expected}`);
  }

  #report(invariant: string, detail: string): void {
    this.#violation ??= { invariant, detail: `round ${this.#current.number}: ${detail}` };
  }
}

/** Longer than a history, and different for each namespace. */
function waitSecondsOf({ namespace = 50 }: Item): number {
  return 3_600 - namespace;
}

function keyOf({ metadata }: KubeObject): string {
  return [metadata.namespace, metadata.name].filter(Boolean).join('/');
}

function subjectOf(object: KubeObject): string {
  return `${object.kind} ${keyOf(object)}`;
}

function describe(children: Children): string {
  return [...children]
    .map(([id, round]) => `${id}@${round}`)
    .sort()
    .join();
}
