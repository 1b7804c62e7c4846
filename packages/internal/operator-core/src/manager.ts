/**
 * Several operators in one process: one client, cache, gate, probe server and metrics registry.
 */

import type { Manifests } from '@k8sop/builders';
import { interceptedRun } from '@k8sop/builders/internal/run-interception';
import type { Election } from '@k8sop/leader-election';
import { type AnyKind, type Duration, type LeadershipGate, type Logger, RuntimeError } from '@k8sop/runtime';
import { type ManagedController, parseDuration } from '@k8sop/runtime/internal';
import type { DeployOptions } from './manifests/deploy-options.ts';
import { assertRecentNode } from './node-version.ts';
import type { Operator } from './operator.ts';
import {
  completeSpec,
  type DeployedSpec,
  keepParts,
  type ManagerSettings,
  type PrometheusRegistry,
  type ProbeOptions,
  processCallsOf,
  type RunOptions,
  settingsOf,
} from './operator-settings.ts';
import { runControllers } from './run-controllers.ts';

/** Options of `manager.add()`. */
export interface AddOptions {
  /** All replicas run it, unfenced. @default false: only the leader */
  readonly everywhere?: boolean;
}

/** Accepts an item of an array of operators, from whose union of kinds TypeScript infers only one. */
// oxlint-disable-next-line typescript/no-explicit-any
type OperatorOfAnyKind = Operator<any, never>;

/** Immutable: each call returns a new manager, and nothing happens before `run()`. */
export class Manager {
  /** `k8sop-manifests check` reports the discarded calls of a class with this mark. Never present at run time. */
  declare protected readonly '~immutable': true;
  readonly #settings: ManagerSettings;
  readonly #controllers: readonly ManagedController[];

  /** Describes a manager. */
  constructor(settings: ManagerSettings);
  /** @internal */
  constructor(settings: ManagerSettings, controllers: readonly ManagedController[]);
  constructor(settings: ManagerSettings, controllers: readonly ManagedController[] = []) {
    assertRecentNode();
    this.#settings = settings;
    this.#controllers = controllers;
    keepParts(this, { controllers, settings: this.#settings });
  }

  /**
   * Adds a controller. Its process settings, such as its election, probes and logger, belong on the manager, and are an error here.
   * @throws RuntimeError `OPTION_INVALID` for such a setting, or when a controller of that name is there already.
   *
   * @example
   * const manager = new Manager({ name: 'shop' }).add(Operator.for(WebApp).reconcile(reconcile));
   */
  add<K extends AnyKind>(
    operator: Operator<K, never> | OperatorOfAnyKind,
    { everywhere = false }: AddOptions = {},
  ): Manager {
    const settings = settingsOf(operator);
    const spec = completeSpec(settings);
    const ignored = processCallsOf(settings).join(', ');
    if (ignored !== '') {
      const remedy = 'configure the Manager instead, and add the operator without these calls';
      throw new RuntimeError(
        'OPTION_INVALID',
        `manager ${this.#settings.name}: ${spec.name} has ${ignored}; ${remedy}`,
      );
    }
    if (this.#controllers.some((present) => present.spec.name === spec.name)) {
      throw new RuntimeError(
        'OPTION_INVALID',
        `manager ${this.#settings.name}: ${spec.name} is added twice; give each controller of one kind its own name with .named()`,
      );
    }
    return new Manager(this.#settings, [...this.#controllers, { spec, everywhere }]);
  }

  /**
   * Only the elected replica reconciles.
   * @default a Lease in the generated manifests, which then have one replica; elsewhere none, so each process reconciles
   *
   * @example
   * const manager = new Manager({ name: 'shop' }).withLeaderElection(new LeaseElection('shop'));
   */
  withLeaderElection(by: Election | LeadershipGate): Manager {
    return this.#with({ election: by });
  }

  /**
   * The probe server, or false for none. `K8SOP_PROBE_PORT` wins over `port`.
   * @default port 8081
   *
   * @example
   * const manager = new Manager({ name: 'shop' }).probes({ port: 9090 });
   */
  probes(options: ProbeOptions | false): Manager {
    return this.#with({ probes: options });
  }

  /**
   * Where log lines go. Wrap a pino logger in `pinoLogger()`: pino expects the fields before the message, and would otherwise drop them.
   * @default JSON lines on stdout
   *
   * @example
   * const manager = new Manager({ name: 'shop' }).logger(logger);
   */
  logger(logger: Logger): Manager {
    return this.#with({ logger });
  }

  /**
   * The registry that `/metrics` serves, of `@prometheus-io/client` or of prom-client. It may hold series of your own.
   * @default a new one for each `run()`
   *
   * @example
   * const manager = new Manager({ name: 'shop' }).metrics(registry);
   */
  metrics(registry: PrometheusRegistry): Manager {
    return this.#with({ metrics: registry });
  }

  /**
   * How long reconciles in progress may continue after SIGTERM before `ctx.signal` aborts them. The process exits at most 20 s after that,
   * and `manifests()` sets the pod's termination grace period to match.
   * @default '5s'
   *
   * @example
   * const manager = new Manager({ name: 'shop' }).drainTimeout('20s');
   */
  drainTimeout(limit: Duration): Manager {
    return this.#with({ drainTimeoutMs: parseDuration(limit, '.drainTimeout()') });
  }

  /**
   * How long one attempt of a write may take before its outcome counts as unknown. Slow admission webhooks need time.
   * @default '34s', after which the API server itself gives up
   *
   * @example
   * const manager = new Manager({ name: 'shop' }).writeTimeout('1m');
   */
  writeTimeout(limit: Duration): Manager {
    return this.#with({ writeTimeoutMs: parseDuration(limit, '.writeTimeout()') });
  }

  /** As {@link Operator.manifests}, for all operators of this manager in one process; its name is the default name. */
  async manifests(options: DeployOptions = {}): Promise<Manifests> {
    const { operatorManifests } = await import('./manifests/operator-manifests.ts');
    const specs = this.#controllers.map(({ spec }): DeployedSpec => spec);
    return operatorManifests(specs, this.#settings, { ...options, name: options.name ?? this.#settings.name });
  }

  /**
   * Runs until SIGTERM, SIGINT or `signal`, then drains and resolves.
   * @throws RuntimeError `KUBECONFIG_INVALID`, `OPTION_INVALID`, `STATE_CONFLICT`; a failing reconcile never stops the manager.
   */
  async run(options: RunOptions = {}): Promise<void> {
    const settings = { ...this.#settings, deployedAs: this.#settings.name };
    await (interceptedRun(this) ?? runControllers(this.#controllers, settings, options));
  }

  #with(change: Partial<ManagerSettings>): Manager {
    return new Manager({ ...this.#settings, ...change }, this.#controllers);
  }
}
