/**
 * Runs the state machine of `watch-state.ts` for one kind in one scope: owns the connection and the timers, passes what arrives to a
 * sink, and retries until it is stopped. Sink calls are synchronous and in stream order.
 */
import type { KubeClient, ListReceiver, Scope, WatchEvent, WatchStream } from '../client/kube-client.ts';
import { isStatusError } from '../client/status-error.ts';
import { listChannel, type ListTrace, trace, watchChannel } from '../client/trace-channels.ts';
import type { Clock, Timer } from '../clock.ts';
import type { Logger } from '../logger.ts';
import { type Counter, type Metrics, noMetrics } from '../metrics.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { type ResourceKind, resourceName } from '../object/resource-kind.ts';
import { jitter, type Random } from '../random.ts';
import { TurnBudget } from '../turn-budget.ts';
import { notServedHint } from './not-served-hint.ts';
import { VersionCheck } from './version-check.ts';
import { ServerAvailability, type WaitingWatch } from './server-availability.ts';
import { classifyStatus, classifyWatchError, isBroken, isServed, isUnreachable, isUnserved } from './watch-failure.ts';
import {
  initialWatchState,
  silenceLimitMs,
  stepWatch,
  watchTimeoutSeconds,
  type WatchEffect,
  type WatchFailure,
  type WatchInput,
  type WatchState,
} from './watch-state.ts';

/** Shorter than the idle timeout of any proxy in front of the API server. */
const healthyAfterMs = 5_000;
/** A watch that ends cleanly sooner than this is not reopened immediately. */
const earlyEndMs = 1_000;
/** The watcher yields after this many events or milliseconds. */
const yieldEvents = 1_000;
const turnBudgetMs = 5;

/** Where a watcher delivers. Methods must not throw. */
export interface WatchSink<T> {
  /** A complete list follows, page by page. */
  beginList(): void;
  page(items: readonly T[]): void;
  /** The list is complete; what it did not hold and is not newer than `resourceVersion` is gone. */
  endList(resourceVersion: string): void;
  /** The object as one of our writes left it at this version, while the stream has not confirmed it. */
  known(resourceVersion: string): T | undefined;
  /** The server accepted a watch. */
  opened(): void;
  event(type: 'ADDED' | 'MODIFIED' | 'DELETED', object: T): void;
  /** The stream has delivered everything up to this version. */
  bookmark(resourceVersion: string): void;
  /** Versions from before are no longer valid: the API server may use them again. A list follows. */
  restored?(): void;
  /** After every change of the state's name. */
  state(state: WatchState): void;
}

export interface WatcherOptions<T extends KubeObject> {
  readonly client: KubeClient;
  readonly kind: ResourceKind<T>;
  readonly scope: Scope;
  readonly sink: WatchSink<T>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics?: Metrics;
  /** What the watches of one server share. @default a new one */
  readonly availability?: ServerAvailability;
}

