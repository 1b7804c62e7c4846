/**
 * Runs an operator against an API server, both in the process of the test. Only its election and its clock are replaced; that clock
 * runs with the machine's, and can be advanced.
 */
import { emitWarning } from 'node:process';
import type { ApiServer } from '@k8sop/apiserver';
import { emitWarningOnce } from '@k8sop/builders/internal';
import { warnOnce } from './own-warnings.ts';
import type { GoDuration } from '@k8sop/builders/internal/syntax';
import { type Manager, type Operator, partsOf } from '@k8sop/operator-core';
import {
  type AnyKind,
  type Duration,
  type KubeObject,
  type Manifestable,
  type ResourceKind,
  type StatusOf,
} from '@k8sop/runtime';
import { failsNoTest, parseDuration } from '@k8sop/runtime/internal';
import { warnOfCrash, warnOfLoggedCrash } from './handler-crash.ts';
import { MovableClock } from './movable-clock.ts';
import type { Interference } from './operator-client.ts';
import { OperatorProcess } from './operator-process.ts';
import { missingDeclarations, reportRbac, type RightsReport } from './rbac-report.ts';
import { SkippedCleanups } from './skipped-cleanups.ts';
import { startTestCluster, type TestCluster, type TestOptions } from './test-cluster.ts';
import type { ObjectOptions, UserOptions, WaitOptions } from './test-objects.ts';

/** An operator or a manager, or a function that makes a new one for each start, as a new process would. */
export type OperatorSource<K extends AnyKind> = Operator<K, never> | Manager | (() => Operator<K, never> | Manager);

/** A running operator and its cluster. Both stop at the end of the block: `await using t = await testOperator(operator)`. */
export interface OperatorTest extends AsyncDisposable {
  /** The server, for faults, denials and restarts. */
  readonly api: ApiServer;
  /** Creates or changes an object as a user does, by server-side apply. */
  apply<T extends KubeObject>(manifest: Manifestable<T>, options?: UserOptions): Promise<T>;
  /** Requests the deletion of an object; finalizers hold it until the operator has handled that. */
  delete(kind: AnyKind, name: string, options?: ObjectOptions & UserOptions): Promise<void>;
  /** Undefined when it does not exist. */
  get<T extends KubeObject>(kind: ResourceKind<T>, name: string, options?: ObjectOptions): Promise<T | undefined>;
  /** All objects of a kind in a namespace, such as Jobs whose names the operator chose. */
  list<T extends KubeObject>(kind: ResourceKind<T>, options?: ObjectOptions): Promise<readonly T[]>;
  /**
   * Changes fields of an object's status as its own controller would: `t.setStatus(Job, 'import', { failed: 1 })`. A list replaces the
   * one that is there.
   */
  setStatus<K extends AnyKind>(
    kind: K,
    name: string,
    status: Partial<StatusOf<K>>,
    options?: ObjectOptions,
  ): Promise<void>;
  /**
   * Resolves with the object once it exists and `condition` returns or resolves to a truthy value. A condition that throws, such as an
   * `expect`, is retried on the next change; return `true` after the last `expect`.
   * @throws RuntimeError `WAIT_TIMEOUT` with the object as it is, and the operator's latest reconciles, warnings and errors
   */
  until<T extends KubeObject>(
    kind: ResourceKind<T>,
    name: string,
    condition?: (object: T) => unknown,
    options?: WaitOptions,
  ): Promise<T>;
  /** Resolves once the object does not exist. @throws RuntimeError `WAIT_TIMEOUT` */
  untilGone(kind: AnyKind, name: string, options?: WaitOptions): Promise<void>;
  /** Resolves once the operator has handled what the test did before: no reconcile is due or in progress. After `within`, it prints the last reconciles as a warning, and keeps waiting. */
  idle(): Promise<void>;
  /**
   * Waits for reconciles in progress, then advances the clocks of operator and API server: whatever is due by then happens immediately.
   * Requeues have ±10 % jitter: `Action.requeue('5m')` is due after `advance('6m')`.
   */
  advance<D extends string>(by: Duration | GoDuration<D>): Promise<void>;
  /**
   * Crashes the operator and starts it again, with empty caches. Reconciles in progress make no further write: their `ctx.signal` aborts,
   * and their writes never return. Pass a function to `testOperator`, so that the operator also loses its variables.
   */
  restart(): Promise<void>;
  /**
   * The operator's writes in order, except events and dry runs: `patch deployments.apps default/shop`,
   * `patch webapps.example.com/status default/shop`.
   */
  writes(): readonly string[];
  /**
   * Compares the operator's requests with the RBAC permissions that its manifests grant. Both lists are empty when they match; otherwise they have the calls to
   * add and to remove: `expect(t.rbac()).toEqual({ missing: [], unused: [] })`.
   *
   * @remarks It reports neither an unused `deletable: true`, nor requests from before a `t.api.trace.clear()`.
   */
  rbac(): RightsReport;
}

/**
 * Starts an API server, installs the operator's CRDs, and runs the operator, or all operators of a manager.
 *
 * It leads from the start, without an election. With a `RaftConfig`, `ctx.replicated` is kept in memory and survives `t.restart()`.
 */
