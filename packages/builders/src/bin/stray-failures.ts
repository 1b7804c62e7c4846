/**
 * Failures of a module outside its import's own promise: an unhandled rejection, a top-level await that never settles,
 * or a call of `process.exit()`.
 */
export interface StrayFailures extends Disposable {
  /** Rejects with the first of them; never resolves. */
  readonly failed: Promise<never>;
}

/** Listens until it is disposed. */
export function listenForStrayFailures(): StrayFailures {
  const { promise: failed, reject } = Promise.withResolvers<never>();
  failed.catch(() => {}); // it may come when the import has finished
  const fail = (error: unknown): void => reject(error);
  const stall = (): void => reject(new Error('has a top-level await that never settles'));
  const exit = Object.getOwnPropertyDescriptor(process, 'exit') ?? {};
  process.exit = () => {
    throw new Error('calls process.exit() while it is loaded');
  };
  process.on('uncaughtException', fail).on('unhandledRejection', fail).on('beforeExit', stall);
  return {
    failed,
    [Symbol.dispose]() {
      process.off('uncaughtException', fail).off('unhandledRejection', fail).off('beforeExit', stall);
      Object.defineProperty(process, 'exit', exit);
    },
  };
}
