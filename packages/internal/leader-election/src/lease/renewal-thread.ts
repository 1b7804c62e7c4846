/**
 * Keeps a held Lease while handlers block the event loop, as with `execFileSync`. The thread costs about 11 MB, so it starts only
 * after a block has made a renewal late. That first block can still let the Lease expire. `renewal-program.ts` is the thread's side.
 */
import type { Worker } from 'node:worker_threads';
import type { ClusterAuth, Logger } from '@k8sop/runtime';
import type { LeaseTarget } from './lease-record.ts';
import { type LeaseTiming, leaseTiming } from './lease-timing.ts';
import {
  processTimeMs,
  raiseTime,
  readTime,
  type RenewalFailure,
  renewalProgram,
  type RenewalSettings,
  type RenewalState,
  type SharedTerm,
  type SharedTime,
} from './renewal-program.ts';

export interface RenewalThreadOptions extends LeaseTarget {
  readonly auth: ClusterAuth;
  readonly logger: Logger;
  /** A main thread that sends no heartbeat for this long counts as hung, and its Lease expires. */
  readonly maxBlockMs: number;
}

export class RenewalThread implements AsyncDisposable {
  readonly #options: RenewalThreadOptions;
  readonly #timing: LeaseTiming;
  readonly #mainThreadSeen = sharedTime();
  readonly #stop = new AbortController();
  #loopAtRound = performance.eventLoopUtilization();
  #hasBlocked = false;
  #held: SharedTerm | undefined;
  #worker: Worker | undefined;
  #sentTrusted: readonly string[] | undefined;

  constructor(options: RenewalThreadOptions) {
    this.#options = options;
    this.#timing = leaseTiming(options.leaseSeconds);
  }

  /** Call before each periodic attempt. A slow API server leaves the event loop idle, so it starts no thread. */
  beginRound(): void {
    const busyMs = performance.eventLoopUtilization(this.#loopAtRound).active;
    this.#loopAtRound = performance.eventLoopUtilization();
    raiseTime(this.#mainThreadSeen, processTimeMs());
    if (!this.#hasBlocked && busyMs > 2 * this.#timing.attemptEveryMs) {
      this.#hasBlocked = true;
      this.#start();
    }
    if (this.#worker !== undefined) void this.#sendCredentials();
  }

  /** Call after each write of the main thread that holds the Lease. */
  hold({ uid, term }: Omit<SharedTerm, 'validUntil'>, remainingMs: () => number): void {
    if (this.#held?.uid !== uid || this.#held.term !== term) this.#held = { uid, term, validUntil: sharedTime() };
    raiseTime(this.#held.validUntil, processTimeMs() + remainingMs()); // in this order, a pause between the two shortens the time
    this.#send({ held: this.#held });
  }

  /** Ends the renewals until the next `hold`. */
  letExpire(): void {
    this.#held = undefined;
    this.#send({ held: undefined });
  }

  /** How long the holder may still act. Each call counts as a heartbeat of the main thread, even between two blocks in one turn of the event loop. */
  remainingMs(): number {
    if (this.#worker === undefined || this.#held === undefined) return 0;
    const nowMs = processTimeMs();
    raiseTime(this.#mainThreadSeen, nowMs);
    return readTime(this.#held.validUntil) - nowMs;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#worker?.terminate();
  }

  #start(): void {
    const { namespace, name, identity, leaseSeconds, maxBlockMs, logger } = this.#options;
    const path = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/${name}`;
    const workerData: RenewalSettings = {
      path,
      identity,
      leaseSeconds,
      timing: this.#timing,
      maxBlockMs,
      mainThreadSeen: this.#mainThreadSeen,
    };
    const report = (error: unknown): void =>
      logger.warn('lease: the renewal thread failed', { error: (error as Error).message });
    try {
      const threads = process.getBuiltinModule('node:worker_threads');
      // Without the program's flags and NODE_OPTIONS, so that the thread preloads no module.
      this.#worker = new threads.Worker(renewalProgram(), { eval: true, workerData, execArgv: [], env: {} });
    } catch (error) {
      return report(error); // as under Node's permission model
    }
    this.#worker.on('message', ({ error }: RenewalFailure) =>
      logger.warn('lease: a request of the renewal thread failed', { error }),
    );
    this.#worker.on('error', report).unref();
    this.#send({ held: this.#held });
    logger.info('lease: the event loop was blocked; a thread now renews the Lease during such blocks');
  }

  /** Tokens and certificates rotate. After a failure, which the attempt reports, the thread keeps the earlier ones. */
  async #sendCredentials(): Promise<void> {
    try {
      const credentials = await this.#options.auth.credentials(this.#stop);
      const { ca, proxyUrl } = credentials.tls;
      if (ca === undefined || proxyUrl !== undefined) this.#sendTrusted(); // otherwise, loading them would only cost memory
      this.#send({ credentials });
    } catch {
      // The next round tries again.
    }
  }

  /** Node returns the same array until the program sets other certificates. */
  #sendTrusted(): void {
    const trusted = process.getBuiltinModule('node:tls').getCACertificates('default');
    if (trusted !== this.#sentTrusted) this.#send({ trusted });
    this.#sentTrusted = trusted;
  }

  #send(change: RenewalState): void {
    this.#worker?.postMessage(change);
  }
}

function sharedTime(): SharedTime {
  return new BigInt64Array(new SharedArrayBuffer(8));
}
