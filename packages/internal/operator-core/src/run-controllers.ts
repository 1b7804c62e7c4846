/**
 * Runs controllers in this process, from reading the environment to the last drained reconcile: one client, cache, gate, probe server
 * and metrics registry for all of them.
 */
import { asElection, LeaseElection, type OpenElection } from '@k8sop/leader-election';
import {
  type Clock,
  type ClusterAuth,
  HttpKubeClient,
  type Informer,
  type KubeObject,
  type Logger,
  type ObjectKey,
  openClusterAuth,
  type ReplicatedState,
  RuntimeError,
  SharedInformers,
} from '@k8sop/runtime';
import {
  ControllerHost,
  type ManagedController,
  openGate,
  PrometheusMetrics,
  systemClock,
  systemRandom,
  redactingLogger,
  unfailingLogger,
} from '@k8sop/runtime/internal';
import { hasWebhooks, readWebhookEnvironment, type RunningWebhooks, type WebhookEnvironment } from '@k8sop/webhooks';
import { type OperatorEnvironment, readEnvironment } from './env.ts';
import { assertNotDeployed } from './assert-not-deployed.ts';
import { CrdSchemaCheck } from './crd-schema-check.ts';
import { StoredObjectCheck } from './stored-object-check.ts';
import {
  defaultProbePort,
  type DeployedSpec,
  type ManagerSettings,
  type ProbeOptions,
  type MetricsRegistry,
  type RunOptions,
} from './operator-settings.ts';
import { defaultLeaseAuth, reserveDefaultLease } from './default-lease.ts';
import { openDefaultLogger } from './default-logger.ts';
import { exitOnUnhandledSignals, stopOnSignals } from './process-signals.ts';
import { declaredInformers, impliesLease, reconciles, reconcilesAll } from './operator-spec.ts';
import { checkLimits } from './operator-limits.ts';

exitOnUnhandledSignals(process); // on import: a program may take long to reach run()

/** Replaces the kubeconfig for a plan, which has no files and records the writes of each reconcile. */
export interface Connection {
  readonly auth: ClusterAuth;
  readonly Client: typeof HttpKubeClient;
  readonly random?: typeof systemRandom | undefined;
}

interface RunSettings extends ManagerSettings {
  /** The name of the workload beside which this process must not reconcile. Tests and plans have none. */
  readonly deployedAs?: string | undefined;
  /** Webhooks that the caller serves already, such as those of a test. */
  readonly webhooks?: RunningWebhooks | undefined;
  /** False leaves SIGTERM, SIGINT and SIGHUP to the process, as a test needs. @default true */
  readonly stopsOnSignals?: boolean;
}

/**
 * Runs until SIGTERM, SIGINT or `signal`, then drains and resolves. Controllers use `clock`; requests use the system clock.
 * @throws RuntimeError `KUBECONFIG_INVALID`, `OPTION_INVALID`, `STATE_CONFLICT`; errors of single objects never end it.
 */
