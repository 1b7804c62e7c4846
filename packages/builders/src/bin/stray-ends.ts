/** How a module can fail beside its own import: a promise that it forgot, an await without end, an exit of the process. */
export interface StrayEnds extends Disposable {
  /** Rejects with the first of them; never resolves. */
  readonly failed: Promise<never>;
}

/** Listens until it is disposed. */
export function listenForStrayEnds(): StrayEnds {
  const { promise: failed, reject } = Promise.withResolvers<never>();
  failed.catch(() => {}); // it may come when the import has ended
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
