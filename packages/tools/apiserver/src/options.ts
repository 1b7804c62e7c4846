/** The options of a server, with their validation and defaults. */
import { isIPv6 } from 'node:net';
import { ApiServerError } from './errors.ts';
import type { AuthorizationMode, DenyRule } from './rest/auth/authorizer.ts';
import type { CertificateAuthority } from './rest/http/serving-certificates.ts';
import type { ServerSnapshot } from './server-snapshot.ts';
import { type Clock, systemClock } from './store/clock.ts';
import type { HistoryLimits } from './store/history-ring.ts';
import type { KubeObject } from './store/kube-object.ts';
import { type RandomSource, seededRandom, systemRandom } from './store/random-source.ts';
import type { WorkloadOptions } from './workloads/workloads.ts';

/** The user that a bearer token authenticates as. */
export interface TokenUserOptions {
  readonly name: string;
  /** `system:masters` may do everything. @default [] */
  readonly groups?: readonly string[];
  /** Shown by `kubectl auth whoami` and the like. @default none */
  readonly uid?: string;
  /** Requests that are forbidden to this user, in either `auth` mode. `api.deny` changes it later. @default [] */
  readonly deny?: readonly DenyRule[];
}

/** One commit, with the object as it is stored. The objects are shared with the server: do not modify them. */
export interface StoredChange {
  /** Undefined if the object was created. */
  readonly before: object | undefined;
  /** Undefined if the object was deleted. */
  readonly after: object | undefined;
}

/** A built-in controller that the server can run. */
export type ControllerName =
  'namespaces' | 'garbage-collector' | 'cluster-roles' | 'quotas' | 'certificates' | 'policies';

/** Options of `startApiServer()`. */
export interface ApiServerOptions {
  /** TCP port on loopback; 0 picks a free port. @default 0 */
  readonly port?: number;
  /** Address to listen on. @default '127.0.0.1' */
  readonly host?: string;
  /** HTTPS with a generated CA (HTTP/2 and HTTP/1.1), or plain HTTP/1.1. @default true */
  readonly tls?: boolean;
  /** The CA that issues certificates. Pass an earlier server's `api.authority` to replace that server. @default a new CA */
  readonly authority?: CertificateAuthority | undefined;
  /**
   * `allow`: every authenticated user may do everything. `rbac`: RBAC applies, starting with the default roles of a
   * cluster; `system:masters` may do everything. @default 'allow'
   */
  readonly auth?: AuthorizationMode;
  /** Bearer tokens. @default one random token for user `admin` in `system:masters` */
  readonly tokens?: Readonly<Record<string, TokenUserOptions>>;
  /** Controllers that run in the server. CustomResourceDefinitions are always served. @default 'default' (all) */
  readonly controllers?: 'default' | 'none' | readonly ControllerName[];
  /**
   * ServiceAccounts as in a cluster: each namespace has the ServiceAccount `default` and the ConfigMap `kube-root-ca.crt`, and pods
   * whose ServiceAccount does not exist are denied. Secrets of type `kubernetes.io/service-account-token` get their token. With
   * `controllers: 'none'`, all of these have to be created. With `'tokens'`, none is created or required, but pods get their token.
   * @default false
   */
  readonly serviceAccounts?: boolean | 'tokens';
  /**
   * Runs the workload controllers, which create pods, and simulated nodes, which report the pods' status. No container
   * runs. `api.simulate` decides what containers do.
   * @default false
   */
  readonly workloads?: boolean | WorkloadOptions;
  /**
   * The URLs of the Services behind webhooks: `{ 'ops/my-webhook': 'https://127.0.0.1:9443' }`. Their certificates are for
   * `my-webhook.ops.svc`, as in a cluster.
   * @default none: no Service has an endpoint
   */
  readonly services?: Readonly<Record<string, string>>;
  /**
   * Conversion webhooks in this process, by their `clientConfig.url`. A function turns the JSON of a ConversionReview into that of its
   * response, which is several times faster than HTTPS. The map may change while the server runs. @default none
   */
  readonly conversionWebhooks?: ReadonlyMap<string, (review: string) => string>;
  /** @default the system's clock */
  readonly clock?: Clock;
  /** Seed for uids and generated names. @default true randomness */
  readonly random?: number;
  /** Events kept per resource for watches that start in the past. @default 10,000 events, 5 minutes */
  readonly history?: Partial<HistoryLimits>;
  /** State to start from, as `api.snapshot()` returned it, of this or another server. @default an empty cluster */
  readonly snapshot?: ServerSnapshot;
  /**
   * Objects copied from another cluster, with the CRDs of their kinds. They are loaded verbatim, without admission: UID,
   * resourceVersion, timestamps, status and managedFields stay. Owners that are not among them count as present. @default none
   */
  readonly objects?: readonly object[];
  /** Called synchronously for every commit. It must not throw. @default none */
  readonly onChange?: (change: StoredChange) => void;
  /** The number of requests that `api.trace` keeps. Integer ≥ 0. @default 10,000 */
  readonly traceSize?: number;
  /** Called with internal errors that belong to no request. @default ignored */
  readonly onError?: (error: unknown) => void;
}