export class Watcher<T extends KubeObject> implements AsyncDisposable {
  readonly #options: WatcherOptions<T>;
  readonly #log: Logger;
  readonly #restarts: Counter;
  readonly #running = new Set<Promise<void>>();
  readonly #availability: ServerAvailability;
  readonly #waiting: WaitingWatch = {
    retry: () => this.#dispatch({ type: 'timer' }),
    wake: () => this.#dispatch({ type: 'server-back' }),
  };
  readonly #versionCheck: VersionCheck;
  #ignoreRestores: (() => void) | undefined;
  /** Whether a connection was lost since the last list or version check. */
  #wasDisconnected = false;
  #state: WatchState = initialWatchState;
  #connection = new AbortController();
  #timer: Timer | undefined;
  /** The 403 or 404 that was logged and still persists. */
  #rejection: 'denied' | 'absent' | undefined;
  /** Why the watch does not work, as it was logged last. */
  #interruption: string | undefined;
  /** The last failure, for the log. */
  #lastError: unknown;

  constructor(options: WatcherOptions<T>) {
    this.#options = options;
    const { kind, scope } = options;
    this.#log = options.logger.child({ resource: resourceName(kind), namespace: scope.namespace ?? '' });
    this.#availability = options.availability ?? new ServerAvailability(options.clock, options.logger);
    this.#versionCheck = new VersionCheck({
      clock: options.clock,
      logger: this.#log,
      watched: () => watchedVersion(this.#state),
      list: async (signal) => {
        const { labelSelector: _, ...unlabelled } = scope; // a selector would make the API server scan for a match
        const small = { ...unlabelled, metadataOnly: true, limit: 1, signal };
        return (await options.client.listPage(kind, small)).resourceVersion;
      },
      wentBack: (versions) => this.#availability.restored({ resource: resourceName(kind), ...versions }),
    });
    this.#restarts = (options.metrics ?? noMetrics).counter({
      name: 'k8sop_watch_restarts_total',
      help: 'Watch connections closed, by reason.',
      labels: ['kind', 'reason'],
    });
    for (const reason of ['timeout', 'silence', 'expired', 'denied', 'absent']) {
      this.#restarts.inc({ kind: options.kind.kind, reason }, 0);
    }
  }

  start(): void {
    this.#ignoreRestores = this.#availability.onRestored(() => {
      this.#options.sink.restored?.();
      this.#dispatch({ type: 'restored' });
    });
    this.#dispatch({ type: 'start' });
  }

  /** Relists if the API server's resourceVersion has gone backwards. */
  checkVersion(): void {
    this.#wasDisconnected = false;
    this.#versionCheck.request();
  }

  /** Stops and waits until nothing of this watcher runs. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#dispatch({ type: 'stop' });
    this.#endWait();
    this.#connection.abort(new Error('the watcher was stopped'));
    this.#ignoreRestores?.();
    await Promise.all([...this.#running, this.#versionCheck[Symbol.asyncDispose]()]);
  }

  #dispatch(input: WatchInput): void {
    const before = this.#state;
    const { state, effects } = stepWatch(before, input);
    this.#state = state;
    if (state.name !== before.name) {
      this.#report(before, state);
    }
    for (const effect of effects) {
      this.#execute(effect);
    }
  }

  #report(before: WatchState, state: WatchState): void {
    if (state.name === 'denied' || state.name === 'absent') {
      const message = state.name === 'denied' ? 'watch is forbidden; retrying' : 'kind is not served; retrying';
      const remedy =
        state.name === 'denied'
          ? 'if this persists, grant the operator `list` and `watch` on this resource'
          : notServedHint(this.#options.kind);
      const level = this.#rejection === state.name ? 'debug' : 'warn'; // logged once, however often it is retried
      this.#log[level](message, { verb: state.verb, status: state.message, remedy });
      this.#rejection = state.name;
    } else if (state.name === 'backoff') {
      const fields = { reason: state.reason, failures: state.memory.failureCount, err: this.#lastError };
      // Nothing runs before the first list; an interrupted watch is normal. Once for each reason, however long an outage lasts.
      const level = before.name === 'listing' ? 'warn' : 'info';
      const isOutage = this.#availability.outage.isOngoing; // logged once for all watches
      this.#log[isOutage || this.#interruption === state.reason ? 'debug' : level](
        'watch interrupted, retrying',
        fields,
      );
      if (!isOutage) this.#interruption = state.reason;
      this.#lastError = undefined;
    }
    this.#options.sink.state(state);
  }

  #reportAccepted(): void {
    if (this.#rejection === undefined) return;
    this.#log.info('watch is accepted again', { was: this.#rejection });
    this.#rejection = undefined;
  }

  #execute(effect: WatchEffect): void {
    const { sink, kind } = this.#options;
    switch (effect.type) {
      case 'begin-list':
        sink.beginList();
        return;
      case 'end-list':
        this.#wasDisconnected = false;
        sink.endList(effect.resourceVersion);
        return;
      case 'list':
        this.#run((signal) => this.#list(effect, signal));
        return;
      case 'watch':
        this.#run((signal) =>
          watchChannel.tracePromise(() => this.#watch(effect, signal), {
            ...this.#traced(),
            resourceVersion: effect.resourceVersion,
          }),
        );
        return;
      case 'cut':
        this.#connection.abort(new Error('the watch was closed'));
        return;
      case 'wait':
        this.#wait(effect);
        return;
      case 'restarted':
        if (effect.reason !== 'timeout') this.#wasDisconnected = true;
        this.#restarts.inc({ kind: kind.kind, reason: effect.reason });
    }
  }

  /** Starts an operation on a new connection; results of earlier connections are ignored. */
  #run(operation: (signal: AbortSignal) => Promise<void>): void {
    this.#endWait();
    this.#connection = new AbortController();
    const promise = operation(this.#connection.signal).finally(() => this.#running.delete(promise));
    this.#running.add(promise);
  }

  #wait(effect: Extract<WatchEffect, { type: 'wait' }>): void {
    const { clock, random } = this.#options;
    const { maxMs } = effect;
    const delays = { full: random.next() * maxMs, slight: jitter(random, maxMs, 0.1), none: maxMs };
    this.#timer = clock.setTimer(delays[effect.jitter], () => this.#dispatch({ type: 'timer' }));
    this.#availability.wait(this.#waiting);
  }

  #endWait(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#availability.leave(this.#waiting);
  }

  /** Reports a failed request to this watch and to the availability that all watches share. */
  #failed(type: 'list-failed' | 'watch-failed', error: unknown): void {
    this.#lastError = error;
    const failure: WatchFailure = classifyWatchError(error);
    const isOutage = isUnreachable(failure) || (isUnserved(failure) && !this.#availability.hasOpenWatch);
    if (isOutage) this.#availability.outage.failed(error);
    this.#dispatch({ type, failure, starting: this.#availability.isStarting });
    if (isStatusError(error, 504)) this.checkVersion(); // "Too large resource version"
    if (isUnreachable(failure)) this.#availability.lost();
    else if (isUnserved(failure)) this.#availability.failed({ broken: isBroken(failure) });
    else if (isServed(failure)) this.#availability.responded();
  }

  #traced(): ListTrace {
    const { kind, scope } = this.#options;
    return { resource: resourceName(kind), namespace: scope.namespace };
  }

  async #list(effect: Extract<WatchEffect, { type: 'list' }>, signal: AbortSignal): Promise<void> {
    const { client, kind, scope, sink } = this.#options;
    try {
      const { limit, continue: token } = effect;
      const receiver: ListReceiver = {
        add: (items) => void (signal.aborted || sink.page(items as readonly T[])),
        restart: () => void (signal.aborted || sink.beginList()),
      };
      const options = {
        ...scope,
        signal,
        receiver,
        ...(limit === undefined ? {} : { limit }),
        ...(token === undefined ? {} : { continue: token }),
      };
      const page = await trace(listChannel, this.#traced(), () => client.listPage(kind, options));
      if (signal.aborted) {
        return;
      }
      this.#availability.responded();
      sink.page(page.items);
      const next = page.continue === undefined ? {} : { continue: page.continue };
      this.#dispatch({ type: 'page', resourceVersion: page.resourceVersion, ...next });
    } catch (error) {
      if (!signal.aborted) {
        this.#failed('list-failed', error);
      }
    }
  }

  async #watch(effect: Extract<WatchEffect, { type: 'watch' }>, signal: AbortSignal): Promise<void> {
    const { client, clock, kind, scope, sink, random } = this.#options;
    const { min, max } = watchTimeoutSeconds;
    const timeoutSeconds = min + Math.floor(random.next() * (max - min + 1));
    const openedMs = clock.nowMs();
    const silence = new IdleTimeout(clock, silenceLimitMs(effect.quiet, timeoutSeconds), () => {
      if (!signal.aborted) {
        this.#dispatch({ type: 'silence' });
      }
    });
    let health: Timer | undefined;
    let closed: (() => void) | undefined;
    try {
      const { resourceVersion } = effect;
      const onBytes = (): void => silence.interrupted();
      const known = (version: string): T | undefined => sink.known(version);
      const stream = await client.watch(kind, { ...scope, signal, resourceVersion, timeoutSeconds, onBytes, known });
      if (!signal.aborted) {
        closed = this.#availability.opened();
        sink.opened();
        this.#reportAccepted();
        if (this.#wasDisconnected) this.checkVersion();
        health = clock.setTimer(healthyAfterMs, () => {
          if (signal.aborted) return;
          this.#interruption = undefined;
          this.#dispatch({ type: 'healthy' });
        });
      }
      const failure = await this.#consume(stream, signal);
      if (!signal.aborted) {
        const early = clock.nowMs() - openedMs < earlyEndMs;
        this.#dispatch(failure === undefined ? { type: 'watch-ended', early } : { type: 'watch-failed', failure });
      }
    } catch (error) {
      if (!signal.aborted) {
        this.#failed('watch-failed', error);
      }
    } finally {
      silence.end();
      health?.cancel();
      closed?.();
    }
  }

  /** Applies events until the stream ends; an `ERROR` event is returned as a failure. */
  async #consume(stream: WatchStream<T>, signal: AbortSignal): Promise<ReturnType<typeof classifyStatus> | undefined> {
    const turn = new TurnBudget(this.#options.clock, turnBudgetMs);
    let sinceYield = 0;
    for await (const batch of stream) {
      for (const event of batch) {
        if (signal.aborted) {
          return undefined;
        }
        if (event.type === 'ERROR') {
          return classifyStatus(event.status.code, { message: event.status.message });
        }
        this.#apply(event);
        sinceYield += 1;
        if (sinceYield >= yieldEvents || turn.spent) {
          await turn.giveWay();
          sinceYield = 0;
        }
      }
    }
    return undefined;
  }

  #apply(event: Exclude<WatchEvent<T>, { type: 'ERROR' }>): void {
    const { sink } = this.#options;
    const resourceVersion = event.object.metadata.resourceVersion ?? '';
    const bookmark = event.type === 'BOOKMARK';
    if (event.type === 'BOOKMARK') {
      sink.bookmark(resourceVersion);
    } else {
      sink.event(event.type, event.object);
    }
    this.#dispatch({ type: 'event', resourceVersion, bookmark });
  }
}