export async function runControllers(
  controllers: readonly ManagedController[],
  settings: RunSettings,
  { signal, kubeconfig }: RunOptions = {},
  clock: Clock = systemClock,
  connection?: Connection,
): Promise<void> {
  const environment = readEnvironment();
  if (controllers.length === 0) {
    throw new RuntimeError('OPTION_INVALID', `manager ${settings.name} has nothing to run; call .add(operator)`);
  }
  const specs = controllers.map(({ spec }) => spec);
  checkLimits(specs);
  const logger = unfailingLogger(
    settings.logger === undefined ? openDefaultLogger(environment.logLevel) : redactingLogger(settings.logger),
  );
  const stop = new AbortController();
  const onAbort = (): void => stop.abort(signal?.reason);
  const { stopsOnSignals = true, drainTimeoutMs } = settings;
  using _signals = stopsOnSignals
    ? stopOnSignals({ process, clock: systemClock, logger, drainTimeoutMs, stop: (reason) => stop.abort(reason) })
    : undefined;
  const cluster = kubeconfig === undefined ? environment.cluster : { kubeconfig, proxies: environment.cluster.proxies };
  const auth = connection?.auth ?? (await openClusterAuth({ ...cluster, logger }));
  signal?.addEventListener('abort', onAbort, { once: true });
  if (signal?.aborted === true) onAbort();
  try {
    const metrics = new PrometheusMetrics(settings.metrics as MetricsRegistry | undefined);
    const shared = { auth, clock: systemClock, random: connection?.random ?? systemRandom, logger, metrics };
    const { name: userAgent, writeTimeoutMs } = settings;
    const limits = writeTimeoutMs === undefined ? {} : { mutationTimeoutMs: writeTimeoutMs };
    const client = new (connection?.Client ?? HttpKubeClient)({ ...shared, ...limits, userAgent });
    if (environment.isOutsidePod && settings.deployedAs !== undefined && mayOverlap(specs, settings)) {
      await using reader = new HttpKubeClient({ ...shared, userAgent });
      await assertNotDeployed(
        { name: settings.deployedAs, lease: leaseOf(settings, environment) },
        reader,
        stop.signal,
      );
    }
    await using served =
      settings.webhooks === undefined
        ? await serveWebhooks(controllers, { ...shared, client, clock }, stop.signal)
        : undefined;
    const isImplied = impliesLease(specs, settings.election);
    const defaultLease = isImplied && served === undefined ? environment.lease : undefined;
    using _reserved = defaultLease === undefined ? undefined : reserveDefaultLease(defaultLease);
    const electionAuth =
      defaultLease === undefined ? auth : (connection?.auth ?? (await defaultLeaseAuth(environment, auth)));
    // Its own connections and request slots: a renewal must never queue behind the writes of reconciles.
    await using electionClient = new HttpKubeClient({ ...shared, auth: electionAuth, userAgent });
    const by = isImplied ? impliedLease(served, environment) : settings.election;
    await using election = await asElection(by ?? openGate).open({
      ...shared,
      client: electionClient,
      auth: electionAuth,
      clock,
    });
    const all = { ...settings, webhooks: settings.webhooks ?? (served && closedWithLastReplica(served, election)) };
    await runElected(controllers, all, environment, { ...shared, client, clock }, election, stop.signal);
  } finally {
    signal?.removeEventListener('abort', onAbort);
  }
}

/** Whether this process would reconcile the objects of its deployed pods. A gate without a name, as that of `k8sop dev`, decides for itself. */
function mayOverlap(specs: readonly DeployedSpec[], { election }: RunSettings): boolean {
  return specs.some(reconcilesAll) && (election === undefined || asElection(election).name !== undefined);
}

/** The Lease that this process would acquire, if any. */
function leaseOf({ election }: RunSettings, environment: OperatorEnvironment): ObjectKey | undefined {
  const chosen = election ?? impliedLease(undefined, environment);
  if (!(chosen instanceof LeaseElection)) return undefined;
  const { name, namespace = environment.namespace } = chosen.needs();
  return { name, namespace };
}

interface SharedPorts {
  readonly client: HttpKubeClient;
  readonly clock: Clock;
  readonly random: typeof systemRandom;
  readonly logger: Logger;
  readonly metrics: PrometheusMetrics;
}

interface ServedWebhooks extends RunningWebhooks {
  readonly environment: WebhookEnvironment;
}

/** Starts before the election and the caches, which may need conversions. */
async function serveWebhooks(
  controllers: readonly ManagedController[],
  ports: SharedPorts,
  signal: AbortSignal,
): Promise<ServedWebhooks | undefined> {
  const specs = controllers.map(({ spec }) => spec);
  if (!hasWebhooks(specs)) return undefined;
  const environment = readWebhookEnvironment();
  if (environment === undefined) {
    ports.logger.warn('webhooks are not served: K8SOP_WEBHOOK_NAME is not set; deploy with k8sop manifests');
    return undefined;
  }
  const { serveWebhooksInCluster } = await import('@k8sop/webhooks/server');
  return { ...(await serveWebhooksInCluster(specs, environment, ports, signal)), environment };
}

