/**
 * Lets a test call `ctx` from outside a handler. A reconcile may not remove what it has just written, so a second apply of one object, or a
 * second status, runs in the next reconcile.
 */
import { Action, type AnyKind, type HandlerContext, type KubeObject } from '@k8sop/operator';

type Context = HandlerContext<AnyKind>;

export class ConsecutiveReconciles implements Disposable {
  #begun = Promise.withResolvers<Context>();
  #ended = Promise.withResolvers<Action>();
  /** What the current reconcile has written. */
  readonly #written = new Set<string>();

  /** The handler of an operator that selects one object. */
  readonly reconcile = (ctx: Context): Promise<Action> => {
    this.#begun.resolve(ctx);
    return this.#ended.promise;
  };

  /** Resolves once the first reconcile has begun. */
  async context(): Promise<Context> {
    let current = await this.#begun.promise;
    const writing = async (subject: string): Promise<Context> => {
      if (this.#written.has(subject)) current = await this.#next();
      this.#written.add(subject);
      return current;
    };
    const writes = {
      apply: async (manifest: KubeObject, options?: object) =>
        (await writing(nameOf(manifest))).apply(manifest, options),
      setStatus: async (status: never) => (await writing('status')).setStatus(status),
    };
    return new Proxy({} as Context, {
      get(_, name) {
        const member: unknown = Reflect.get(Object.hasOwn(writes, name) ? writes : current, name);
        return typeof member === 'function' ? member.bind(current) : member;
      },
    });
  }

  /** Ends the current reconcile, and each later one immediately. */
  [Symbol.dispose](): void {
    this.#ended.resolve(Action.awaitChange());
  }

  #next(): Promise<Context> {
    this.#ended.resolve(Action.requeue('1ms'));
    [this.#begun, this.#ended] = [Promise.withResolvers(), Promise.withResolvers()];
    this.#written.clear();
    return this.#begun.promise;
  }
}

function nameOf(manifest: KubeObject & { toJSON?(): KubeObject }): string {
  const { kind, metadata } = manifest.toJSON?.() ?? manifest;
  return `${kind} ${metadata.name}`;
}
