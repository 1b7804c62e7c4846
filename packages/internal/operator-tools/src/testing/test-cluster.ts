/** The cluster of a test: an API server with the operator's CRDs, RBAC permissions and webhooks. It outlives restarts of the operator. */
import { type ApiServer, type ApiServerOptions, startApiServer } from '@k8sop/apiserver';
import type { Manifests } from '@k8sop/builders';
import { CustomResourceDefinition } from '@k8sop/builders/kinds';
import { LocalRaft } from '@k8sop/leader-election/tools';
import { checkLimits, type Manager, type Operator, partsOf } from '@k8sop/operator-core';
import {
  type AnyKind,
  type ClusterAuth,
  type Duration,
  HttpKubeClient,
  type KubeObject,
  type Manifestable,
} from '@k8sop/runtime';
import { parseDuration, redactingLogger } from '@k8sop/runtime/internal';
import { hasWebhooks, type OperatorAccess } from '@k8sop/webhooks';
import { ruleWebhooks } from '@k8sop/webhooks/tools';
import { OperatorLog } from './operator-log.ts';
import type { LocalWebhooks } from '@k8sop/webhooks/server';
import { hideClusters } from './hidden-clusters.ts';
import { MovableClock } from './movable-clock.ts';
import { kindsOf } from './rbac-report.ts';
import { TestObjects } from './test-objects.ts';

/** Options of `testOperator`. */
export interface TestOptions {
  /**
   * Further custom resources that the cluster has. Kinds that the operator reconciles, owns, watches or caches are installed automatically if
   * `customResource` or `k8sop-manifests types --own` made them.
   *
   * @example
   * kinds: [WebApp]
   */
  readonly kinds?: readonly AnyKind[];
  /**
   * CustomResourceDefinitions of kinds that do not carry theirs, as `k8sop-manifests import crds.yaml` writes them.
   *
   * @example
   * definitions: [WebApp.crd()]
   */
  readonly definitions?: readonly Manifestable<KubeObject>[];
  /**
   * `manifests`: the operator has only the RBAC permissions that `operator.manifests()` grants, so a test in which it needs more fails.
   * @default all permissions, and a warning at the end of the test if it needed more
   *
   * @example
   * rights: 'manifests'
   */
  readonly rights?: 'all' | 'manifests';
  /**
   * Deployments, Jobs and other workloads get pods, which become ready on simulated nodes. `t.api.simulate` lets them fail or take time.
   * @default false: they stay as the operator writes them
   *
   * @example
   * workloads: true
   */
  readonly workloads?: boolean;
  /**
   * As in a real cluster, each namespace has the ServiceAccount `default` and the ConfigMap `kube-root-ca.crt`, and a pod whose
   * ServiceAccount does not exist is denied.
   * @default false
   *
   * @example
   * serviceAccounts: true
   */
  readonly serviceAccounts?: boolean;
  /**
   * How long to wait for a condition.
   * @default '4s', less than the 5 s after which most runners fail a test
   *
   * @example
   * within: '30s'
   */
  readonly within?: Duration;
}

export interface ClusterOptions extends TestOptions {
  /** Shared by the clusters of one check. The first validates and installs the CRDs, and the others start with its copies. */
  readonly installed?: { crds?: readonly KubeObject[]; manifests?: Manifests; readonly schemas: Map<string, unknown> };
}

export interface TestCluster extends AsyncDisposable {
  readonly api: ApiServer;
  readonly clock: MovableClock;
  readonly objects: TestObjects;
  readonly log: OperatorLog;
  /** Keeps `ctx.replicated` across the operator's restarts. */
  readonly raft: LocalRaft;
  /** The operator's credentials. */
  readonly auth: ClusterAuth;
  readonly webhooks: LocalWebhooks | undefined;
  readonly withinMs: number;
  /** Runs code of the operator, which cannot reach the developer's clusters. */
  readonly confine: <T>(fn: () => T) => T;
}

