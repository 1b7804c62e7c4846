/**
 * What the renewal thread runs. It only extends a Lease that has not expired, and never acquires or releases one.
 *
 * A user's bundle has no file for a thread, so the thread gets the text of these functions. They may therefore use only globals and
 * each other. They declare no inner function with a name, because a bundler that keeps names wraps it in a helper of its own.
 */
import type { Credentials } from '@k8sop/runtime/internal';
import { sendJsonPatch, threadRequestSource } from './thread-request.ts';

/** Shared memory for one time of `processTimeMs`. */
export type SharedTime = BigInt64Array<SharedArrayBuffer>;

export interface RenewalSettings {
  /** The Lease's path in the API. */
  readonly path: string;
  readonly identity: string;
  readonly leaseSeconds: number;
  /** How long after the last sign of the main thread the renewals end. */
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
  parentPort?.on('message', (change: RenewalState) => Object.assign(state, change));
  for (;;) {
    await process.getBuiltinModule('node:timers/promises').setTimeout((settings.leaseSeconds * 1_000) / 30);
    await renewIfLate(settings, state).catch(() => {}); // the main thread meets the same failure, and logs it
  }
}

async function renewIfLate(settings: RenewalSettings, { credentials, held }: RenewalState): Promise<void> {
  if (credentials === undefined || held === undefined) return;
  const { path, identity, leaseSeconds, maxBlockMs, mainThreadSeen } = settings;
  const leaseMs = leaseSeconds * 1_000;
  const sentMs = processTimeMs();
  const remainingMs = readTime(held.validUntil) - sentMs;
  const isLate = remainingMs < leaseMs * 0.45; // a punctual main thread renews when 0.53 remain
  if (!isLate || remainingMs <= 0 || sentMs - readTime(mainThreadSeen) > maxBlockMs) return;
  const operations = [
    { op: 'test', path: '/metadata/uid', value: held.uid },
    { op: 'test', path: '/spec/holderIdentity', value: identity },
    { op: 'test', path: '/spec/leaseTransitions', value: held.term },
    { op: 'test', path: '/spec/leaseDurationSeconds', value: leaseSeconds },
    // The main thread's times end in 000, so this one changes the spec even within the same millisecond.
    { op: 'replace', path: '/spec/renewTime', value: new Date().toISOString().replace('Z', '001Z') },
  ];
  const signal = AbortSignal.timeout(Math.round(leaseMs / 3));
  const status = await sendJsonPatch({ credentials, path, operations, signal });
  if (status === 200) raiseTime(held.validUntil, sentMs + (leaseMs * 2) / 3);
}

export function renewalProgram(): string {
  const declarations = [threadRequestSource(), processTimeMs, readTime, raiseTime, renewIfLate];
  return `${declarations.join('\n')}\n(${String(renewWhileBlocked)})();`;
}
