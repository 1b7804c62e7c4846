/**
 * Runs one history of watched lists, in virtual time that never reaches a periodic reconcile. Its invariant is `fresh-list`: once the
 * operator has settled, the status of each Team equals what a fresh list gives. The model selects those objects with its own code.
 */
import { randomUUID } from 'node:crypto';
import { Namespace } from '@k8sop/builders/kinds';
import { type HandlerContext, type ListOptions, Operator } from '@k8sop/operator';
import type { AnyKind, KubeObject, Logger, UntypedObject } from '@k8sop/runtime';
import { seededRandom, silentLogger } from '@k8sop/runtime/internal';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import type { Violation } from '../../run-seeds.ts';
import { kinds, manifestOf } from '../programs/kinds.ts';
import type { ModelCluster } from '../programs/model-cluster.ts';
import { RestartingOperator } from '../restarting-operator.ts';
import { type Action, type Color, type ColorSelector, type History, namespaceCount, type Query } from './history.ts';

const user = { fieldManager: 'a-user', signal: new AbortController().signal };
/** Longer than the backoff of a watch. */
const restSeconds = [1, 3, 30];

const selectors: Readonly<Record<ColorSelector, NonNullable<ListOptions['selector']>>> = {
  any: {},
  red: { matchLabels: { color: 'red' } },
  blue: 'color in (blue)',
  notRed: { matchExpressions: [{ key: 'color', operator: 'NotIn', values: ['red'] }] },
  either: { matchExpressions: [{ key: 'color', operator: 'Exists' }] },
};
const selectedColors: Readonly<Record<ColorSelector, readonly Color[]>> = {
  any: ['red', 'blue', 'none'],
  red: ['red'],
  blue: ['blue'],
  notRed: ['blue', 'none'],
  either: ['red', 'blue'],
};

/** The first violation. A real control plane may deliver events late, so a violation counts there only if it repeats with longer waits. */
export async function runHistory(
  history: History,
  cluster: ModelCluster,
  logger: Logger = silentLogger,
): Promise<Violation | undefined> {
  const violation = await new Run(history, cluster, logger, 1).run();
  return violation === undefined || !cluster.isReal ? violation : new Run(history, cluster, logger, 24).run();
}

interface NamespaceState {
  readonly name: string;
  color: Color;
  isOurs: boolean;
}

