/**
 * The operator under `k8sop dev`, in a process of its own that is replaced on each save. `operate` is the command in that process: it
 * sends the files that it has loaded and the operator's manifests to its parent, and starts when the cluster is prepared.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import inspector from 'node:inspector';
import nodeModule from 'node:module';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { KubeObject } from '@k8sop/builders';
import { loadOperator, type RunnableOperator, stopInterceptingRuns } from '@k8sop/builders/command';
import type { Election } from '@k8sop/operator';
import { type LeadershipGate, openGate } from '@k8sop/runtime';
import { type Command, messageOf } from '../command.ts';
import { webhookVariables } from './dev-webhooks.ts';
import { type ReconcileLog, reportPrefix } from './reconcile-log.ts';
import { traceOperator } from './reconcile-trace.ts';

const stopLimitMs = 10_000;
/** Log lines about the process, not about a controller. They are hidden during the shutdown that each save causes. */
const ofProcess = /^{"level":"info",(?!.*"controller":)/;

type Message =
  | { readonly loaded: string }
  | { readonly manifests: readonly KubeObject[] }
  | { readonly failed: string };

interface DevOperator extends RunnableOperator {
  probes(options: { readonly host: string }): DevOperator;
  withLeaderElection(by: Election | LeadershipGate): DevOperator;
}

export const operateCommand: Command = {
  usage: 'Internal: k8sop dev starts the operator with this command.\n',
  async run([file = '']) {
    const notifyParent = (message: Message): void => void process.send?.(message);
    process.once('disconnect', () => process.kill(process.pid, 'SIGTERM')); // the command was killed
    nodeModule.registerHooks({
      load: (url, context, next) => {
        if (url.startsWith('file:') && !url.includes('/node_modules/')) notifyParent({ loaded: fileURLToPath(url) });
        return next(url, context);
      },
    });
    try {
      const operator = (await loadOperator(file)) as DevOperator;
      const onWarning = (message: string): void =>
        void (message.startsWith('the manifests lack the CRD') && process.stderr.write(`k8sop dev: ${message}\n`));
      const { objects } = await operator.manifests({ onWarning });
      const prepared = once(process, 'message');
      Object.assign(process.env, webhookVariables(objects));
      notifyParent({ manifests: objects });
      await prepared;
      stopInterceptingRuns();
      traceOperator((message) => process.stdout.write(`${reportPrefix}${JSON.stringify(message)}\n`));
      const election = await localElection(objects);
      await operator.withLeaderElection(election).probes({ host: '127.0.0.1' }).run();
    } catch (error) {
      notifyParent({ failed: messageOf(error) });
    }
    inspector.close(); // otherwise Node waits for the debugger to disconnect, and the next process cannot have the port
  },
};

/** The process always leads. Only an operator with Raft, which its manifests deploy as a StatefulSet, gets `ctx.replicated`. */
async function localElection(manifests: readonly KubeObject[]): Promise<Election | LeadershipGate> {
  if (!manifests.some(({ kind }) => kind === 'StatefulSet')) return openGate;
  const { LocalRaft } = await import('@k8sop/operator/plan');
  return new LocalRaft().election(openGate);
}

export interface OperatorHost {
  /** Prepares the cluster. The operator starts afterwards, or earlier on `start`, which resolves when it serves its webhooks. */
  readonly prepare: (manifests: readonly KubeObject[], start: () => Promise<void>) => Promise<void>;
  readonly onLoaded: (file: string) => void;
  readonly env: Readonly<Record<string, string>>;
  /** Receives the operator's output. */
  readonly print: (text: string) => void;
  /** The port for a debugger; undefined for none. */
  readonly inspectPort: number | undefined;
}

/** @throws Error if the process exits first */
async function untilReady(url: string, child: ChildProcess): Promise<void> {
  while (child.connected) {
    const response = await fetch(url).catch(() => undefined);
    await response?.body?.cancel();
    if (response?.ok === true) return;
    await delay(50);
  }
  throw new Error('the operator exited before it served its webhooks');
}

export class OperatorProcess implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  #isStopping = false;
  readonly log: ReconcileLog;
  /** Resolves with the reason when the operator has failed to start or has exited. */
  readonly ended: Promise<string>;
  /** Resolves when `prepare` has finished. */
  readonly prepared: Promise<void>;

  constructor(file: string, { prepare, onLoaded, env, print, inspectPort }: OperatorHost, log: ReconcileLog) {
    this.log = log;
    const inspect = inspectPort === undefined ? [] : [`--inspect=127.0.0.1:${inspectPort}`];
    // In its own process group, so that a Ctrl-C in the terminal reaches only the command, which then stops it once.
    const child = fork(process.argv[1] ?? '', ['operate', file], {
      env: { ...process.env, ...env },
      execArgv: [...process.execArgv, '--enable-source-maps', ...inspect],
      detached: true,
      stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
    });
    this.#child = child;
    if (child.stdout !== null) {
      createInterface(child.stdout).on('line', (line) => {
        const text = this.#isStopping && ofProcess.test(line) ? undefined : this.log.read(line);
        if (text !== undefined) print(`${text}\n`);
      });
    }
    this.#exited = once(child, 'exit');
    const prepared = Promise.withResolvers<void>();
    this.prepared = prepared.promise;
    const failed = Promise.withResolvers<string>();
    this.ended = Promise.race([
      failed.promise,
      this.#exited.then(() => `the operator exited with code ${child.exitCode ?? child.signalCode}`),
    ]);
    child.on('message', (message: Message) => {
      if ('loaded' in message) onLoaded(message.loaded);
      else if ('failed' in message) failed.resolve(message.failed);
      else {
        const release = (): void => void (child.connected && child.send('prepared', () => {}));
        const start = async (): Promise<void> => {
          release();
          await untilReady(`http://127.0.0.1:${env['K8SOP_PROBE_PORT']}/readyz`, child);
        };
        prepare(message.manifests, start)
          .then(release)
          .then(prepared.resolve, (error: unknown) => failed.resolve(messageOf(error)));
      }
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    this.#isStopping = true;
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), stopLimitMs);
    this.#child.kill('SIGTERM');
    await this.#exited;
    clearTimeout(timer);
  }
}
