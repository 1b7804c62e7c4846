/**
 * What the renewal thread runs. It only extends a Lease that has not expired, and never acquires or releases one.
 *
 * A user's bundle has no file for a thread, so the thread gets the text of these functions. They may therefore use only globals and
 * each other. They declare no inner function with a name, because a bundler that keeps names wraps it in a helper of its own.
 */
import type { Credentials } from '@k8sop/runtime/internal';
import type { LeaseTiming } from './lease-timing.ts';
import { sendJsonPatch, threadRequestSource } from './thread-request.ts';

/** Shared memory for one time of `processTimeMs`. */
export type SharedTime = BigInt64Array<SharedArrayBuffer>;

export interface RenewalSettings {
  /** The Lease's path in the API. */
  readonly path: string;
  readonly identity: string;
  readonly leaseSeconds: number;
  readonly timing: LeaseTiming;
  /** How long after the main thread's last heartbeat the renewals end. */
  readonly maxBlockMs: number;
  readonly mainThreadSeen: SharedTime;
}

/** Each term has its own memory, so a late response cannot extend a later term. */
export interface SharedTerm {
  readonly uid: string;
  readonly term: number;
  /** Until when the holder may act. Both threads only raise it. */
  readonly validUntil: SharedTime;
}

/** A message to the thread has the fields that changed. */
export interface RenewalState {
  readonly credentials?: Credentials;
  readonly held?: SharedTerm | undefined;
  /** The default CA certificates of the main thread. Node keeps them for each thread. */
  readonly trusted?: readonly string[];
}

/** The only message from the thread: a request has failed, and the one before it had not. */
export interface RenewalFailure {
  readonly error: string;
}

/** Monotonic, and the same in all threads. */
export function processTimeMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

export function readTime(time: SharedTime): number {
  return Number(Atomics.load(time, 0));
}

/** If two threads race, the earlier time may win, which is safe. */
export function raiseTime(time: SharedTime, toMs: number): void {
  if (toMs > readTime(time)) Atomics.store(time, 0, BigInt(Math.floor(toMs)));
}

async function renewWhileBlocked(): Promise<never> {
  const { parentPort, workerData } = process.getBuiltinModule('node:worker_threads');
  const settings = workerData as RenewalSettings;
  const state: RenewalState = {};
  parentPort?.on('message', (change: RenewalState) => {
    Object.assign(state, change);
    if (change.trusted !== undefined) trustOnly(change.trusted);
  });
  let isFailing = false;
  for (;;) {
    await process.getBuiltinModule('node:timers/promises').setTimeout(settings.timing.threadCheckEveryMs);
    try {
      if (await renewIfLate(settings, state)) isFailing = false;
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException; // an AggregateError has no message
      if (!isFailing) parentPort?.postMessage({ error: message || String(code) } satisfies RenewalFailure);
      isFailing = true;
    }
  }
}

/** With `--use-openssl-ca`, no list has OpenSSL's certificates. They stay trusted only if this thread keeps its own defaults. */
function trustOnly(certificates: readonly string[]): void {
  const tls = process.getBuiltinModule('node:tls');
  const own = new Set([...tls.getCACertificates('default'), ...tls.getCACertificates('extra')]);
  const isSame = own.size === new Set(certificates).size && certificates.every((one) => own.has(one));
  if (!isSame) tls.setDefaultCACertificates(certificates);
}

/** Whether it has renewed the Lease. */
async function renewIfLate(settings: RenewalSettings, { credentials, held }: RenewalState): Promise<boolean> {
  if (credentials === undefined || held === undefined) return false;
  const { path, identity, leaseSeconds, timing, maxBlockMs, mainThreadSeen } = settings;
  const sentMs = processTimeMs();
  const remainingMs = readTime(held.validUntil) - sentMs;
  const isLate = remainingMs < timing.threadRenewsBelowMs;
  if (!isLate || remainingMs <= 0 || sentMs - readTime(mainThreadSeen) > maxBlockMs) return false;
  const operations = [
    { op: 'test', path: '/metadata/uid', value: held.uid },
    { op: 'test', path: '/spec/holderIdentity', value: identity },
    { op: 'test', path: '/spec/leaseTransitions', value: held.term },
    { op: 'test', path: '/spec/leaseDurationSeconds', value: leaseSeconds },
    // The main thread's times end in 000, so this one changes the spec even within the same millisecond.
    { op: 'replace', path: '/spec/renewTime', value: new Date().toISOString().replace('Z', '001Z') },
  ];
  const signal = AbortSignal.timeout(timing.requestLimitMs);
  const status = await sendJsonPatch({ credentials, path, operations, signal }).catch((error: unknown) => {
    throw signal.aborted ? new Error(`the API server did not respond within ${timing.requestLimitMs} ms`) : error;
  });
  if (status === 404 || status === 422) return false; // the Lease was deleted or changed, which the main thread handles
  if (status !== 200) throw new Error(`the API server responded with HTTP ${status}`);
  raiseTime(held.validUntil, sentMs + timing.validMs);
  return true;
}

export function renewalProgram(): string {
  const declarations = [threadRequestSource(), processTimeMs, readTime, raiseTime, trustOnly, renewIfLate];
  return `${declarations.join('\n')}\n(${String(renewWhileBlocked)})();`;
}
