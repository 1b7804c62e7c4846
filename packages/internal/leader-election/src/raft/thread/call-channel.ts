/**
 * Typed calls from one thread to the objects of the other. A call is posted and dispatched synchronously, so it keeps its place among the
 * other messages of the port.
 */
import type { Transferable } from 'node:worker_threads';

/** An error as plain data: class instances cannot cross threads. */
export interface PlainError {
  readonly code: string;
  readonly message: string;
}

export type CallMessage =
  | {
      readonly type: 'call';
      readonly call: number;
      readonly target: string;
      readonly method: string;
      readonly args: readonly unknown[];
    }
  | { readonly type: 'result'; readonly call: number; readonly value: unknown }
  | { readonly type: 'failure'; readonly call: number; readonly error: PlainError };

/** Named objects whose members are all asynchronous methods. */
type Targets<T> = { readonly [Name in keyof T]: { [Method in keyof T[Name]]: (...args: never[]) => Promise<unknown> } };

export interface CallChannelOptions<Local> {
  readonly port: { postMessage(message: CallMessage, transferList: readonly Transferable[]): void };
  /** The objects that the other thread may call. */
  readonly local: () => Local;
  /** Rebuilds an error of the other thread. */
  readonly errorOf: (error: PlainError) => Error;
}

export class CallChannel<Local extends object, Remote extends Targets<Remote>> {
  readonly #options: CallChannelOptions<Local>;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  #count = 0;
  #closedBy: Error | undefined;

  constructor(options: CallChannelOptions<Local>) {
    this.#options = options;
  }

  /** A proxy of an object in the other thread. Every name is a method of it, also `then`, so do not resolve a promise with it. */
  remote<Name extends keyof Remote & string>(target: Name): Remote[Name] {
    const methodOf =
      (_: object, method: string) =>
      (...args: unknown[]): Promise<unknown> =>
        this.#call(target, method, args);
    return new Proxy({}, { get: methodOf }) as Remote[Name];
  }

  receive(message: CallMessage): void {
    if (message.type === 'call') return void this.#respond(message);
    const pending = this.#pending.get(message.call);
    this.#pending.delete(message.call);
    if (message.type === 'result') pending?.resolve(message.value);
    else pending?.reject(this.#options.errorOf(message.error));
  }

  /** Rejects the pending calls and all later ones, with the first reason. */
  close(reason: Error): void {
    this.#closedBy ??= reason;
    for (const { reject } of this.#pending.values()) reject(this.#closedBy);
    this.#pending.clear();
  }

  /** Bytes are moved: a copied command would remain here as garbage, and raise the peak memory of a leader that writes large values. */
  async #call(target: string, method: string, args: readonly unknown[]): Promise<unknown> {
    if (this.#closedBy !== undefined) throw this.#closedBy;
    this.#count += 1;
    const buffers = args.filter((arg) => arg instanceof Uint8Array).map(({ buffer }) => buffer as ArrayBuffer);
    const message = { type: 'call', call: this.#count, target, method, args } as const;
    this.#options.port.postMessage(message, [...buffers, ...streamsAmong(args)]);
    const pending = Promise.withResolvers<unknown>();
    this.#pending.set(message.call, pending);
    return await pending.promise;
  }

  /** The bytes of a result are copied, because the map still holds them. */
  async #respond({ call, target, method, args }: Extract<CallMessage, { type: 'call' }>): Promise<void> {
    const { port, local } = this.#options;
    try {
      const object = Reflect.get(local(), target) as object;
      const value: unknown = await Reflect.apply(Reflect.get(object, method), object, args);
      port.postMessage({ type: 'result', call, value }, streamsAmong([value]));
    } catch (error) {
      port.postMessage({ type: 'failure', call, error: plainError(error) }, []);
    }
  }
}

/** The values that must be transferred, because they cannot be copied. */
function streamsAmong(values: readonly unknown[]): ReadableStream[] {
  return values.filter((value) => value instanceof ReadableStream);
}

export function plainError(error: unknown): PlainError {
  const { code, message } = error as { code?: unknown; message?: unknown };
  return {
    code: typeof code === 'string' ? code : 'INTERNAL',
    message: typeof message === 'string' ? message : String(error),
  };
}
