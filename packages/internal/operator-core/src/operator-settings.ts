/** An operator's settings, kept outside of its public API so that `Manager` can read them. */

import type { Election } from '@k8sop/leader-election';
import {
  type AnyKind,
  desiredStateChanged,
  type KindsIn,
  type KubeConfigLike,
  type LeadershipGate,
  type Logger,
  RuntimeError,
} from '@k8sop/runtime';
import {
  controllerDefaults,
  controllerName,
  type ControllerSpec,
  defaultFieldManager,
  defaultFinalizer,
  type IndexedKind,
  isDefinedKind,
  type ManagedController,
  type PrometheusMetrics,
} from '@k8sop/runtime/internal';
import { conversionFailureOf, originalVersionOf } from '@k8sop/webhooks';
import type { LimitedSpec } from './operator-limits.ts';
import type { OperatorSpec } from './operator-spec.ts';

export const defaultProbePort = 8081;

/** Options of `.probes()`: where health checks and metrics are served. */
export interface ProbeOptions {
  /** 0 picks a free port, which is logged. @default 8081 */
  readonly port?: number;
  /** Address to listen on. @default every interface, which kubelet needs */
  readonly host?: string;
}

/** A `Registry` of `@prometheus-io/client`. */
export type MetricsRegistry = PrometheusMetrics['registry'];

/** The members that k8sop uses of a `Registry` of `@prometheus-io/client` or of prom-client. */
export interface PrometheusRegistry {
  readonly contentType: string;
  metrics(): Promise<string>;
  registerMetric(metric: never): void;
  getSingleMetric(name: string): unknown;
  getMetricsAsArray(): readonly { readonly name: string }[];
  removeSingleMetric(name: string): void;
}

/** Settings of the process rather than of one controller. */
export interface ProcessSettings {
  readonly probes?: ProbeOptions | false;
  readonly election?: Election | LeadershipGate;
  readonly logger?: Logger;
  readonly metrics?: PrometheusRegistry;
  readonly drainTimeoutMs?: number;
  readonly writeTimeoutMs?: number;
}

/** The argument of `new Manager()`. */
export interface ManagerSettings extends ProcessSettings {
  /** Names the manager in logs and in its `User-Agent`. */
  readonly name: string;
}

/** Options of `.run()`. */
export interface RunOptions {
  /**
   * Stops the operator like SIGTERM.
   *
   * @example
   * signal: AbortSignal.timeout(60_000)
   */
  readonly signal?: AbortSignal;
  /**
   * Path of a kubeconfig, or a `KubeConfig` of `@kubernetes/client-node`; wins over `KUBECONFIG` and the pod's service account.
   *
   * @example
   * kubeconfig: 'staging.kubeconfig'
   */
  readonly kubeconfig?: string | KubeConfigLike;
}

/** An RBAC verb, for `.uses()`. */
export type Verb =
  | 'get'
  | 'list'
  | 'watch'
  | 'create'
  | 'update'
  | 'patch'
  | 'delete'
  | 'deletecollection'
  /** For roles: to write bindings to them without holding the permissions that they grant. */
  | 'bind'
  /** Of roles: to write some that grant more than the operator may do. */
  | 'escalate';

/** Verbs that the API server checks while it admits another request. No request has them. */
export const admissionVerbs: readonly UsedVerb[] = ['bind', 'escalate', 'use', 'approve', 'sign', 'impersonate'];

/** A verb for a kind that `.uses()` names: also those of security policies, certificate signers and identities. */
export type UsedVerb = Verb | 'use' | 'approve' | 'sign' | 'impersonate';

/** The verbs of requests, in the order of a role's rules. */
export const requestVerbs: readonly UsedVerb[] = [
  'get',
  'list',
  'watch',
  'create',
  'update',
  'patch',
  'delete',
  'deletecollection',
];

/** Narrows what {@link Operator.uses} declares. */
export interface UseOptions {
  /** Such as `scale` of Deployments, or `eviction` of Pods. @default the objects themselves */
  readonly subresource?: string;
  /** Only objects of these names. `create` cannot be narrowed so. @default all */
  readonly names?: readonly string[];
}

/** Requests that handlers make for a kind, beyond what `.owns()`, `.watches()` and `.caches()` imply. */
export interface Use extends UseOptions {
  readonly kind: AnyKind;
  readonly verbs: readonly Verb[];
}

/** A controller, with the settings that only its manifests need. */
export interface DeployedSpec extends LimitedSpec, OperatorSpec {
  /** The argument of `.named()`. */
  readonly label?: string;
  readonly uses?: readonly (Omit<Use, 'verbs'> & { readonly verbs: readonly UsedVerb[] })[];
  readonly usedGroups?: readonly (KindsIn & UseOptions & { readonly verbs: readonly string[] })[];
}

/** The names under which the cluster knows a controller. An absent one is derived from the name, or from the kind. */
export interface Identity {
  readonly name?: string;
  /** `true`: the derived finalizer. */
  readonly finalizer?: string | true;
  readonly fieldManager?: string;
  /** The default of `DeployOptions.name`. */
  readonly deployAs?: string;
}

type Derived = 'reconcile' | 'name' | 'label' | 'finalizer' | 'fieldManager';

export interface OperatorSettings {
  readonly spec: Omit<DeployedSpec, Derived> & { readonly reconcile?: ControllerSpec['reconcile'] };
  readonly identity: Identity;
  readonly process: ProcessSettings;
}

const settingsByOperator: WeakMap<object, OperatorSettings> = new WeakMap();

/** Attaches settings to an operator; once, in its constructor. */
export function keepSettings(operator: object, settings: OperatorSettings): void {
  settingsByOperator.set(operator, settings);
}

