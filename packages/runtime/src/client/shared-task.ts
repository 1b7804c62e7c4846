/** Single flight: concurrent callers share one execution of a task. It is aborted when all of them have aborted. */
import { abortReason, onAbort } from '../on-abort.ts';

interface Run<T> {
  readonly result: Promise<T>;
  readonly stop: AbortController;
  waitingCount: number;
}

export class SharedTask<T> {
  readonly #task: (signal: AbortSignal) => Promise<T>;
  #run: Run<T> | undefined;

  constructor(task: (signal: AbortSignal) => Promise<T>) {
    this.#task = task;
  }

  /** The result of the execution in progress, or of a new one. @throws the reason of `signal` as soon as it aborts. */
  join(signal?: AbortSignal): Promise<T> {
    if (signal?.aborted === true) return Promise.reject(abortReason(signal));
    const run = (this.#run ??= this.#start());
    run.waitingCount += 1;
    return new Promise((resolve, reject) => {
      const ignore =
        signal &&
        onAbort(signal, () => {
          run.waitingCount -= 1;
          reject(abortReason(signal));
          if (run.waitingCount > 0) return;
          this.#forget(run);
          run.stop.abort(abortReason(signal));
        });
      run.result.then(resolve, reject).finally(() => ignore?.());
    });
  }

  #start(): Run<T> {
    const stop = new AbortController();
    const run: Run<T> = { result: this.#task(stop.signal).finally(() => this.#forget(run)), stop, waitingCount: 0 };
    return run;
  }

  #forget(run: Run<T>): void {
    if (this.#run === run) this.#run = undefined;
  }
}
