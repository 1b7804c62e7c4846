/** Liveness, readiness and startup probes. */
import type { Report } from '../builder-error.ts';
import { checkProbe } from '../check/probe.ts';
import { Fluent } from '../fluent.ts';
import type { V1HTTPGetAction, V1Probe } from '../gen/core/v1.ts';
import { type DurationLike, seconds } from '../values/duration.ts';
import { attempt, type GuardedCalls, listOf, optionsOf } from '../guard-calls.ts';

/** Options of an HTTP probe. */
export interface HttpProbeOptions {
  /** @default 'HTTP' */
  readonly scheme?: 'HTTP' | 'HTTPS';
  /** Request headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Host to connect to. @default the pod's address */
  readonly host?: string;
}

/**
 * A probe: one action, with its period, timeout and thresholds.
 *
 *     Probe.http('/healthz', 8080).initialDelay('5s').period(10)
 *
 * @see https://kubernetes.io/docs/tasks/configure-pod-container/configure-liveness-readiness-startup-probes/
 */
export class Probe extends Fluent<V1Probe> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  private constructor(action: Partial<V1Probe>) {
    super(action);
  }

  /** Succeeds if a GET returns a status from 200 to 399. `port` is a number or a named container port. */
  static http(path: string, port: number | string, options: HttpProbeOptions = {}): Probe {
    return attempt('Probe.http()', () => {
      const { scheme, headers, host } = optionsOf(options);
      const httpGet: V1HTTPGetAction = { path, port };
      if (scheme !== undefined) httpGet.scheme = scheme;
      if (host !== undefined) httpGet.host = host;
      if (headers !== undefined)
        httpGet.httpHeaders = Object.entries(headers).map(([name, value]) => ({ name, value }));
      return new Probe({ httpGet });
    });
  }

  /** Succeeds if a TCP connection opens. */
  static tcp(port: number | string, options: { readonly host?: string } = {}): Probe {
    return new Probe({ tcpSocket: { port, ...optionsOf(options) } });
  }

  /** Succeeds if the command exits 0 inside the container. */
  static exec(command: readonly string[]): Probe {
    return attempt('Probe.exec()', () => new Probe({ exec: { command: listOf(command) } }));
  }

  /** Succeeds if the gRPC health service returns SERVING. `port` is a number. */
  static grpc(port: number, options: { readonly service?: string } = {}): Probe {
    return new Probe({ grpc: { port, ...optionsOf(options) } });
  }

  /** Wraps a plain value unchanged. */
  static from(probe: V1Probe): Probe {
    return new Probe({}).lift(probe);
  }

  /** Delay between the container's start and the first probe. @default 0 s */
  initialDelay<D extends string>(delay: DurationLike<D> | undefined): this {
    return this.with({ initialDelaySeconds: seconds(delay) });
  }

  /** Time between probes, at least 1 s. @default 10 s */
  period<D extends string>(period: DurationLike<D> | undefined): this {
    return this.with({ periodSeconds: seconds(period) });
  }

  /** Timeout of one probe, at least 1 s. @default 1 s */
  timeout<D extends string>(timeout: DurationLike<D> | undefined): this {
    return this.with({ timeoutSeconds: seconds(timeout) });
  }

  /** Consecutive successes needed after a failure; must be 1 for liveness and startup probes. @default 1 */
  successThreshold(count: number | undefined): this {
    return this.with({ successThreshold: count });
  }

  /** Consecutive failures before the container counts as failed. @default 3 */
  failureThreshold(count: number | undefined): this {
    return this.with({ failureThreshold: count });
  }

  /** The termination grace period when this probe causes a restart. @default the pod's own */
  terminationGracePeriod<D extends string>(grace: DurationLike<D> | undefined): this {
    return this.with({ terminationGracePeriodSeconds: seconds(grace) });
  }

  protected override check(probe: V1Probe, report: Report): void {
    checkProbe(probe, '', report);
  }

  protected override get apiType(): string {
    return '@core.Probe';
  }

  protected override subject(): string {
    return 'Probe';
  }
}
