/** Changes each field of a spec, and compares the changed object with a new one that has the same spec. */
import { warn } from '../own-warnings.ts';
import type { StructuralSchema } from '@k8sop/builders/crd';
import { CustomResourceDefinition } from '@k8sop/builders/kinds';
import { groupOf } from '@k8sop/builders/internal';
import {
  type AnyKind,
  isRuntimeError,
  isStatusError,
  type KubeObject,
  type Manifestable,
  redactError,
  RuntimeError,
  TerminalError,
} from '@k8sop/runtime';
import { failuresIn } from '@k8sop/runtime/internal';
import type { Path } from '../recovery/align-trees.ts';
import { Alarm, runCases } from '../recovery/alarms.ts';
import { assertBudget, assertNames, selects, warnOfUnreadableResult } from '../recovery/check-options.ts';
import type { Outcome } from '../recovery/cluster-history.ts';
import { Expectation, listed } from '../recovery/expectation.ts';
import { describeFailure, isProgrammingError } from '../recovery/handler-errors.ts';
import { inTurns } from '../recovery/in-turns.ts';
import { type ClusterOptions, startTestCluster, type TestOptions } from '../test-cluster.ts';
import { instanceOf, type OperatorSource, type OperatorTest } from '../test-operator.ts';
import { managedPart } from './managed-part.ts';
import { type SpecChange, specChanges } from './spec-changes.ts';
import { runSpecs, type Settled, type SpecRunOptions } from './spec-run.ts';

/** Options of `checkSpecs`. */
export interface SpecsOptions extends TestOptions {
  /**
   * Called at the beginning of each run, to create the objects that the spec refers to and to reset outside state. It may return that
   * state, or a function that returns it, to have it compared as `result`.
   * @default nothing is set up
   *
   * @example
   * setUp: (t) => t.apply(new Secret('credentials'))
   */
  readonly setUp?: (t: OperatorTest) => unknown;
  /**
   * Parts of the state that may depend on earlier specs, written as for `checkRecovery`.
   * @default none
   *
   * @example
   * ignore: ['status.url']
   */
  readonly ignore?: readonly string[];
  /**
   * Varies only these fields and the fields inside them: `spec.backup`, `spec.users[].role`.
   * @default all
   *
   * @example
   * only: 'spec.backup'
   */
  readonly only?: string | readonly string[];
  /**
   * Fields that are not varied, named as in `only`.
   * @default none
   *
   * @example
   * skip: ['spec.image']
   */
  readonly skip?: string | readonly string[];
  /**
   * The number of changes to try. If the spec has more, a sample runs, which varies as many different fields as it can. `Infinity` runs all.
   * @default 64, and `Infinity` with `only`
   *
   * @example
   * budget: Infinity
   */
  readonly budget?: number;
  /**
   * The same seed selects the same sample.
   * @default 1
   *
   * @example
   * seed: 7
   */
  readonly seed?: number;
}

/** What a successful `checkSpecs` has covered. */
export interface SpecsReport {
  /** Fields for which no value changed anything. The operator may ignore them by mistake. */
  readonly fieldsWithoutEffect: readonly string[];
  /** Fields for which no other value was found that the API server and the webhooks accept. */
  readonly fieldsNotVaried: readonly string[];
  /** The changes that were checked, like `spec.backup: true → false`. */
  readonly changes: readonly string[];
  /** Those of `changes`, or their ways back, that were not compared with a new object, each with the reason. */
  readonly changesNotCompared: readonly string[];
  /** The changes that exceeded `budget`. Their fields are in neither `fieldsWithoutEffect` nor `fieldsNotVaried`. */
  readonly omitted: readonly string[];
}

interface Verdict {
  readonly hasEffect: boolean;
  readonly notCompared: readonly string[];
}

