/** Starts and stops the process of the operator under `k8sop dev`, which is replaced on each save. `dev-operator.ts` runs in it. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import type { KubeObject } from '@k8sop/builders';
import { messageOf, type Output } from '../command.ts';
import type { Message } from './dev-operator.ts';
import type { ReconcileLog } from './reconcile-log.ts';

const stopLimitMs = 10_000;
/** Log lines about the process, not about a controller. They are hidden during the shutdown that each save causes. */
const ofProcess = /^{"level":"info",(?!.*"controller":)/;

export interface OperatorHost {
  /** Prepares the cluster. The operator starts afterwards, or earlier on `start`, which resolves when it serves its webhooks. */
  readonly prepare: (manifests: readonly KubeObject[], start: () => Promise<void>) => Promise<void>;
  readonly onLoaded: (file: string) => void;
  readonly env: Readonly<Record<string, string>>;
  /** Receives the operator's output. */
  readonly output: Output;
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

  static start(file: string, log: ReconcileLog, host: OperatorHost): OperatorProcess {
    const { env, inspectPort } = host;
    const inspect = inspectPort === undefined ? [] : [`--inspect=127.0.0.1:${inspectPort}`];
    // In its own process group, so that a Ctrl-C in the terminal reaches only the command, which then stops it once.
    const child = fork(process.argv[1] ?? '', ['operate', file], {
      env: { ...process.env, ...env },
      execArgv: [...process.execArgv, '--enable-source-maps', ...inspect],
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    return new OperatorProcess(child, log, host);
  }

  private constructor(child: ChildProcess, log: ReconcileLog, { prepare, onLoaded, env, output }: OperatorHost) {
    this.log = log;
    this.#child = child;
    if (child.stdout !== null) {
      createInterface(child.stdout).on('line', (line) => {
        const text = this.#isStopping && ofProcess.test(line) ? undefined : this.log.read(line);
        if (text !== undefined) output.out(`${text}\n`);
      });
    }
    if (child.stderr !== null) createInterface(child.stderr).on('line', (line) => output.err(`${line}\n`));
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
