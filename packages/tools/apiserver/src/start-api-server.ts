/** The entry: starts a Kubernetes API server inside this process. */
import { isIPv6 } from 'node:net';
import { defaultedObject } from './admission/mutate-object.ts';
import { WebhookClient } from './admission/webhooks/webhook-client.ts';
import { RoleAuthorizer } from './authorization/role-authorizer.ts';
import { accountOf } from './authorization/service-account-user.ts';
import { bootstrapObjects } from './controllers/bootstrap-objects.ts';
import { bootstrapRoles } from './controllers/bootstrap-roles.ts';
import { type ClusterController, clusterControllers } from './controllers/cluster-controllers.ts';
import { CrdController, crdCollection } from './controllers/crd-controller.ts';
import { KeyedWorker } from './controllers/keyed-worker.ts';
import { publishEndpoints } from './controllers/server-endpoints.ts';
import { loadCopies } from './copied-objects.ts';
import { ApiServerError } from './errors.ts';
import { OpenApiCatalog } from './openapi/open-api-catalog.ts';
import { type ApiServerOptions, type ResolvedOptions, resolveOptions, shownOptions } from './options.ts';
import type { ApiCore } from './rest/api-core.ts';
import { ApiHandler } from './rest/api-handler.ts';
import { AtomicSteps } from './rest/atomic-steps.ts';
import { AccountTokens, issuer } from './rest/auth/account-tokens.ts';
import { Authenticator } from './rest/auth/authenticator.ts';
import { Authorizer, type DenyRule } from './rest/auth/authorizer.ts';
import { encodeKubeconfig } from './rest/auth/kubeconfig.ts';
import { type Fault, type FaultAction, FaultInjector, type FaultMatch } from './rest/http/fault-injector.ts';
import { HttpTransport, type TransportTls } from './rest/http/http-transport.ts';
import { RequestCounts } from './rest/http/request-counts.ts';
import { RequestTrace } from './rest/http/request-trace.ts';
import { type CertificateAuthority, createCertificateAuthority } from './rest/http/serving-certificates.ts';
import { Discovery } from './rest/read/discovery.ts';
import { qualified } from './rest/reply/status-error.ts';
import type { RequestInfo } from './rest/request-info.ts';
import { ResourceRegistry } from './rest/resource/resource-registry.ts';
import { serveBuiltins } from './rest/resource/serve-builtins.ts';
import type { ServerSnapshot } from './server-snapshot.ts';
import type { Clock } from './store/clock.ts';
import type { KubeObject } from './store/kube-object.ts';
import { ObjectStore } from './store/object-store.ts';
import { WatchHub } from './watch/watch-hub.ts';
import type { ContainerBehaviour, ContainerMatch, Simulation } from './workloads/node/container-behaviour.ts';
import type { Workloads } from './workloads/workloads.ts';

/** Selects the watches that `closeWatches` closes. An absent field matches everything. */
export interface WatchFilter {
  /** `pods`, `deployments.apps`. */
  readonly resource?: string;
  readonly namespace?: string;
}

/** A running server. Stops with `stop()` or `await using`. */
export interface ApiServer extends AsyncDisposable {
  /** `https://127.0.0.1:PORT` */
  readonly url: string;
  readonly port: number;
  /** PEM of the CA that signed the server's certificate; '' without TLS. */
  readonly ca: string;
  /** The CA, which issues certificates. Pass it to a server that replaces this one. `undefined` without TLS. */
  readonly authority: CertificateAuthority | undefined;
  readonly clock: Clock;
  /** The last requests, oldest first. */
  readonly trace: Pick<RequestTrace, 'requests' | 'clear'>;
  /**
   * YAML for a user that has a token, or for a ServiceAccount (`system:serviceaccount:NAMESPACE:NAME`).
   * @default the first user. Throws APISERVER_USER_UNKNOWN.
   */
  kubeconfig(user?: string): string;
  /** A bearer token of that user or ServiceAccount. @default the first user. Throws APISERVER_USER_UNKNOWN. */
  token(user?: string): string;
  /** Makes matching requests fail until removed or used up. */
  inject(match: FaultMatch, action: FaultAction): Fault;
  /**
   * Decides what matching containers do on simulated nodes, until it is removed. Later calls override earlier ones.
   * Throws APISERVER_OPTION_INVALID unless the server was started with `workloads`, and for malformed durations.
   */
  simulate(match: ContainerMatch, behaviour: ContainerBehaviour): Simulation;
  /** Replaces the user's deny rules; `[]` removes them. */
  deny(user: string, rules: readonly DenyRule[]): void;
  /**
   * The object as the server decodes, prunes and defaults it; nothing is validated or stored. With `plugins`, the built-in admission
   * plugins also extend it as on create, for example with the token of a pod's service account.
   */
  defaulted<T extends object>(object: T, options?: { readonly plugins?: boolean }): T;
  /** Compacts the history: older watches and continue tokens get 410. */
  compact(): void;
  /** Closes matching watches cleanly, and returns their number. */
  closeWatches(filter?: WatchFilter): number;
  snapshot(): ServerSnapshot;
  /** Restores a snapshot's objects and closes all watches. The revision counter never goes back. */
  restore(snapshot: ServerSnapshot): void;
  /**
   * Closes all connections, stops listening, and listens again on the same port with the same state, like a server
   * process that is restarted over the same etcd. `whileDown` runs in between.
   */
  restart(whileDown?: () => Promise<void>): Promise<void>;
  /** Restores the initial objects and deny rules, clears faults and the trace, and closes all watches. */
  reset(): Promise<void>;
  /** Closes all connections. Idempotent. */
  stop(): Promise<void>;
}

