/** An operator inside the test's process, with its log captured. */
import type { Operator, RunOptions } from '@k8sop/operator-core';
import type { AnyKind, Clock, LogFields, Logger } from '@k8sop/runtime';
import { partsOf } from '../src/operator-settings.ts';
import { runControllers } from '../src/run-controllers.ts';
import type { TestCluster } from '../../../tools/apiserver/test/harness/test-cluster.ts';

export interface Line extends LogFields {
  readonly level: string;
  readonly msg: string;
}

/** Records lines and lets tests wait for one. */
export class CapturedLog {
  readonly lines: Line[] = [];
  readonly #waiting: Set<() => void> = new Set();

  logger(fields: LogFields = {}): Logger {
    const write =
      (level: string) =>
      (msg: string, more: LogFields = {}): void => {
        this.lines.push({ ...fields, ...more, level, msg });
        for (const check of this.#waiting) check();
      };
    return {
      debug: write('debug'),
      info: write('info'),
      warn: write('warn'),
      error: write('error'),
      child: (more) => this.logger({ ...fields, ...more }),
    };
  }

  /** The first line that satisfies `wanted`. */
  async logged(wanted: (line: Line) => boolean, limitMs = 40_000): Promise<Line> {
    const { promise, resolve, reject } = Promise.withResolvers<Line>();
    const check = (): void => {
      const line = this.lines.find(wanted);
      if (line !== undefined) resolve(line);
    };
    this.#waiting.add(check);
    const timer = setTimeout(() => reject(new Error(`not logged: ${JSON.stringify(this.lines.slice(-20))}`)), limitMs);
    check();
    try {
      return await promise;
    } finally {
      clearTimeout(timer);
      this.#waiting.delete(check);
    }
  }
}

/** An operator or a manager of several. */
interface Runnable {
  logger(logger: Logger): { run(options: RunOptions): Promise<void> };
}

function runOn(clock: Clock, runnable: object, options: RunOptions): Promise<void> {
  const { controllers, settings } = partsOf(runnable);
  return runControllers(controllers, settings, options, clock);
}

export class RunningOperator implements AsyncDisposable {
  readonly log: CapturedLog;
  readonly done: Promise<void>;
  readonly #stop: AbortController = new AbortController();

  /** `clock` times the controllers and their watches. Requests keep the machine's clock. */
  constructor(runnable: Runnable, kubeconfig: string, clock?: Clock) {
    this.log = new CapturedLog();
    const logging = runnable.logger(this.log.logger());
    const options = { kubeconfig, signal: this.#stop.signal };
    this.done = clock === undefined ? logging.run(options) : runOn(clock, logging, options);
    this.done.catch(() => {});
  }

  /** Starts and waits until it is the leader. */
  static async start<K extends AnyKind>(
    cluster: TestCluster,
    operator: Operator<K, never>,
    clock?: Clock,
  ): Promise<RunningOperator> {
    const running = RunningOperator.launch(cluster.kubeconfig, operator, clock);
    await running.leads();
    return running;
  }

  /** Starts without waiting. */
  static launch<K extends AnyKind>(kubeconfig: string, operator: Operator<K, never>, clock?: Clock): RunningOperator {
    return new RunningOperator(operator as unknown as Operator<AnyKind, never>, kubeconfig, clock);
  }

  async leads(): Promise<void> {
    await Promise.race([this.log.logged(({ msg }) => msg === 'controller leads'), this.done]);
  }

  /** The response of the probe server. */
  async probe(path: string): Promise<{ readonly status: number; readonly text: string }> {
    const line = await this.log.logged(({ msg }) => msg === 'manager starts');
    const response = await fetch(`http://127.0.0.1:${line['probePort'] as number}${path}`);
    return { status: response.status, text: await response.text() };
  }

  async stop(): Promise<void> {
    this.#stop.abort(new Error('the test stops the operator'));
    await this.done;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort(new Error('the test is over'));
    await this.done.catch(() => {});
  }
}