export interface ResolvedOptions {
  readonly port: number;
  readonly host: string;
  readonly tls: boolean;
  readonly authority: CertificateAuthority | undefined;
  readonly auth: AuthorizationMode;
  readonly tokens: Readonly<Record<string, TokenUserOptions>>;
  readonly controllers: readonly ControllerName[];
  readonly serviceAccounts: boolean | 'tokens';
  readonly workloads: WorkloadOptions | undefined;
  readonly services: Readonly<Record<string, string>>;
  readonly conversionWebhooks: ApiServerOptions['conversionWebhooks'];
  readonly clock: Clock;
  readonly random: RandomSource;
  readonly history: HistoryLimits;
  readonly snapshot: ServerSnapshot | undefined;
  readonly objects: readonly KubeObject[];
  readonly onChange: ApiServerOptions['onChange'];
  readonly traceSize: number;
  readonly onError: (error: unknown) => void;
}

const allControllers: readonly ControllerName[] = [
  'namespaces',
  'garbage-collector',
  'cluster-roles',
  'quotas',
  'certificates',
  'policies',
];

/** @throws ApiServerError code APISERVER_OPTION_INVALID naming field, value and fix. */
export function resolveOptions(options: ApiServerOptions): ResolvedOptions {
  const port = options.port ?? 0;
  if (!Number.isInteger(port) || port < 0 || port > 65_535) {
    throw optionError('port', port, 'give an integer from 0 (a free port) to 65535');
  }
  const events = options.history?.events ?? 10_000;
  if (!Number.isInteger(events) || events < 1) throw optionError('history.events', events, 'give an integer ≥ 1');
  const ms = options.history?.ms ?? 300_000;
  if (!(ms > 0)) throw optionError('history.ms', ms, 'give milliseconds > 0');
  const traceSize = options.traceSize ?? 10_000;
  if (!Number.isInteger(traceSize) || traceSize < 0) throw optionError('traceSize', traceSize, 'give an integer ≥ 0');
  const random = options.random === undefined ? systemRandom : seededRandom(options.random);
  return {
    port,
    host: canonicalHost(options.host ?? '127.0.0.1'),
    tls: options.tls ?? true,
    authority: options.authority,
    auth: checkAuth(options.auth ?? 'allow'),
    tokens: options.tokens ?? { [systemRandom.uuid()]: { name: 'admin', groups: ['system:masters'] } },
    controllers: resolveControllers(options.controllers ?? 'default'),
    serviceAccounts: options.serviceAccounts ?? false,
    workloads: resolveWorkloads(options.workloads ?? false),
    conversionWebhooks: options.conversionWebhooks,
    services: checkServices(options.services ?? {}),
    clock: options.clock ?? systemClock,
    random,
    history: { events, ms },
    snapshot: options.snapshot,
    objects: (options.objects ?? []) as readonly KubeObject[],
    onChange: options.onChange,
    traceSize,
    onError: options.onError ?? (() => undefined),
  };
}

/** As URLs and certificates write it: `0.0.0.0` for `0`, `::` for `0:0:0:0:0:0:0:0`. */
function canonicalHost(host: string): string {
  const text = `http://${isIPv6(host) ? `[${host}]` : host}`;
  if (!URL.canParse(text)) throw optionError('host', host, 'give an IP address or a host name');
  return new URL(text).hostname.replaceAll(/[[\]]/g, '');
}

/** A misspelt mode would let RBAC tests pass. */
function checkAuth(mode: AuthorizationMode): AuthorizationMode {
  if (mode !== 'allow' && mode !== 'rbac') throw optionError('auth', mode, "choose 'allow' or 'rbac'");
  return mode;
}

function resolveControllers(given: 'default' | 'none' | readonly ControllerName[]): readonly ControllerName[] {
  if (given === 'none') return [];
  if (given === 'default') return allControllers;
  for (const name of given) {
    if (!allControllers.includes(name))
      throw optionError('controllers', name, `choose from ${allControllers.join(', ')}`);
  }
  return given;
}

function resolveWorkloads(given: boolean | WorkloadOptions): WorkloadOptions | undefined {
  if (typeof given === 'boolean') return given ? {} : undefined;
  const { nodes = 1 } = given;
  if (!Number.isInteger(nodes) || nodes < 0) throw optionError('workloads.nodes', nodes, 'give an integer ≥ 0');
  return given;
}

function checkServices(services: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  for (const [name, address] of Object.entries(services)) {
    if (!/^[^/]+\/[^/]+$/.test(name)) throw optionError('services', name, 'name the Service as namespace/name');
    if (!URL.canParse(address) || new URL(address).protocol !== 'https:') {
      throw optionError(`services['${name}']`, address, 'give an address like https://127.0.0.1:9443');
    }
  }
  return services;
}

function optionError(field: string, value: unknown, fix: string): ApiServerError {
  return new ApiServerError('APISERVER_OPTION_INVALID', `option ${field} is ${String(value)}: ${fix}`);
}

/** The options as `/flagz` shows them: no tokens, no addresses of webhooks. */
export function shownOptions(options: ResolvedOptions): Readonly<Record<string, string | number | boolean>> {
  const { host, port, tls, auth, controllers, serviceAccounts, workloads, services, history, traceSize } = options;
  return {
    host,
    port,
    tls,
    auth,
    controllers: controllers.join(','),
    serviceAccounts,
    workloads: workloads !== undefined,
    services: Object.keys(services).join(','),
    'history.events': history.events,
    'history.ms': history.ms,
    traceSize,
  };
}
