/** Injects a crash and a late request at a step of a restore. It recognizes each step by the call that the replica makes. */
import { StatusError } from '@k8sop/runtime';
import type { Interceptor } from './restorable-cluster.ts';

/** `read` and `cancel` are the requests that decide on a sealed storage. */
const steps = ['stage', 'confirm', 'seal', 'swap', 'read', 'cancel', 'unseal', 'start'] as const;
export const moments: readonly string[] = steps.flatMap((step) => [`before ${step}`, `after ${step}`]);
/** A late swap times out, and reaches the API server at a later moment, also after a crash. */
const lateFates = ['before read', 'after read', 'after cancel', 'after unseal', 'after start'].map(
  (moment) => `lands ${moment}`,
);
export const failedFates: readonly string[] = ['is lost', ...lateFates];
export const fates: readonly string[] = ['succeeds', 'loses its response', ...failedFates];

export interface Faults {
  readonly crash: string;
  readonly swap: string;
}

const timeout = new StatusError('the request timed out', { code: 504, reason: 'Timeout' });

/** Resolves `crashed` at the moment of the crash. The step that was running then never returns. */
export function restoreInjector({ crash, swap }: Faults): { intercept: Interceptor; crashed: Promise<void> } {
  const crashed = Promise.withResolvers<void>();
  const seen = new Set<string>();
  let lateSwap: (() => Promise<unknown>) | undefined;
  const stepOf = (method: string, args: readonly unknown[]): string => {
    const body = JSON.stringify(args[2] ?? '');
    if (method === 'describe') return seen.has('after stage') ? 'confirm' : '';
    if (method === 'jsonPatch' && seen.has('after seal')) return body.includes('cancelledRestore') ? 'cancel' : 'swap';
    if (method === 'get') return seen.has('after seal') && JSON.stringify(args[0]).includes('configmaps') ? 'read' : '';
    return method === 'start' && !seen.has('after seal') ? '' : method;
  };
  const reach = async (moment: string): Promise<void> => {
    if (seen.has(moment)) return;
    seen.add(moment);
    if (swap === `lands ${moment}`) await lateSwap?.().catch(() => {}); // rejected once the restore is cancelled
    if (crash !== moment) return;
    crashed.resolve();
    await new Promise(() => {});
  };
  const sendSwap = async (run: () => Promise<unknown>, args: readonly unknown[]): Promise<unknown> => {
    if (swap === 'succeeds') return await run();
    if (swap === 'loses its response') await run();
    (args[3] as { signal: AbortSignal }).signal = new AbortController().signal; // a request in flight outlives its process
    lateSwap = run;
    throw timeout;
  };
  const intercept: Interceptor = async (method, run, args) => {
    const step = stepOf(method, args);
    const isFirstSwap = step === 'swap' && !seen.has('before swap') && !seen.has(crash); // a repeated command meets no fault
    await reach(`before ${step}`);
    const result = isFirstSwap ? sendSwap(run, args) : run();
    await Promise.allSettled([result]);
    await reach(`after ${step}`);
    return await result;
  };
  return { intercept, crashed: crashed.promise };
}