/** The version that the watch has reached, or resumes from. */
function watchedVersion(state: WatchState): string | undefined {
  if (state.name === 'watching') return state.resourceVersion;
  return 'resume' in state && state.resume.to === 'watch' ? state.resume.resourceVersion : undefined;
}

/** Calls back once when nothing has arrived for `limitMs`. The timer is re-armed when it fires, not for each chunk. */
class IdleTimeout {
  readonly #clock: Clock;
  readonly #limitMs: number;
  readonly #onSilence: () => void;
  #lastMs: number;
  #timer: Timer;

  constructor(clock: Clock, limitMs: number, onSilence: () => void) {
    this.#clock = clock;
    this.#limitMs = limitMs;
    this.#onSilence = onSilence;
    this.#lastMs = clock.nowMs();
    this.#timer = this.#arm(limitMs);
  }

  interrupted(): void {
    this.#lastMs = this.#clock.nowMs();
  }

  end(): void {
    this.#timer.cancel();
  }

  #arm(delayMs: number): Timer {
    return this.#clock.setTimer(delayMs, () => {
      const remainingMs = this.#lastMs + this.#limitMs - this.#clock.nowMs();
      if (remainingMs > 0) {
        this.#timer = this.#arm(remainingMs);
      } else {
        this.#onSilence();
      }
    });
  }
}
