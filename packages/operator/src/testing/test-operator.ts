/**
 * Runs an operator against an API server, both in the process of the test. Nothing of the operator is replaced but its clock,
 * which goes with the machine's and can be put forward, and its election.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ApiServer, startApiServer } from '@k8sop/apiserver';
import type { Manifests } from '@k8sop/builders';
import {
  type AnyKind,
  type Duration,
  HttpKubeClient,
  type KubeObject,
  type Manifestable,
  openClusterAuth,
  parseDuration,
  type ResourceKind,
  type StatusOf,
} from '@k8sop/runtime';
import { groupOf } from '../deploy/rbac.ts';
import type { Manager } from '../manager.ts';
import type { Operator } from '../operator.ts';
import { partsOf } from '../operator-settings.ts';
import { runControllers } from '../run-controllers.ts';
import { hasWebhooks } from '../webhooks/webhook-needs.ts';
import { Complaints } from './complaints.ts';
import { MovableClock } from './movable-clock.ts';
import { kindsOf, reportRights, type RightsReport } from './rbac-report.ts';
import { type ObjectOptions, TestObjects, type WaitOptions } from './test-objects.ts';
import { Workload } from './workload.ts';

export interface TestOptions {
  /**
   * Further custom resources that the cluster has. Kinds that the operator reconciles, owns or watches are installed automatically if
   * `customResource` made them.
   */
  readonly kinds?: readonly AnyKind[];
  /** CustomResourceDefinitions of kinds that `customResource` did not make, as `k8sop-manifests import crds.yaml` writes them. */
  readonly definitions?: readonly Manifestable<KubeObject>[];
  /**
   * `manifests`: the operator has only the RBAC permissions that `operator.manifests()` grants, so a test in which it needs more fails. @default 'all'
   */
  readonly rights?: 'all' | 'manifests';
  /**
   * Deployments, Jobs and other workloads get pods, which become ready on simulated nodes. `t.api.simulate` lets them fail or take
   * time. @default false: they stay as the operator writes them
   */
  readonly workloads?: boolean;
  /** How long to wait for a condition. @default '4s', less than the 5 s after which most runners fail a test */
  readonly within?: Duration;
}

/** A running operator and its cluster. Both stop at the end of the block: `await using t = await testOperator(operator)`. */
export interface OperatorTest extends AsyncDisposable {
  /** The server, for faults, denials and restarts. */
  readonly api: ApiServer;
  /** Creates or changes an object as a user does, by server-side apply. */
  apply<T extends KubeObject>(manifest: Manifestable<T>): Promise<T>;
  /** Asks for the deletion of an object; finalizers hold it until the operator has handled that. */
  delete(kind: AnyKind, name: string, options?: ObjectOptions): Promise<void>;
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
   * `expect`, is retried on the next change.
   * @throws RuntimeError `WAIT_TIMEOUT` with the object as it is, and the operator's latest warnings and errors
   */
  until<T extends KubeObject>(
    kind: ResourceKind<T>,
    name: string,
    condition?: (object: T) => unknown,
    options?: WaitOptions,
  ): Promise<T>;
  /** Resolves once the object does not exist. @throws RuntimeError as `until` does */
  untilGone(kind: AnyKind, name: string, options?: WaitOptions): Promise<void>;
  /** Resolves once the operator has handled what the test did before: no reconcile is due or in progress. */
  idle(): Promise<void>;
  /**
   * Waits for reconciles in progress, then advances the clocks of operator and API server: whatever is due by then happens immediately.
   * Requeues have ±10 % jitter: `Action.requeue('5m')` is due after `advance('6m')`.
   */
  advance(by: Duration): Promise<void>;
  /**
   * The operator's writes in order, except events: `patch deployments.apps default/shop`,
   * `patch webapps.example.com/status default/shop`.
   */
  writes(): readonly string[];
  /**
   * Compares the operator's requests with the RBAC permissions that its manifests grant. Both lists are empty when they match; otherwise they have the calls to
   * add and to remove: `expect(t.rbac()).toEqual({ missing: [], unused: [] })`.
   */
  rbac(): RightsReport;
  /** The earlier name of `rbac()`. */
  rights(): RightsReport;
}

/**
 * Starts an API server, installs the operator's CRDs, and runs the operator, or all operators of a manager.
 *
 * It leads from the start: an election is left out, and with it `ctx.replicated`.
 */