/** The settings attached to an operator. */
export function settingsOf(operator: object): OperatorSettings {
  const settings = settingsByOperator.get(operator);
  if (settings !== undefined) return settings;
  throw new RuntimeError(
    'OPTION_INVALID',
    'expected an Operator of this copy of @k8sop/operator. If the value is an Operator, the project has two copies, which ' +
      '"npm ls k8sop @k8sop/operator" lists: install either k8sop or the @k8sop/* packages, all in one version',
  );
}

/** The controllers and settings of one process. */
export interface ProcessParts {
  readonly controllers: readonly ManagedController[];
  readonly settings: ManagerSettings;
}

const partsByManager: WeakMap<object, ProcessParts> = new WeakMap();

/** Attaches its parts to a manager; once, in its constructor. */
export function keepParts(manager: object, parts: ProcessParts): void {
  partsByManager.set(manager, parts);
}

/** The controllers and settings of an operator or a manager. */
export function partsOf(runnable: object): ProcessParts {
  const parts = partsByManager.get(runnable);
  if (parts !== undefined) return parts;
  const settings = settingsOf(runnable);
  const spec = completeSpec(settings);
  return { controllers: [{ spec }], settings: { name: spec.name, ...settings.process } };
}

/** @throws RuntimeError `OPTION_INVALID` for a JavaScript caller who left out `.reconcile()`. */
export function completeSpec({ spec, identity }: OperatorSettings): DeployedSpec {
  const { reconcile, kind } = spec;
  const needsController =
    [spec.owns, spec.ownedGroups ?? [], spec.sources ?? [], spec.indexes].flat().length > 0 ||
    identity.finalizer !== undefined;
  if (reconcile === undefined && (spec.rules === undefined || needsController)) {
    const hasHandlers = (spec.rules ?? spec.validators ?? spec.defaulters) !== undefined;
    const hint =
      '; webhooks alone need .mutate(kind, …) or .validate(kind, …), and no children, sources, indexes or finalizer';
    throw new RuntimeError(
      'OPTION_INVALID',
      `operator of ${kind.kind}: .reconcile() is missing${hasHandlers ? hint : ''}`,
    );
  }
  if (spec.namespaceSelector !== undefined && spec.namespaces.length > 0) {
    throw new RuntimeError(
      'OPTION_INVALID',
      `operator of ${kind.kind}: .namespaces() and .namespaceSelector() exclude each other; omit one`,
    );
  }
  if (reconcile !== undefined && !isDefinedKind(kind)) assertOwnNames(spec, identity);
  for (const index of spec.indexes) assertCached(spec, index);
  const name = controllerName(kind, identity.name);
  const { fieldManager = defaultFieldManager(name) } = identity;
  const finalizer = identity.finalizer === true ? defaultFinalizer(kind, identity.name) : identity.finalizer;
  return {
    ...spec,
    readsLive: (spec.uses ?? []).map((used) => used.kind),
    extraRequests: spec.uses ?? [],
    ...('conversions' in kind ? { conversionFailureOf, originalVersionOf } : {}),
    ...(reconcile === undefined ? { reconcile: async () => {}, webhooksOnly: true } : { reconcile }),
    name,
    fieldManager,
    ...(identity.name === undefined ? {} : { label: identity.name }),
    ...(finalizer === undefined ? {} : { finalizer }),
  };
}

/** Another operator of a kind that this one does not define would have the same default names. */
function assertOwnNames(spec: OperatorSettings['spec'], { name, fieldManager, finalizer }: Identity): void {
  const { kind, owns, ownedGroups = [] } = spec;
  const deletes = [...owns, ...ownedGroups].some(({ deletable }) => deletable === true);
  const calls = [
    deletes && fieldManager === undefined ? `.fieldManager('${defaultFieldManager(controllerName(kind))}')` : '',
    finalizer === true ? `.withFinalizer('${defaultFinalizer(kind)}')` : '',
  ].join('');
  if (name !== undefined || calls === '') return;
  const problem =
    'another operator of this kind would have the same names, and could delete its children or remove its finalizer';
  const fix = `if it has ever been deployed, keep its names with ${calls}; otherwise call .named('NAME')`;
  throw new RuntimeError('OPTION_INVALID', `operator of ${kind.kind}: ${problem}; ${fix}`);
}

const processCalls: Readonly<Record<keyof ProcessSettings | 'deployAs', string>> = {
  election: '.withLeaderElection()',
  probes: '.probes()',
  logger: '.logger()',
  metrics: '.metrics()',
  drainTimeoutMs: '.drainTimeout()',
  writeTimeoutMs: '.writeTimeout()',
  deployAs: '.deployAs()',
};

/** The calls of an operator that configure its process. */
export function processCallsOf({ process, identity }: OperatorSettings): readonly string[] {
  return Object.entries(processCalls).flatMap(([name, call]) => (name in process || name in identity ? [call] : []));
}

function assertCached({ kind: own, owns, watches }: OperatorSettings['spec'], { name, kind = own }: IndexedKind): void {
  const isCached = [{ kind: own }, ...owns, ...watches].some(
    (cached) => cached.kind.plural === kind.plural && cached.kind.apiVersion === kind.apiVersion,
  );
  if (isCached) return;
  throw new RuntimeError(
    'OPTION_INVALID',
    `operator of ${own.kind}: .index(${kind.kind}, ${JSON.stringify(name)}) needs ${kind.kind} in .owns(), .watches() or .caches()`,
  );
}

/** The settings of a new operator of `kind`. */
export function defaultSettings(kind: AnyKind): OperatorSettings {
  return {
    spec: {
      ...controllerDefaults,
      kind,
      owns: [],
      watches: [],
      predicate: desiredStateChanged,
      namespaces: [],
      indexes: [],
    },
    identity: {},
    process: {},
  };
}