/**
 * Starts a server and resolves once it serves requests.
 *
 * Guarantees: nothing is read from or written to disk, and only `host` is listened on.
 * @throws ApiServerError code APISERVER_OPTION_INVALID or APISERVER_LISTEN_FAILED.
 */
export async function startApiServer(options: ApiServerOptions = {}): Promise<ApiServer> {
  const resolved = resolveOptions(options);
  const server = new RunningServer(resolved);
  await server.start();
  return server;
}

/** One day, enough for the longest test. */
const accountTokenSeconds = 86_400;

class RunningServer implements ApiServer {
  readonly clock: Clock;
  readonly trace: RequestTrace;
  readonly #options: ResolvedOptions;
  readonly #core: ApiCore;
  readonly #handler: ApiHandler;
  readonly #authorizer: Authorizer;
  readonly #faults = new FaultInjector();
  readonly #counts = new RequestCounts();
  readonly #worker: KeyedWorker;
  readonly #crds: CrdController;
  readonly #controllers: readonly ClusterController[];
  #workloads: Workloads | undefined;
  #authority: CertificateAuthority | undefined;
  #tls: TransportTls | undefined;
  #transport: HttpTransport | undefined;
  #port = 0;
  #initial: ServerSnapshot | undefined;

  constructor(options: ResolvedOptions) {
    this.#options = options;
    this.clock = options.clock;
    this.trace = new RequestTrace(options.traceSize);
    const { clock, random } = options;
    const store = new ObjectStore({ history: options.history, nowMs: () => clock.nowMs() });
    const registry = new ResourceRegistry(serveBuiltins(store));
    const roles = options.auth === 'rbac' ? new RoleAuthorizer(store) : undefined;
    this.#authorizer = new Authorizer(roles);
    const watches = new WatchHub(clock, () => store.revision);
    const tokens = new AccountTokens(store, clock, random);
    const steps = new AtomicSteps(clock, random);
    store.subscribe(() => steps.committed());
    store.subscribe((_, { type, entry, previous }) =>
      options.onChange?.({ before: previous?.object, after: type === 'DELETED' ? undefined : entry.object }),
    );
    this.#core = {
      store,
      registry,
      watches,
      authorizer: this.#authorizer,
      tokens,
      serviceAccounts: options.serviceAccounts,
      steps,
      webhooks: new WebhookClient({
        clock,
        services: options.services,
        inProcess: options.conversionWebhooks,
        hasService: (key) => store.collection('services').get(key) !== undefined,
      }),
      clock: steps.clock,
      random: steps.random,
    };
    this.#applyDenials();
    this.#handler = new ApiHandler(this.#core, new Authenticator(options.tokens, tokens), {
      discovery: new Discovery(registry),
      registry,
      tokens,
      openApi: new OpenApiCatalog({
        generation: () => registry.generation,
        resources: () => [...registry.all()].map(({ info, custom }) => ({ info, customSchema: custom?.openApiSchema })),
      }),
      diagnostics: {
        registry,
        watches,
        requests: this.#counts,
        startedMs: clock.nowMs(),
        clock,
        flags: shownOptions(options),
      },
      serverAddress: () => this.#address,
    });
    this.#worker = new KeyedWorker(steps, options.onError);
    this.#crds = new CrdController(this.#core, registry.builtin(crdCollection));
    this.#controllers = clusterControllers(this.#core, this.#worker, options, () => this.#authority);
  }

  async start(): Promise<void> {
    const { snapshot, tls, authority, clock, host } = this.#options;
    if (tls) {
      this.#authority = authority ?? createCertificateAuthority(clock.nowMs());
      this.#tls = { serving: await this.#authority.issueServing(host), clientCa: this.#authority.certificate };
    }
    if (snapshot !== undefined) this.#core.store.restore(snapshot.store);
    if (this.#options.objects.length > 0) loadCopies(this.#core, this.#options.objects);
    this.#authorizer.roles?.resync();
    await this.#core.steps.run(() => {
      bootstrapObjects(this.#core);
      if (this.#authorizer.roles !== undefined) bootstrapRoles(this.#core);
    });
    this.#crds.start(this.#worker);
    for (const controller of this.#controllers) controller.start();
    await this.#startWorkloads();
    await this.#listen(this.#options.port);
    publishEndpoints(this.#core, host, this.#port);
    this.#initial = this.snapshot();
  }

  /** The workload controllers are imported only when they are enabled. */
  async #startWorkloads(): Promise<void> {
    const { workloads, onError } = this.#options;
    if (workloads === undefined) return;
    const { Workloads } = await import('./workloads/workloads.ts');
    this.#workloads = new Workloads(this.#core, workloads, onError);
    await this.#workloads.start();
  }

  get url(): string {
    return `${this.#options.tls ? 'https' : 'http'}://${this.#address}`;
  }

  /** As in a URL. */
  get #address(): string {
    const { host } = this.#options;
    return `${isIPv6(host) ? `[${host}]` : host}:${this.#port}`;
  }

  get port(): number {
    return this.#port;
  }

  get ca(): string {
    return this.#authority?.certificate ?? '';
  }

  get authority(): CertificateAuthority | undefined {
    return this.#authority;
  }

  token(user?: string): string {
    for (const [token, { name }] of Object.entries(this.#options.tokens)) {
      if (user === undefined || user === name) return token;
    }
    const account = accountOf(user ?? '');
    const known = this.#core.store.collection('serviceaccounts').get(`${account?.namespace}/${account?.name}`);
    if (known !== undefined) {
      const request = { audiences: [issuer], expirationSeconds: accountTokenSeconds, boundTo: undefined };
      return this.#core.tokens.issue({ account: known.object, ...request });
    }
    const remedy = account === undefined ? 'add it to option tokens' : 'create the ServiceAccount first';
    throw new ApiServerError('APISERVER_USER_UNKNOWN', `no token belongs to user ${user ?? ''}; ${remedy}`);
  }

  kubeconfig(user?: string): string {
    const token = this.token(user);
    const account = accountOf(user ?? '');
    return encodeKubeconfig({
      url: this.url,
      ca: this.#options.tls ? this.ca : undefined,
      user: this.#options.tokens[token]?.name ?? user ?? '',
      credentials: { token },
      namespace: account?.namespace ?? 'default',
    });
  }

  inject(match: FaultMatch, action: FaultAction): Fault {
    return this.#faults.inject(match, action);
  }

  simulate(match: ContainerMatch, behaviour: ContainerBehaviour): Simulation {
    if (this.#workloads === undefined) {
      throw new ApiServerError(
        'APISERVER_OPTION_INVALID',
        'option workloads is false: api.simulate() needs a server started with workloads: true',
      );
    }
    try {
      return this.#workloads.simulate(match, behaviour);
    } catch (cause) {
      throw new ApiServerError('APISERVER_OPTION_INVALID', `behaviour of containers: ${(cause as Error).message}`, {
        cause,
      });
    }
  }

  deny(user: string, rules: readonly DenyRule[]): void {
    this.#authorizer.setDenials(user, rules);
  }

  defaulted<T extends object>(object: T, { plugins = false } = {}): T {
    return defaultedObject(this.#core, object as KubeObject, plugins) as T;
  }

  compact(): void {
    this.#core.store.compact();
  }

  closeWatches(filter: WatchFilter = {}): number {
    return this.#core.watches.close((label) => {
      const info = label as RequestInfo;
      const resource = qualified(info.group, info.resource);
      if (filter.resource !== undefined && filter.resource !== resource) return false;
      return filter.namespace === undefined || filter.namespace === info.namespace;
    });
  }

  snapshot(): ServerSnapshot {
    this.#worker.run();
    return { store: this.#core.store.snapshot() };
  }

  restore(snapshot: ServerSnapshot): void {
    this.#core.watches.close(() => true);
    const crds = this.#core.store.collection(crdCollection);
    const known: string[] = [];
    crds.forEach(undefined, (entry) => known.push(entry.key));
    this.#core.store.restore(snapshot.store);
    publishEndpoints(this.#core, this.#options.host, this.#port);
    this.#crds.resync(known);
    this.#authorizer.roles?.resync();
    for (const controller of this.#controllers) controller.resync?.();
    this.#workloads?.resync();
  }

  async restart(whileDown?: () => Promise<void>): Promise<void> {
    await this.#transport?.close();
    await whileDown?.();
    await this.#listen(this.#port);
  }

  async reset(): Promise<void> {
    this.#faults.clear();
    this.#workloads?.endSimulations();
    this.#applyDenials();
    if (this.#initial !== undefined) this.restore(this.#initial);
    this.trace.clear();
    await new Promise((done) => setImmediate(done));
  }

  async stop(): Promise<void> {
    this.#worker.stop();
    this.#workloads?.stop();
    this.#crds.stop();
    this.#core.webhooks.close();
    const transport = this.#transport;
    this.#transport = undefined;
    await transport?.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #listen(port: number): Promise<void> {
    const { clock, random, host } = this.#options;
    const context = {
      handler: this.#handler,
      watches: this.#core.watches,
      faults: this.#faults,
      trace: this.trace,
      counts: this.#counts,
      clock,
      random,
    };
    const transport = new HttpTransport(context, this.#tls);
    try {
      this.#port = await transport.listen(port, host);
    } catch (cause) {
      throw new ApiServerError('APISERVER_LISTEN_FAILED', `can't listen on ${host}:${port}; choose another port`, {
        cause,
      });
    }
    this.#transport = transport;
  }

  #applyDenials(): void {
    for (const { name, deny } of Object.values(this.#options.tokens)) this.#authorizer.setDenials(name, deny ?? []);
  }
}
