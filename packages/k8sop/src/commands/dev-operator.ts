/**
 * The operator under `k8sop dev`, in a process of its own that is replaced on each save. `operate` is what runs in it; it tells the
 * command which files it has loaded and what the operator needs, and starts once that is there.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import nodeModule from 'node:module';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { KubeObject } from '@k8sop/builders';
import { loadOperator, type RunnableOperator, stopInterceptingRuns } from '@k8sop/builders/command';
import { openGate } from '@k8sop/runtime';
import type { Command } from './command.ts';
import { readableLine } from './readable-line.ts';

const stopLimitMs = 10_000;
/** What an operator says of its process, not of a controller: that one ends with each save is expected. */
const ofProcess = /^{"level":"info",(?!.*"controller":)/;

type Message =
  | { readonly loaded: string }
  | { readonly manifests: readonly KubeObject[] }
  | { readonly failed: string };

interface DevOperator extends RunnableOperator {
  probes(options: { readonly host: string }): DevOperator;
  withLeaderElection(gate: typeof openGate): DevOperator;
}

export const operateCommand: Command = {
  usage: 'A part of k8sop dev.\n',
  async run([file = '']) {
    const tell = (message: Message): void => void process.send?.(message);
    process.once('disconnect', () => process.kill(process.pid, 'SIGTERM')); // the command was killed
    nodeModule.registerHooks({
      load: (url, context, next) => {
        if (url.startsWith('file:') && !url.includes('/node_modules/')) tell({ loaded: fileURLToPath(url) });
        return next(url, context);
      },
    });
    try {
      const operator = (await loadOperator(file)) as DevOperator;
      const { objects } = await operator.manifests();
      const prepared = once(process, 'message');
      tell({ manifests: objects });
      await prepared;
      stopInterceptingRuns();
      await operator.withLeaderElection(openGate).probes({ host: '127.0.0.1' }).run();
    } catch (error) {
      tell({ failed: error instanceof Error ? error.message : String(error) });
    }
  },
};

export interface OperatorHost {
  /** Makes room for the operator, before it starts. */
  readonly prepare: (manifests: readonly KubeObject[]) => Promise<void>;
  readonly onLoaded: (file: string) => void;
  readonly env: Readonly<Record<string, string>>;
  /** Takes its log. */
  readonly print: (text: string) => void;
}

export class OperatorProcess implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  #isStopping = false;
  /** Resolves with the reason once it has ended, by itself or not. */
  readonly ended: Promise<string>;
  /** Resolves once it was told to start. */
  readonly started: Promise<void>;

  constructor(file: string, { prepare, onLoaded, env, print }: OperatorHost) {
    // In a group of its own, so that a Ctrl-C in the terminal reaches the command alone, which then stops it once.
    const child = fork(process.argv[1] ?? '', ['operate', file], {
      env: { ...process.env, ...env },
      detached: true,
      stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
    });
    this.#child = child;
    if (child.stdout !== null) {
      createInterface(child.stdout).on('line', (line) => {
        if (!(this.#isStopping && ofProcess.test(line))) print(`${readableLine(line)}\n`);
      });
    }
    this.#exited = once(child, 'exit');
    const started = Promise.withResolvers<void>();
    this.started = started.promise;
    const failed = Promise.withResolvers<string>();
    this.ended = Promise.race([
      failed.promise,
      this.#exited.then(() => `the operator ended with code ${child.exitCode ?? child.signalCode}`),
    ]);
    child.on('message', (message: Message) => {
      if ('loaded' in message) onLoaded(message.loaded);
      else if ('failed' in message) failed.resolve(message.failed);
      else {
        prepare(message.manifests).then(
          () => {
            if (child.connected) child.send('prepared');
            started.resolve();
          },
          (error: unknown) => failed.resolve(error instanceof Error ? error.message : String(error)),
        );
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