export async function startTestCluster<K extends AnyKind>(
  operator: Operator<K, never> | Manager,
  options: ClusterOptions,
  clock: MovableClock = new MovableClock(),
  server: ApiServerOptions = {},
): Promise<TestCluster> {
  const { kinds = [], definitions = [], rights = 'all', workloads = false, within = '4s', installed } = options;
  const { controllers, settings } = partsOf(operator);
  const specs = controllers.map(({ spec }) => spec);
  checkLimits(specs);
  const withinMs = parseDuration(within, 'within');
  const manifests = async (): Promise<readonly KubeObject[]> =>
    (installed === undefined ? await manifestsOf(operator) : (installed.manifests ??= await manifestsOf(operator)))
      .objects;
  // Rules exclude the operator's namespace, which only its manifests know.
  const rules = specs.flatMap(ruleWebhooks);
  const deployed = rules.length === 0 ? [] : await manifests();
  const account = deployed.find(({ kind }) => kind === 'ServiceAccount')?.metadata;
  const api = await startApiServer({
    // In a cluster, the pods that a handler receives have the volume and the mounts of their token.
    serviceAccounts: options.serviceAccounts === true || (rules.some(({ kind }) => kind.kind === 'Pod') && 'tokens'),
    ...server,
    objects: installed?.crds ?? [],
    auth: rights === 'all' ? 'allow' : 'rbac',
    tokens: { tester: { name: 'tester', groups: ['system:masters'] }, operator: { name: 'operator' } },
    workloads: workloads && (server.workloads ?? true),
    clock: { nowMs: () => clock.wallMs(), setTimer: (callback, ms) => clock.setTimer(ms, callback) },
  });
  const tester = authOf(api, 'tester');
  const client = new HttpKubeClient({ auth: tester });
  const known = [...new Set([...specs.flatMap(kindsOf), ...kinds])];
  const log = new OperatorLog(settings.logger);
  const objects = new TestObjects(client, tester, known, log);
  const hidden = await hideClusters();
  const confine = <T>(fn: () => T): T => hidden.run(api.url, fn);
  const serveWebhooks = async (): Promise<LocalWebhooks> =>
    (await import('@k8sop/webhooks/server')).serveWebhooksLocally(specs, {
      logger: redactingLogger(log.logger),
      namespace: account?.namespace,
      deployedName: account?.name,
      serverResult: (object, request) => api.defaulted(object, request),
    });
  let webhooks: LocalWebhooks | undefined;
  const close = async (): Promise<void> => {
    hidden.release();
    await client[Symbol.asyncDispose]();
    await api.stop();
    await webhooks?.[Symbol.asyncDispose]();
  };
  try {
    if (hasWebhooks(specs)) webhooks = await confine(serveWebhooks);
    if (installed?.crds === undefined) await objects.install(definitions);
    // `definitions` may also hold other objects.
    else
      for (const one of definitions)
        if (!('kind' in one) || one.kind !== CustomResourceDefinition.kind) await objects.apply(one);
    if (installed !== undefined) installed.crds ??= await objects.list(CustomResourceDefinition);
    for (const object of webhooks?.manifests ?? []) await objects.apply(object);
    if (rights === 'manifests') await objects.grant('operator', await manifests());
  } catch (error) {
    await close(); // the server would keep the process of the test alive
    throw error;
  }
  const auth = authOf(api, 'operator');
  return {
    api,
    clock,
    objects,
    log,
    raft: new LocalRaft(),
    auth,
    webhooks: webhooks && reattachable(webhooks),
    withinMs,
    confine,
    [Symbol.asyncDispose]: close,
  };
}

function authOf(api: ApiServer, user: string): ClusterAuth {
  const credentials = { server: api.url, tls: { ca: api.ca }, headers: { authorization: `Bearer ${api.token(user)}` } };
  return { credentials: async () => credentials, refresh: async () => false };
}

/** The webhooks use the client and the caches of the process that started last. */
function reattachable(webhooks: LocalWebhooks): LocalWebhooks {
  const latest = {} as OperatorAccess;
  return { ...webhooks, attach: (access) => webhooks.attach(Object.assign(latest, access)) };
}

/** Both have the method, but with different `this` types. */
function manifestsOf<K extends AnyKind>(operator: Operator<K, never> | Manager): Promise<Manifests> {
  return 'add' in operator ? operator.manifests() : operator.manifests();
}