export async function testOperator<K extends AnyKind>(
  operator: OperatorSource<K>,
  options: TestOptions = {},
): Promise<OperatorTest> {
  const first = instanceOf(operator);
  const observer: Interference = {
    write: (_name, send) => send(),
    watch: () => 0,
    handled: warnOfCrash,
  };
  const skippedCleanups = new SkippedCleanups(partsOf(first).controllers.map(({ spec }) => spec));
  const cluster = await startTestCluster(first, options, new MovableClock(), {
    onChange: (change) => skippedCleanups.record(change),
  });
  cluster.log.onCoded = repeatAsProcessWarning; // a test hides the log
  cluster.log.onError = warnOfLoggedCrash;
  const { t } = runOperator(cluster, first, operator, observer);
  if (options.rights !== undefined) return t;
  return {
    ...t,
    async [Symbol.asyncDispose]() {
      await using stopping = t;
      warnOfMissingRbac(first, stopping.api);
    },
  };
}

function repeatAsProcessWarning(name: string, line: string): void {
  emitWarningOnce(name, line, line, failsNoTest);
}

function warnOfMissingRbac(operator: object, api: ApiServer): void {
  const { controllers, settings } = partsOf(operator);
  const specs = controllers.map(({ spec }) => spec);
  const missing = missingDeclarations(specs, api.trace.requests({ user: 'operator' }));
  if (missing.length === 0) return;
  const message = `${settings.name}: the RBAC of its manifests would forbid requests of this test. Add ${missing.join('; add ')}. If you grant them elsewhere, pass { rights: 'all' } to testOperator`;
  warnOnce('K8SOP_MISSING_RBAC', message, message);
}

export function instanceOf<K extends AnyKind>(source: OperatorSource<K>): Operator<K, never> | Manager {
  return typeof source === 'function' ? source() : source;
}

/** Runs `first` in `cluster`, and an instance of `source` after each restart. `current` returns the process that started last. */
export function runOperator<K extends AnyKind>(
  cluster: TestCluster,
  first: Operator<K, never> | Manager,
  source: OperatorSource<K>,
  interference?: Interference,
): { readonly t: OperatorTest; readonly current: () => OperatorProcess } {
  const { api, clock, objects, withinMs } = cluster;
  const specs = partsOf(first).controllers.map(({ spec }) => spec);
  const rbac = (): RightsReport => reportRbac(specs, api.trace.requests({ user: 'operator' }));
  let process = new OperatorProcess(cluster, partsOf(first), interference);
  let restarting: Promise<void> | undefined;
  const restart = async (): Promise<void> => {
    await process.crash();
    const parts = partsOf(instanceOf(source));
    cluster.webhooks?.useHandlers(parts.controllers.map(({ spec }) => spec));
    process = new OperatorProcess(cluster, parts, interference);
    restarting = undefined;
  };
  // A test runner's own timeout would end the wait without an explanation.
  const warnOfBusyOperator = (): void =>
    emitWarning(`t.idle(): the operator is still busy after ${withinMs} ms${cluster.log.textWithReconciles}`);
  const idle = async (): Promise<void> => {
    const warning = setTimeout(warnOfBusyOperator, withinMs).unref();
    await process.idle().finally(() => clearTimeout(warning));
    if (process.isBlocked)
      cluster.log.onCoded?.(
        'K8SOP_NOT_STARTED',
        `a controller has not started after ${withinMs} ms${cluster.log.text}`,
      );
    await restarting?.then(idle);
  };
  const t: OperatorTest = {
    api,
    apply: (manifest, options) => objects.apply(manifest, options),
    delete: (kind, name, options) => objects.delete(kind, name, options),
    get: (kind, name, options) => objects.get(kind, name, options),
    list: (kind, options) => objects.list(kind, options),
    setStatus: (kind, name, status, options) => objects.setStatus(kind, name, status, options),
    until: (kind, name, condition, options = {}) =>
      Promise.race([process.failed, objects.until(kind, name, condition, { withinMs, ...options })]),
    untilGone: (kind, name, options = {}) =>
      Promise.race([process.failed, objects.untilGone(kind, name, { withinMs, ...options })]),
    idle,
    async advance(by) {
      await idle();
      clock.advance(parseDuration(by, 'advance'));
    },
    restart: () => (restarting ??= restart()),
    writes: () =>
      api.trace
        .requests({ user: 'operator' })
        .filter(
          ({ method, code, resource }) =>
            method !== 'GET' && code < 400 && !/^(events|selfsubject\w+)\b/.test(resource),
        )
        .filter(({ query }) => !new URLSearchParams(query).has('dryRun'))
        .map(({ verb, resource, subresource, namespace, name }) =>
          [verb, [resource, subresource].filter(Boolean).join('/'), [namespace, name].filter(Boolean).join('/')].join(
            ' ',
          ),
        ),
    rbac,
    async [Symbol.asyncDispose]() {
      await restarting?.catch(() => {}); // thrown by t.restart()
      await process.stop();
      await cluster[Symbol.asyncDispose]();
    },
  };
  return { t, current: () => process };
}
