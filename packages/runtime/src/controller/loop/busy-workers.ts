/** Warns once when objects have waited for a minute while every worker was busy and no reconcile ended. It only observes. */
import type { Clock, Timer } from '../../clock.ts';
import type { Logger } from '../../logger.ts';
import type { WorkQueue } from '../../queue/work-queue.ts';
import type { ActiveReconcile } from '../reconcile-state/active-reconcile.ts';

type Running = Pick<ActiveReconcile, 'key' | 'id' | 'ageMs'>;

export interface BusyWorkersPorts {
  readonly concurrency: number;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly queue: Pick<WorkQueue, 'waiting'>;
  /** The reconciles that occupy a worker, the oldest first. */
  readonly running: () => readonly Running[];
}

const patienceMs = 60_000;
const maxNamed = 5;
const remedy =
  "a handler that waits for something should return Action.requeue('10s') instead; otherwise raise .queue({ concurrency }), or set a shorter .timeout()";

export class BusyWorkers {
  readonly #ports: BusyWorkersPorts;
  /** One timer serves all reconciles. After a warning there is none until the next reconcile begins. */
  #timer: Timer | undefined;

  constructor(ports: BusyWorkersPorts) {
    this.#ports = ports;
  }

  /** A reconcile has begun, and may have taken the last free worker. */
  watch(): void {
    if (this.#timer === undefined) this.#checkIn(patienceMs);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #checkIn(delayMs: number): void {
    this.#timer = this.#ports.clock.setTimer(delayMs, () => this.#check());
  }

  #check(): void {
    const { concurrency, queue, logger } = this.#ports;
    this.#timer = undefined;
    const running = this.#ports.running();
    if (running.length < concurrency) return;
    // A worker whose reconcile has ended takes a waiting object, so the youngest reconcile shows when that last happened.
    const { count, longestMs } = queue.waiting();
    const blockedMs = Math.min(longestMs, running.at(-1)?.ageMs ?? 0);
    if (blockedMs < patienceMs) return this.#checkIn(patienceMs - blockedMs);
    const oldest = running
      .slice(0, maxNamed)
      .map(({ key, id, ageMs }) => ({ key, reconcileId: id, runningMs: Math.round(ageMs) }));
    const fields = { waiting: count, concurrency, oldest, remedy };
    logger.warn('objects wait: every worker is busy, and no reconcile has ended for a minute', fields);
  }
}
