/** How SIGTERM, SIGINT and SIGHUP end the process, before, during and after `run()`. */
import { constants } from 'node:os';
import { type Clock, type Logger, type Timer } from '@k8sop/runtime';
import { listenForShutdown, stopLimitFor } from '@k8sop/runtime/internal';

/** The part of `process` that is used here. */
export type SignalledProcess = Pick<NodeJS.Process, 'pid' | 'exitCode' | 'on' | 'off' | 'listenerCount'> & {
  exit(code?: NodeJS.Process['exitCode']): void;
};

export interface StopOnSignalsOptions {
  readonly process: SignalledProcess;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly drainTimeoutMs: number | undefined;
  /** Starts the graceful shutdown. */
  readonly stop: (reason: Error) => void;
}

/** Shutdowns in progress: a process may run several operators, each with its own drain timeout. */
let shutdowns = 0;

/**
 * The kernel drops a signal to PID 1 that has no handler, so a container would ignore SIGTERM until `run()` listens. This restores
 * the default: the process exits unless another listener handles the signal. The Containerfile preloads the same listener, which
 * covers the time in which Node loads modules.
 */
export function exitOnUnhandledSignals(process: SignalledProcess): void {
  if (process.pid !== 1) return;
  for (const name of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
    if (process.listenerCount(name) > 0) continue;
    process.on(name, () => {
      if (process.listenerCount(name) === 1) process.exit(128 + constants.signals[name]);
    });
  }
}

/**
 * The first signal starts the shutdown, and a second one exits immediately. Dispose the result when the shutdown is complete: until
 * then, reaching the deadline is a failure.
 */
export function stopOnSignals({ process, clock, logger, drainTimeoutMs, stop }: StopOnSignalsOptions): Disposable {
  const limitMs = stopLimitFor(drainTimeoutMs);
  let deadline: Timer | undefined;
  let deadlineMs = 0;
  const listening = listenForShutdown({
    source: process,
    clock,
    onFirst: (name) => {
      logger.info('signal received: stopping', { signal: name });
      shutdowns += 1;
      deadlineMs = clock.nowMs() + limitMs;
      deadline = clock.setTimer(limitMs, () => {
        logger.error('shutdown did not finish within its deadline: exiting', { limitMs });
        process.exit(1);
      });
      stop(new Error(`received ${name}`));
    },
    onSecond: (name) => {
      logger.warn('second signal: exiting immediately', { signal: name });
      process.exit(1);
    },
  });
  return {
    [Symbol.dispose]: () => {
      listening[Symbol.dispose]();
      if (deadline === undefined) return;
      deadline.cancel();
      shutdowns -= 1;
      if (shutdowns > 0) return;
      // The program's own cleanup gets the rest of the time. A socket or timer that it forgot must not outlast the pod's grace period.
      setTimeout(() => process.exit(process.exitCode ?? 0), Math.max(0, deadlineMs - clock.nowMs())).unref();
    },
  };
}
