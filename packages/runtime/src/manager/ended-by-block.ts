/** A blocked event loop renews no lease. Without this warning, the log would show only that the controllers lead again. */
import type { Leadership } from '../leadership-gate.ts';
import type { Logger } from '../logger.ts';
import type { EventLoopLag } from './event-loop-lag.ts';

/** No election ends a leadership for a shorter lag. */
const minBlockMs = 1_000;

interface Ports {
  readonly lag: Pick<EventLoopLag, 'lagMs'>;
  readonly logger: Logger;
  /** A shutdown ends the leadership on purpose. */
  readonly stopping: AbortSignal;
}

/** Watches `leadership` until disposed. */
export function warnIfEndedByBlock({ signal }: Leadership, { lag, logger, stopping }: Ports): Disposable {
  const onEnded = (): void => {
    const blockedMs = Math.round(lag.lagMs);
    if (stopping.aborted || blockedMs < minBlockMs) return;
    logger.warn('leadership ended after the event loop was blocked', {
      blockedMs,
      remedy: 'give the pod more CPU, or move long computations to a worker thread',
    });
  };
  signal.addEventListener('abort', onEnded, { once: true });
  return { [Symbol.dispose]: () => signal.removeEventListener('abort', onEnded) };
}
