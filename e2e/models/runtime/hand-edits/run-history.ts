/**
 * Runs one history of hand edits, in virtual time. Once the operator has settled, these invariants hold for each child:
 *
 * - `applied`: it has the values of its manifest, or its apply fails with an error that names a field and the person's field manager.
 * - `repaired`: an apply that takes conflicts fails only after an edit that no manifest can undo.
 * - `no-grant`: unless its apply fails, a Role, a binding or a NetworkPolicy has no entry that its manifest lacks.
 * - `addition`: whatever else the person has added is still there.
 */
import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { Namespace } from '@k8sop/builders/kinds';
import { type HandlerContext, Operator } from '@k8sop/operator';
import { type AnyKind, isStatusError, type KubeObject, type Logger, type UntypedObject } from '@k8sop/runtime';
import { seededRandom, silentLogger } from '@k8sop/runtime/internal';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import type { Violation } from '../../run-seeds.ts';
import { kinds, manifestOf } from '../programs/kinds.ts';
import type { ModelCluster } from '../programs/model-cluster.ts';
import { RestartingOperator } from '../restarting-operator.ts';
import { bodiesOf, type ChildKind, childKinds, type Edit, edits, grantsOf, type Wanted } from './children.ts';
import type { Action, History } from './history.ts';

const person = { fieldManager: 'a-person', signal: new AbortController().signal };
const name = 'shop';
const kindNames = Object.keys(childKinds) as ChildKind[];
/** Longer than a backoff. */
const restSeconds = [1, 3, 3];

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
  readonly #cluster: ModelCluster;
  readonly #logger: Logger;
  readonly #patience: number;
  readonly #key = { namespace: `edits-${randomUUID().slice(0, 8)}`, name };
  readonly #clock = new ManualClock(Date.now());
  /** The edits that the API server has accepted. */
  readonly #made = new Set<Edit>();
  /** The error of each child's last apply. */
  readonly #errors = new Map<ChildKind, Error | undefined>();
  #wanted!: Wanted;

  constructor(history: History, cluster: ModelCluster, logger: Logger, patience: number) {
    this.#history = history;
    this.#cluster = cluster;
    this.#logger = logger;
    this.#patience = patience;
  }

  async run(): Promise<Violation | undefined> {
    const { seed, isElected, rounds } = this.#history;
    await this.#cluster.user.create(Namespace, Namespace.manifest(this.#key.namespace, {}), person);
    await using operator = new RestartingOperator({
      operators: () => [this.#operator()],
      auth: this.#cluster.operator,
      clock: this.#clock,
      random: seededRandom(seed),
      logger: this.#logger,
      isElected,
    });
    for (const actions of rounds) {
      for (const action of actions) await this.#perform(action, operator);
      await this.#settle(operator);
      operator.catchUp();
      for (const seconds of restSeconds) {
        await this.#settle(operator);
        this.#clock.advance(seconds * 1_000);
      }
      await this.#settle(operator);
      const violation = (await Promise.all(kindNames.map((kind) => this.#check(kind)))).find(Boolean);
      if (violation !== undefined) return violation;
    }
    return undefined;
  }

  #operator(): object {
    return Operator.for(kinds.Team)
      .namespaces(this.#key.namespace)
      .owns(...Object.values(childKinds))
      .errorRequeue('2s')
      .reconcile((ctx) => this.#reconcile(ctx));
  }

  async #reconcile(ctx: HandlerContext): Promise<void> {
    const { onConflict, namesPort } = this.#history;
    const { value, keys } = (ctx.resource as UntypedObject)['spec'];
    const bodies = bodiesOf({ value, isFull: keys.length > 0, namesPort });
    for (const kind of kindNames) {
      const manifest = { apiVersion: childKinds[kind].apiVersion, kind, metadata: { name }, ...bodies[kind] };
      const error = await ctx.apply(manifest, { onConflict }).then(
        () => undefined,
        (thrown: Error) => thrown,
      );
      this.#errors.set(kind, error);
    }
    const failure = [...this.#errors.values()].find(Boolean);
    if (failure !== undefined) throw failure;
  }

  async #perform(action: Action, operator: RestartingOperator): Promise<void> {
    this.#logger.info('action', action);
    switch (action.type) {
      case 'edit':
        return this.#edit(edits[action.edit]);
      case 'spec': {
        const { value, isFull } = action;
        this.#wanted = { value, isFull, namesPort: this.#history.namesPort };
        const team = manifestOf('Team', this.#key, { spec: { value, keys: isFull ? ['x'] : [] } });
        return void (await this.#cluster.user.apply(kinds.Team, team, person));
      }
      case 'crash':
        return operator.crash();
      case 'lag':
        for (const kind of kindNames) operator.lag(kind);
    }
  }

  /** As `kubectl edit` does. An edit that is invalid, or meets a write of the operator, has no effect. */
  async #edit(edit: Edit): Promise<void> {
    const object = await this.#read(edit.kind);
    edit.change(object);
    const operations = [
      { op: 'replace', path: '/metadata/resourceVersion', value: object.metadata.resourceVersion } as const,
      ...['spec', 'rules', 'subjects']
        .filter((field) => object[field] !== undefined)
        .map((field) => ({ op: 'add', path: `/${field}`, value: object[field] }) as const),
    ];
    try {
      await this.#cluster.user.jsonPatch(childKinds[edit.kind] as AnyKind, this.#key, operations, person);
      this.#made.add(edit);
    } catch (error) {
      if (!isStatusError(error, 409) && !isStatusError(error, 422)) throw error;
    }
  }

  async #check(kind: ChildKind): Promise<Violation | undefined> {
    const live = await this.#read(kind);
    const body = bodiesOf(this.#wanted)[kind];
    const made = [...this.#made].filter((edit) => edit.kind === kind);
    const error = this.#errors.get(kind);
    const violation = (invariant: string, problem: string): Violation => ({
      invariant,
      detail: `the ${kind} ${problem}`,
    });
    if (made.some((edit) => edit.isThere?.(live) === false)) return violation('addition', 'has lost an addition');
    if (error === undefined) {
      if (!contains(live, body)) return violation('applied', `lacks a value: ${JSON.stringify(live['spec'])}`);
      const isSame = isDeepStrictEqual(grantsOf(live), grantsOf(body));
      return isSame ? undefined : violation('no-grant', `grants ${JSON.stringify(grantsOf(live))}`);
    }
    const isExplained =
      /spec\.\w|\.rules|\.subjects/.test(error.message) && error.message.includes(person.fieldManager);
    if (!isExplained) return violation('applied', `fails without a field or its manager: ${error.message}`);
    const mayFail = this.#history.onConflict === 'fail' || made.some((edit) => edit.mayBlock);
    return mayFail ? undefined : violation('repaired', `keeps failing: ${error.message}`);
  }

  async #read(kind: ChildKind): Promise<UntypedObject> {
    const object: KubeObject | undefined = await this.#cluster.user.get(childKinds[kind] as AnyKind, this.#key, person);
    if (object === undefined) throw new Error(`the ${kind} is missing: ${this.#errors.get(kind)?.message}`);
    return object;
  }

  #settle(operator: RestartingOperator): Promise<void> {
    return operator.settle(() => this.#cluster.delivery(this.#patience));
  }
}

/** Whether `stored` has each field of `wanted`, and for each item of a list an item that has its fields. */
function contains(stored: unknown, wanted: unknown): boolean {
  if (typeof wanted !== 'object' || wanted === null) return stored === wanted;
  if (typeof stored !== 'object' || stored === null) return false;
  if (Array.isArray(wanted)) return wanted.every((item) => Object.values(stored).some((one) => contains(one, item)));
  return Object.entries(wanted).every(([field, value]) => contains(Reflect.get(stored, field), value));
}