export async function testOperator<K extends AnyKind>(
  operator: Operator<K, never> | Manager,
  { kinds = [], definitions = [], rights = 'all', workloads = false, within = '4s' }: TestOptions = {},
): Promise<OperatorTest> {
  const { controllers, settings } = partsOf(operator);
  const specs = controllers.map(({ spec }) => spec);
  const { election: _, ...process } = settings;
  const withinMs = parseDuration(within, 'within');

  const clock = new MovableClock();
  const api = await startApiServer({
    auth: rights === 'all' ? 'allow' : 'rbac',
    tokens: { tester: { name: 'tester', groups: ['system:masters'] }, operator: { name: 'operator' } },
    workloads,
    clock: { nowMs: () => clock.wallMs(), setTimer: (callback, ms) => clock.setTimer(ms, callback) },
  });
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-test-'));
  const kubeconfig = async (user: string): Promise<string> => {
    const file = join(folder, user);
    await writeFile(file, api.kubeconfig(user), { mode: 0o600 });
    return file;
  };

  const client = new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig: await kubeconfig('tester') }) });
  const known = [...new Set([...specs.flatMap(kindsOf), ...kinds])];
  const complaints = new Complaints(process.logger);
  const objects = new TestObjects(client, known, complaints);
  const webhooks = hasWebhooks(specs)
    ? await (await import('../webhooks/local-webhooks.ts')).serveWebhooksLocally(specs, complaints)
    : undefined;
  const close = async (): Promise<void> => {
    await client[Symbol.asyncDispose]();
    await api.stop();
    await webhooks?.[Symbol.asyncDispose]();
    await rm(folder, { recursive: true, force: true });
  };
  try {
    await objects.install(definitions, webhooks?.manifests);
    if (rights === 'manifests') await objects.grant('operator', (await manifestsOf(operator)).objects);
  } catch (error) {
    await close(); // the server would keep the process of the test alive
    throw error;
  }

  // Controllers lead after the first list. Until the watch is open, too, a change made since that list is not in the queue.
  const isWatching = (): boolean =>
    specs.flatMap(kindsOf).every((kind) => {
      const requests = api.trace.requests({
        user: 'operator',
        resource: [kind.plural, groupOf(kind)].filter(Boolean).join('.'),
      });
      const isListed = requests.some(({ verb, code }) => verb === 'list' && code === 200);
      return !isListed || requests.some(({ verb }) => verb === 'watch');
    });
  const isStarted = (): boolean => complaints.leadingCount >= controllers.length && isWatching();
  const workload = new Workload({ isStarted, startMs: withinMs }, process.metrics);
  const stop = new AbortController();
  const run = runControllers(
    controllers,
    { ...process, probes: false, logger: complaints.logger, metrics: workload.registry, webhooks },
    { kubeconfig: await kubeconfig('operator'), signal: stop.signal },
    clock,
  );
  /** Rejects if the operator fails, so that every wait fails with it. */
  const failed = run.then(() => new Promise<never>(() => {}));
  failed.catch(() => {});
  const rbac = (): RightsReport => reportRights(specs, api.trace.requests({ user: 'operator' }));

  return {
    api,
    apply: (manifest) => objects.apply(manifest),
    delete: (kind, name, options) => objects.delete(kind, name, options),
    get: (kind, name, options) => objects.get(kind, name, options),
    list: (kind, options) => objects.list(kind, options),
    setStatus: (kind, name, status, options) => objects.setStatus(kind, name, status, options),
    until: (kind, name, condition, options = {}) =>
      Promise.race([failed, objects.until(kind, name, condition, { withinMs, ...options })]),
    untilGone: (kind, name, options = {}) =>
      Promise.race([failed, objects.untilGone(kind, name, { withinMs, ...options })]),
    idle: () => Promise.race([failed, workload.idle()]),
    async advance(by) {
      await Promise.race([failed, workload.idle()]);
      clock.advance(parseDuration(by, 'advance'));
    },
    writes: () =>
      api.trace
        .requests({ user: 'operator' })
        .filter(
          ({ method, code, resource }) =>
            method !== 'GET' && code < 400 && !/^(events|selfsubject\w+)\b/.test(resource),
        )
        .map(({ verb, resource, subresource, namespace, name }) =>
          [verb, [resource, subresource].filter(Boolean).join('/'), [namespace, name].filter(Boolean).join('/')].join(
            ' ',
          ),
        ),
    rbac,
    rights: rbac,
    async [Symbol.asyncDispose]() {
      stop.abort(new Error('the test is over'));
      await run.catch(() => {}); // thrown by the wait that it interrupted
      await close();
    },
  };
}

/** Both have the call; the types differ in what it may be called on. */
function manifestsOf<K extends AnyKind>(operator: Operator<K, never> | Manager): Promise<Manifests> {
  return 'add' in operator ? operator.manifests() : operator.manifests();
}
