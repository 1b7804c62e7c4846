/** The embedded API server in a process of its own, and what it reports: every fenced write, in the server's order. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { ApiServer } from '@k8sop/apiserver';
import type { ApiAccess } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { type FencedWrite, FenceOracle } from './fence-oracle.ts';
import { nodeArguments } from './package-sources.ts';

export type ApiReport =
  | ({ readonly type: 'started'; readonly kubeconfig: string } & ApiAccess)
  | { readonly type: 'writes'; readonly writes: readonly FencedWrite[]; readonly refused: readonly FencedWrite[] }
  | ({ readonly type: 'paused' } & Pause)
  | { readonly type: 'done' };

/** An interval in which the server's event loop was blocked, in `hostMs`. */
export interface Pause {
  readonly fromMs: number;
  readonly toMs: number;
}

export type ApiCommand =
  | { readonly type: 'down' | 'up' }
  | { readonly type: 'inject'; readonly fault: Parameters<ApiServer['inject']> }
  | { readonly type: 'collect' }
  | { readonly type: 'stop' };

export interface ApiProcess {
  readonly access: ApiAccess;
  readonly kubeconfig: string;
  readonly oracle: FenceOracle;
  /**
   * The newest fenced writes that got an error response, for the timeline of a slow round; at most the last hundred.
   */
  readonly refused: readonly FencedWrite[];
  /** The newest pauses, for the same; at most the last hundred. */
  readonly pauses: readonly Pause[];
  /** Resolves with the next write that the server reports and the condition holds for; rejects when the signal aborts. */
  nextWrite(when: (write: FencedWrite) => boolean): Promise<FencedWrite>;
  /** Calls `listener` for each write from now on. @returns the unsubscribe function. */
  onWrite(listener: (write: FencedWrite) => void): () => void;
  /** Breaks every connection and refuses new ones for so many milliseconds, or while a function runs. The objects are kept. */
  outage(during: number | (() => Promise<void>)): Promise<void>;
  inject(...fault: Parameters<ApiServer['inject']>): Promise<void>;
  /** For up to some tenths of a second the server serves no request: better before a measurement than within it. */
  collectGarbage(): Promise<void>;
  stop(): Promise<void>;
}

const program = fileURLToPath(new URL('./api-process-entry.ts', import.meta.url));

/**
 * Room for the garbage of three seconds of load, so that a measurement right after `collectGarbage` meets no other
 * collection.
 */
const collectOnDemand = ['--expose-gc', '--min-semi-space-size=128', '--max-semi-space-size=128'];

export interface ApiProcessOptions {
  /** Where the replicas reach it. @default loopback */
  readonly host?: string | undefined;
  readonly signal: AbortSignal;
}

export async function startApiProcess({ host, signal }: ApiProcessOptions): Promise<ApiProcess> {
  const execArgv = [...collectOnDemand, ...nodeArguments];
  const child = fork(program, host === undefined ? [] : [host], {
    execArgv,
    detached: true,
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const exited = once(child, 'exit');
  const oracle = new FenceOracle();
  const listeners = new Set<(write: FencedWrite) => void>();
  const refused: FencedWrite[] = [];
  const pauses: Pause[] = [];
  const started = Promise.withResolvers<Extract<ApiReport, { type: 'started' }>>();
  const pending: (() => void)[] = [];
  child.on('message', (report: ApiReport) => {
    if (report.type === 'started') started.resolve(report);
    else if (report.type === 'done') pending.shift()?.();
    else if (report.type === 'paused') keep(pauses, report);
    else {
      keep(refused, ...report.refused);
      for (const write of report.writes) {
        oracle.see(write);
        for (const listener of listeners) listener(write);
      }
    }
  });
  void exited.then(([code]) => started.reject(new Error(`the API server exited with code ${code}`)));
  /** Resolves when the command is done. If the server has exited, the next request fails instead. */
  const order = async (command: ApiCommand): Promise<void> => {
    if (child.connected) child.send(command);
    await Promise.race([new Promise<void>((done) => pending.push(done)), exited]);
  };
  const { kubeconfig, url, ca, token } = await started.promise;

  return {
    access: { url, ca, token },
    kubeconfig,
    oracle,
    refused,
    pauses,
    nextWrite(when) {
      const { promise, resolve, reject } = Promise.withResolvers<FencedWrite>();
      const look = (write: FencedWrite): void => {
        if (when(write)) resolve(write);
      };
      const end = (): void => reject(signal.reason);
      listeners.add(look);
      signal.addEventListener('abort', end);
      if (signal.aborted) end();
      const forget = (): void => {
        listeners.delete(look);
        signal.removeEventListener('abort', end);
      };
      promise.then(forget, forget); // also handles a rejection that comes before the caller waits
      return promise;
    },
    onWrite(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    async outage(during) {
      await order({ type: 'down' });
      await (typeof during === 'number' ? delay(during) : during());
      await order({ type: 'up' });
    },
    inject: (...fault) => order({ type: 'inject', fault }),
    collectGarbage: () => order({ type: 'collect' }),
    stop: () => order({ type: 'stop' }),
  };
}

function keep<T>(list: T[], ...newest: readonly T[]): void {
  list.push(...newest);
  list.splice(0, list.length - 100);
}