function impliedLease(served: ServedWebhooks | undefined, { lease }: OperatorEnvironment): LeaseElection | undefined {
  if (served !== undefined) return new LeaseElection(served.environment.name).namespace(served.environment.namespace);
  return lease === undefined ? undefined : new LeaseElection(lease);
}

/**
 * A stopping pod serves webhooks until requests go to the other pods. If those stop too, that only delays its replacement, which a
 * StatefulSet creates after it has exited.
 */
function closedWithLastReplica(served: RunningWebhooks, election: OpenElection): RunningWebhooks {
  const { serving } = served;
  if (serving === undefined) return served;
  const close = async (): Promise<void> => {
    const closed = serving.close();
    const allStop = election.allReplicasStop?.().catch(() => false); // the node has failed or stopped
    if (await Promise.race([closed, allStop])) await served[Symbol.asyncDispose]();
    await closed;
  };
  return { ...served, serving: { ...serving, close } };
}

async function runElected(
  controllers: readonly ManagedController[],
  settings: RunSettings,
  environment: OperatorEnvironment,
  ports: SharedPorts,
  election: OpenElection,
  signal: AbortSignal,
): Promise<void> {
  const ownManagers = new Set(controllers.map(({ spec }) => spec.fieldManager));
  const earlierManagers = new Set(controllers.flatMap(({ spec }) => spec.earlier?.fieldManagers ?? []));
  const storedObjects = new StoredObjectCheck(ports.logger);
  const informers = new SharedInformers({
    ...ports,
    ownManagers,
    earlierManagers,
    freeze: !environment.production,
    onInformer: (informer) => storedObjects.watch(informer),
  });
  const serving = settings.webhooks?.serving;
  const { gate, replicated = noReplication, liveChecks = [], readyChecks = [], pages = {} } = election;
  const { drainTimeoutMs } = settings;
  const probes = probesFor(settings.probes, environment);
  const crdSchemas = new CrdSchemaCheck(
    controllers.map(({ spec }) => spec),
    { ...ports, informers },
  );
  crdSchemas.start(signal);
  const manager = new ControllerHost(
    {
      controllers: controllers.filter(({ spec }) => reconciles(spec)),
      instance: environment.instance,
      election: settings.election && asElection(settings.election).name,
      liveChecks,
      readyChecks: serving === undefined ? [crdSchemas.check, ...readyChecks] : readyChecks,
      serving,
      onStarted: () => {
        const ownInformers = new Map<string, readonly Informer<KubeObject>[]>();
        // This shares the informers of a running controller, and starts those of an operator that has none.
        for (const { spec } of controllers) {
          const own = declaredInformers(spec).map((declared) => informers.acquire(declared).informer);
          ownInformers.set(spec.name, own);
        }
        settings.webhooks?.attach({ client: ports.client, informers, ownInformers });
      },
      pages,
      ...(drainTimeoutMs === undefined ? {} : { drainTimeoutMs }),
      ...(probes === undefined ? {} : { probes }),
    },
    { ...ports, informers, gate, replicated },
  );
  await manager.run({ signal });
}

function probesFor(
  probes: ProbeOptions | false = {},
  { probePort }: OperatorEnvironment,
): { port: number; host?: string } | undefined {
  if (probes === false) return undefined;
  const port = probePort ?? probes.port ?? defaultProbePort;
  return probes.host === undefined ? { port } : { port, host: probes.host };
}

const unavailable = (): Promise<never> =>
  Promise.reject(
    new RuntimeError('REPLICATION_UNAVAILABLE', 'replicated state needs .withLeaderElection(new RaftConfig(…))'),
  );

const noReplication: ReplicatedState = { get: unavailable, list: unavailable, put: unavailable, cas: unavailable };