const minuteMs = 60_000;
const defaultBudget = 64;
/** Two runs may generate the same value by chance. */
const maxSamples = 4;
const maxCauses = 5;
const fieldSeparator = /[.[]/;
/** These outlive the spec that they were created for: volumes keep data, and Jobs are records. */
const retained = /^(PersistentVolumeClaim|PersistentVolume|Job) /;

/**
 * Checks that an operator handles changes of a spec. From the valid object `example`, A, it makes objects B that differ in one field.
 * A → B must settle like a new B, and A → B → A like a new A. No valid spec may end in a programming error, or in a child that the API
 * server rejects; a handler declines a spec or a change with `TerminalError`.
 * @throws RuntimeError `SPECS_FAILED` with each failed change and its differences; `SCENARIO_UNREPEATABLE` when two equal runs differ
 */
export async function checkSpecs<K extends AnyKind>(
  operator: OperatorSource<K>,
  example: Manifestable<KubeObject>,
  options: SpecsOptions = {},
): Promise<SpecsReport> {
  const { ignore = [], only, skip, seed = 1 } = options;
  const { budget = only === undefined ? defaultBudget : Number.POSITIVE_INFINITY } = options;
  const calledMs = performance.now();
  const installed = { schemas: new Map() };
  assertNames('checkSpecs: ignore', ignore, 'status.primary');
  assertBudget('checkSpecs', budget);
  const object = JSON.parse(JSON.stringify(example) ?? '{}') as KubeObject & { readonly spec?: unknown };
  const schema = await specSchemaOf(operator, object, { ...options, installed });
  const { fields, changes } = specChanges(object.spec ?? {}, schema);
  assertFields(fields, options);
  const isWanted = (field: string): boolean =>
    (only === undefined || selects(only, field, fieldSeparator)) && !selects(skip, field, fieldSeparator);
  const check = new SpecCheck(operator, object, {
    within: '30s',
    ...options,
    installed,
    view: (stored) =>
      managedPart(isSameObject(stored, object) ? ({ ...stored, spec: undefined } as KubeObject) : stored),
    startMs: Math.floor(Date.now() / minuteMs) * minuteMs,
  });
  await check.assertExample(object.spec ?? {});
  const checked: (SpecChange & Verdict)[] = [];
  const run = async (change: SpecChange): Promise<void> => {
    const verdict = await check.run(change).catch((error: unknown) => {
      throw isRuntimeError(error, 'WAIT_TIMEOUT')
        ? failureOf(change, `does not settle:\n  ${error.message}`, [error.message], error)
        : error;
    });
    if (verdict !== 'rejected') checked.push({ ...change, ...verdict });
  };
  const planned = changes.filter(({ field }) => isWanted(field));
  const omitted = new Set(planned);
  const runInPlannedOrder = (chosen: readonly SpecChange[]): Promise<void> => {
    for (const change of chosen) omitted.delete(change);
    const cases = planned.filter((change) => chosen.includes(change));
    return runCases({ check: 'checkSpecs', cases, nameOf: ({ field }) => field, run }, calledMs);
  };
  if (planned.length <= budget) await runInPlannedOrder(planned);
  else {
    // Each field gets one change. The rest of the budget goes first to the fields that have shown no effect, so that the report can name them.
    const order = inTurns(planned, ({ field }) => field, seed);
    const firstCount = Math.min(budget, new Set(planned.map(({ field }) => field)).size);
    await runInPlannedOrder(order.slice(0, firstCount));
    const hasShownEffect = ({ field }: SpecChange): boolean =>
      checked.some((change) => change.hasEffect && selects(field, change.field, fieldSeparator));
    const rest = order.slice(firstCount).toSorted((a, b) => Number(hasShownEffect(a)) - Number(hasShownEffect(b)));
    await runInPlannedOrder(rest.slice(0, budget - firstCount));
  }
  if (omitted.size > 0 && options.budget === undefined) {
    const remedy = 'pass { budget: Infinity } to run all, or a number to accept a sample';
    warn(
      'K8SOP_SAMPLED_CHANGES',
      `checkSpecs tried a sample of ${planned.length - omitted.size} of ${planned.length} changes; ${remedy}`,
    );
  }
  return reportOf(
    fields.filter(isWanted),
    checked,
    planned.filter((change) => omitted.has(change)),
  );
}

function reportOf(
  fields: readonly string[],
  checked: readonly (SpecChange & Verdict)[],
  omitted: readonly SpecChange[],
): SpecsReport {
  const within = (field: string) => checked.filter((change) => selects(field, change.field, fieldSeparator));
  const outermost = (names: readonly string[]) =>
    names.filter(
      (name) =>
        !selects(
          names.filter((other) => other !== name),
          name,
          fieldSeparator,
        ),
    );
  const covered = fields.filter((field) => !omitted.some((change) => selects(field, change.field, fieldSeparator)));
  return {
    fieldsWithoutEffect: outermost(
      covered.filter((field) => within(field).length > 0 && !within(field).some(({ hasEffect }) => hasEffect)),
    ),
    fieldsNotVaried: outermost(covered.filter((field) => within(field).length === 0)),
    changes: checked.map(({ title }) => title),
    changesNotCompared: checked.flatMap(({ title, notCompared }) => notCompared.map((what) => `${title} ${what}`)),
    omitted: omitted.map(({ title }) => title),
  };
}

class SpecCheck<K extends AnyKind> {
  readonly #play: (specs: readonly unknown[]) => Promise<readonly (Settled | Error)[]>;
  readonly #kind: string;
  /** The runs of new objects, by their specs. */
  readonly #samples = new Map<string, (Settled | Error)[]>();

  constructor(operator: OperatorSource<K>, example: KubeObject, options: SpecRunOptions) {
    this.#play = (specs) => runSpecs(operator, example, specs, options);
    this.#kind = example.kind;
  }

  /** An example that does not work would end alike after all changes. */
  async assertExample(spec: unknown): Promise<void> {
    const first = await this.#new(spec, 1);
    if (first instanceof Error)
      throw new RuntimeError('OPTION_INVALID', `checkSpecs: the example is rejected: ${first.message}`, {
        cause: first,
      });
    warnOfUnreadableResult('checkSpecs', first.outcome);
    if (first.isIgnored)
      warn(
        'K8SOP_NOTHING_RECONCILED',
        'checkSpecs: the operator reconciled no object; give the example a namespace and labels that it selects',
      );
    if (first.failures.length === 0) return;
    const fix = 'If the example refers to other objects, create them in `setUp`.';
    const message = `The example fails without any change:${listed(first.failures.map(describeFailure))}${first.logged}\n${fix}`;
    throw new RuntimeError('SPECS_FAILED', message, { cause: redactError(first.failures[0]?.error) });
  }

  async run(change: SpecChange): Promise<Verdict | 'rejected'> {
    const { from, to } = change;
    const fail = (what: string, differences: readonly string[], { logged }: Settled, advice = ''): void => {
      if (differences.length > 0)
        throw failureOf(change, `${what}:${listed(differences)}${logged}${advice}`, differences);
    };
    const [newA, newB] = [await this.#new(from, 1), await this.#new(to, 1)];
    if (newA instanceof Error || newB instanceof Error || newA.failures.length > 0) return 'rejected';
    fail(`fails for a new ${this.#kind}`, errorsIn(newB, change.isEmbedded), newB);

    const [, changed, undone] = await this.#play([from, to, from]);
    // A spec that cannot run leaves in place what ran before.
    const isBlocked =
      newB.stuckPods.length > newA.stuckPods.length || ![undefined, newA.unreadyReason].includes(newB.unreadyReason);
    const [failure] = newB.failures;
    const forth = declineOf(changed) ?? (failure && `a new ${this.#kind} throws ${String(failure.error)}`);
    const back = declineOf(undone);
    if (isSettled(changed)) {
      fail('fails', errorsIn(changed, change.isEmbedded && failure !== undefined), changed);
      const differences = forth === undefined ? await this.#differences(changed, to, { period: 1, isBlocked }) : [];
      const advice = `\nIf this field is meant to leave things as they are, as a pause does, pass { skip: '${change.field}' }`;
      fail(`ends differently from a new ${this.#kind} with ${change.value}`, differences, changed, advice);
    }
    if (isSettled(undone)) {
      fail('and back fails', errorsIn(undone, false), undone);
      const differences = back === undefined ? await this.#differences(undone, from, { period: 2 }) : [];
      fail(`and back ends differently from a new ${this.#kind}`, differences, undone);
    }
    return {
      hasEffect:
        failure !== undefined || (await this.#differences(newB, from, { period: 1, isExact: true })).length > 0,
      notCompared: [
        ...(forth === undefined ? [] : [`(${forth})`]),
        ...(back === undefined ? [] : [`and back (${back})`]),
      ],
    };
  }

  /** Compares with new objects that get `spec` in the same period. */
  async #differences(
    actual: Settled,
    spec: unknown,
    {
      period,
      isBlocked = false,
      isExact = false,
    }: { readonly period: number; readonly isBlocked?: boolean; readonly isExact?: boolean },
  ): Promise<readonly string[]> {
    const view = ({ outcome }: Settled): Outcome => (isBlocked ? withoutProgress(outcome) : outcome);
    const mayAdd = (path: Path): boolean =>
      !isExact && path.length === 1 && (isBlocked || retained.test(String(path[0])));
    const first = (await this.#new(spec, period)) as Settled;
    const stuck =
      first.stuckPods.length > 0
        ? []
        : actual.stuckPods.map((pod) => `${pod} is not ready, and all pods are for a new one`);
    const others: Outcome[] = [];
    for (;;) {
      const expectation = new Expectation(view(first), others, 'for a new one');
      const differences = expectation.differences(view(actual), { mayAdd });
      if (differences.length === 0 || others.length === (isExact ? 1 : maxSamples - 1)) {
        if (differences.length === 0 || expectation.unrepeatable.length === 0)
          return [...differences, ...(isBlocked ? [] : stuck)];
        const fix = 'Reset outside state in `setUp`, or list what may differ in `ignore`.';
        const message = `Two new objects with the same spec end differently:${listed(expectation.unrepeatable)}\n${fix}`;
        throw new RuntimeError('SCENARIO_UNREPEATABLE', message);
      }
      others.push(view((await this.#new(spec, period, others.length + 1)) as Settled));
    }
  }

  async #new(spec: unknown, period: number, sample = 0): Promise<Settled | Error> {
    const specs = [...Array.from({ length: period }), spec];
    const samples = this.#samples.get(JSON.stringify(specs)) ?? [];
    this.#samples.set(JSON.stringify(specs), samples);
    samples[sample] ??= (await this.#play(specs))[0] as Settled | Error;
    return samples[sample];
  }
}

function failureOf(
  { title, field, from, to }: SpecChange,
  what: string,
  causes: readonly string[],
  cause?: unknown,
): Alarm {
  const message = `${title} ${what}\nRepeat only this run: { only: '${field}' }`;
  return new Alarm(causes, 'SPECS_FAILED', message, { details: { field, from, to }, cause: redactError(cause) });
}

function isSettled(result: Settled | Error | undefined): result is Settled {
  return result !== undefined && !(result instanceof Error);
}

/** Why the API server, a webhook or the operator has declined a change; undefined if none has. */
function declineOf(result: Settled | Error | undefined): string | undefined {
  if (!isSettled(result)) return result?.message;
  const errors = result.failures.map(({ error }) => (error instanceof TerminalError ? error : rejectionIn(error)));
  return errors.find((error) => error !== undefined)?.message;
}

/** The rejection of a manifest, also as the cause of a handler's own error. A missing object or a conflict is not a fault of the manifest. */
function rejectionIn(error: unknown, depth = 0): Error | undefined {
  if (!(error instanceof Error) || error instanceof TerminalError || depth > maxCauses) return undefined;
  const isRejection =
    Object(error).code === 'BUILDER_INVALID' || (isStatusError(error) && ![404, 409].includes(error.code));
  if (isRejection) return error;
  const inner = [...failuresIn(error).filter((failure) => failure !== error), error.cause];
  return inner.map((one) => rejectionIn(one, depth + 1)).find((rejection) => rejection !== undefined);
}

function errorsIn({ failures, hasWorkloads }: Settled, mayBeRejected: boolean): readonly string[] {
  const wrong = failures.filter(({ error }) => {
    const rejection = rejectionIn(error);
    // Without `workloads` no claim is bound, and the API server lets only a bound claim grow.
    const isUnboundClaim = !hasWorkloads && rejection?.message.includes('for bound claims') === true;
    return rejection === undefined ? isProgrammingError(error) : !mayBeRejected && !isUnboundClaim;
  });
  const fix = 'handle the value, reject it in the schema or a webhook, or throw a TerminalError';
  return wrong.length === 0 ? [] : [...wrong.map(describeFailure), fix];
}

function isSameObject(a: KubeObject, b: KubeObject): boolean {
  return groupOf(a.apiVersion) === groupOf(b.apiVersion) && a.kind === b.kind && a.metadata.name === b.metadata.name;
}

/** Without the parts that tell how far a rollout has come. */
function withoutProgress(outcome: Outcome): Outcome {
  const objects = Object.entries(outcome.state).filter(([id]) => id !== 'result' && !id.startsWith('Pod '));
  return {
    ...outcome,
    isObserved: new Map(),
    state: Object.fromEntries(objects.map(([id, object]) => [id, { ...Object(object), status: null }])),
  };
}

async function specSchemaOf<K extends AnyKind>(
  operator: OperatorSource<K>,
  { apiVersion, kind }: KubeObject,
  options: ClusterOptions,
): Promise<StructuralSchema> {
  await using cluster = await startTestCluster(instanceOf(operator), options, undefined, { tls: false });
  const versions = (await cluster.objects.list(CustomResourceDefinition)).flatMap(({ spec }) =>
    spec.versions.filter(({ name }) => spec.names.kind === kind && `${spec.group}/${name}` === apiVersion),
  );
  const schema = versions[0]?.schema?.openAPIV3Schema?.properties?.['spec'];
  if (schema !== undefined) return schema as StructuralSchema;
  const fix =
    "pass a manifest of the operator's custom resource, and its CRD in `definitions` unless the kind carries it";
  throw new RuntimeError(
    'OPTION_INVALID',
    `checkSpecs: no CRD has a spec for the example's kind ${kind} in ${apiVersion}; ${fix}`,
  );
}

function assertFields(fields: readonly string[], options: SpecsOptions): void {
  if (options.only?.length === 0)
    throw new RuntimeError('OPTION_INVALID', `checkSpecs: only is empty; omit it, or choose from ${fields.join(', ')}`);
  for (const option of ['only', 'skip'] as const) {
    const unknown = [options[option] ?? []]
      .flat()
      .find((name) => !fields.some((field) => selects(name, field, fieldSeparator)));
    if (unknown !== undefined)
      throw new RuntimeError(
        'OPTION_INVALID',
        `checkSpecs: ${option} '${unknown}' matches no field; choose from ${fields.join(', ')}`,
      );
  }
}