class Run {
  readonly #history: History;
  readonly #cluster: ModelCluster;
  readonly #logger: Logger;
  readonly #patience: number;
  readonly #id = `lists-${randomUUID().slice(0, 8)}`;
  readonly #clock = new ManualClock(Date.now());
  readonly #namespaces: readonly NamespaceState[] = Array.from({ length: namespaceCount }, (_, index) => ({
    name: this.#nameOf(index),
    color: 'red',
    isOurs: index < namespaceCount - 1,
  }));
  readonly #queries = new Map<number, Query>();
  #round = 0;

  constructor(history: History, cluster: ModelCluster, logger: Logger, patience: number) {
    this.#history = history;
    this.#cluster = cluster;
    this.#logger = logger;
    this.#patience = patience;
  }

  async run(): Promise<Violation | undefined> {
    for (const index of this.#namespaces.keys()) await this.#putNamespace(index, {});
    await using operator = new RestartingOperator({
      operators: () => [this.#operator()],
      auth: this.#cluster.operator,
      clock: this.#clock,
      random: seededRandom(this.#history.seed),
      logger: this.#logger,
      isElected: true,
    });
    for (const actions of this.#history.listRounds) {
      for (const action of actions) await this.#perform(action, operator);
      await this.#settle(operator);
      operator.catchUp();
      for (const seconds of restSeconds) {
        await this.#settle(operator);
        this.#clock.advance(seconds * 1_000);
      }
      await this.#settle(operator);
      const violation = (await Promise.all([...this.#queries].map((entry) => this.#check(...entry)))).find(Boolean);
      if (violation !== undefined) return violation;
    }
    return undefined;
  }

  #operator(): object {
    const { listed, limit, cachesObjects, cachesNamespaces } = this.#history;
    let operator = Operator.for(kinds.Team)
      .requeueAfter('10h')
      .uses(kinds[listed], ['list', 'watch'])
      .uses(Namespace, ['list', 'watch'])
      .reconcile((ctx) => this.#reconcile(ctx));
    if (cachesObjects) operator = operator.caches(kinds[listed], { metadataOnly: false });
    if (cachesNamespaces) operator = operator.caches(Namespace);
    if (limit === 'namespaceSelector') return operator.namespaceSelector(`shard=${this.#id}`);
    return operator.namespaces(...this.#namespaces.slice(0, -1).map(({ name }) => name));
  }

  async #reconcile(ctx: HandlerContext): Promise<void> {
    const { selector, scope, isLive } = JSON.parse((ctx.resource as UntypedObject)['spec'].value) as Query;
    const found = await ctx.list(kinds[this.#history.listed], {
      selector: selectors[selector],
      ...(typeof scope === 'number'
        ? { namespace: this.#nameOf(scope) }
        : { namespaceSelector: scope === 'own' ? undefined : selectors[scope] }),
      ...(isLive ? { from: 'live' } : {}),
      watch: true,
    });
    await ctx.setStatus({ value: summaryOf(found) } as never);
  }

  async #perform(action: Action, operator: RestartingOperator): Promise<void> {
    this.#logger.info('action', action);
    const { listed, limit } = this.#history;
    switch (action.type) {
      case 'query':
        this.#queries.set(action.team, action.query);
        return this.#putTeam(action.team);
      case 'touch':
        for (const team of this.#queries.keys()) await this.#putTeam(team);
        return;
      case 'put': {
        const { apiVersion, kind } = kinds[listed];
        const metadata = { ...this.#keyOf(action), labels: labelsOf(action.color) };
        return void (await this.#cluster.user.apply(kinds[listed], { apiVersion, kind, metadata }, user));
      }
      case 'delete':
        return void (await this.#cluster.user.delete(kinds[listed], this.#keyOf(action), user));
      case 'relabel':
        return this.#putNamespace(action.namespace, { color: action.color });
      case 'shard':
        return this.#putNamespace(action.namespace, limit === 'namespaces' ? {} : { isOurs: action.isOurs });
      case 'lag':
      case 'expire':
        return operator[action.type](action.kind === 'objects' ? listed : 'Namespace');
      case 'settle':
        return this.#settle(operator);
      case 'crash':
        return operator.crash();
      case 'failover':
        return operator.endTerm();
    }
  }

  async #putNamespace(index: number, change: Partial<NamespaceState>): Promise<void> {
    const { name, color, isOurs } = Object.assign(this.#namespaces[index] as NamespaceState, change);
    const labels = { ...labelsOf(color), ...(isOurs ? { shard: this.#id } : {}) };
    await this.#cluster.user.apply(Namespace as AnyKind, Namespace.manifest(name, { metadata: { labels } }), user);
  }

  /** Each call changes the spec. */
  async #putTeam(team: number): Promise<void> {
    const value = JSON.stringify({ ...this.#queries.get(team), round: ++this.#round });
    await this.#cluster.user.apply(kinds.Team, manifestOf('Team', this.#teamKey(team), { spec: { value } }), user);
  }

  async #check(team: number, { selector, scope }: Query): Promise<Violation | undefined> {
    const namespaces = this.#namespaces.filter(({ color, isOurs }, index) => {
      if (scope === 'own' || typeof scope === 'number') return index === (scope === 'own' ? 0 : scope);
      return isOurs && selectedColors[scope].includes(color);
    });
    const pages = await Promise.all(
      namespaces.map(({ name }) =>
        this.#cluster.user.listPage(kinds[this.#history.listed], { ...user, namespace: name }),
      ),
    );
    const isSelected = ({ metadata }: KubeObject): boolean =>
      selectedColors[selector].includes((metadata.labels?.['color'] ?? 'none') as Color);
    const fresh = summaryOf(pages.flatMap(({ items }) => items).filter(isSelected));
    const stored = (await this.#cluster.user.get(kinds.Team, this.#teamKey(team), user)) as UntypedObject;
    const shown: unknown = stored['status']?.value;
    if (shown === fresh) return undefined;
    return { invariant: 'fresh-list', detail: `Team ${team} shows ${String(shown)}, but a fresh list gives ${fresh}` };
  }

  #nameOf(namespace: number): string {
    return `${this.#id}-${namespace}`;
  }

  #keyOf({ namespace, object }: { readonly namespace: number; readonly object: number }) {
    return { namespace: this.#nameOf(namespace), name: `object-${object}` };
  }

  #teamKey(team: number) {
    return { namespace: this.#nameOf(0), name: `team-${team}` };
  }

  #settle(operator: RestartingOperator): Promise<void> {
    return operator.settle(() => this.#cluster.delivery(this.#patience));
  }
}

function labelsOf(color: Color): Record<string, string> {
  return color === 'none' ? {} : { color };
}

function summaryOf(objects: readonly KubeObject[]): string {
  return `[${objects.map(({ metadata }) => `${metadata.namespace}/${metadata.name}@${metadata.resourceVersion}`).join()}]`;
}
