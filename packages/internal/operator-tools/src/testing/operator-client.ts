/** The client of an operator under test. It reports its traffic, lets a test interfere with it, and sends no write after a crash. */
import { addAbortListener } from 'node:events';
import {
  type Action,
  type Clock,
  HttpKubeClient,
  type KubeClient,
  type KubeObject,
  type LeadershipGate,
  type ObjectKey,
  type Random,
  type ResourceKind,
  sleep,
} from '@k8sop/runtime';
import { currentReconcile } from '@k8sop/runtime/internal';

export type HandlerResult = { readonly action: Action | void } | { readonly error: unknown };

/** How a test interferes with the operator's requests. */
export interface Interference {
  /** Called instead of each write, except of Events. `name` is like `patch databases/status default/shop`. */
  write(name: string, send: () => Promise<unknown>): Promise<unknown>;
  /** Called for each watch. @returns how long its events are delayed */
  watch(kind: ResourceKind): number;
  /** The schemas that earlier runs with the same CRDs have read, by `apiVersion` and kind. */
  readonly schemas?: Map<string, unknown> | undefined;
  /** Each run must send its writes in the same order, so `ctx.applyAll` takes the namespaces in turn. @default false */
  readonly numbersWrites?: boolean;
  /** @default always open */
  readonly gate?: LeadershipGate;
  /** The source of jitter. @default the system's */
  readonly random?: Random;
  /** Called instead of each read that a reconcile sends to the API server. `name` is like `get secrets default/auth`. */
  read?(name: string, send: () => Promise<unknown>): Promise<unknown>;
  /** Called for each batch of watch events, which is delivered once the result has resolved. After `expired`, a 410 replaces it. */
  stall?(kind: ResourceKind): Promise<'expired' | void> | undefined;
  /** Called when a handler has returned or thrown. */
  handled?(object: KubeObject, result: HandlerResult): void;
}

export interface Traffic {
  /** Requests without a response. A watch counts until it is open. */
  inFlight: number;
  /** Rises with each request and each batch of watch events. */
  total: number;
}

interface ClientPorts {
  readonly traffic: Traffic;
  readonly crashed: AbortSignal;
  /** Whether watch events are dropped. */
  readonly isDown: () => boolean;
  readonly clock: Clock;
  readonly interference: Interference | undefined;
}

type Verb = 'create' | 'apply' | 'jsonPatch' | 'mergePatch' | 'delete';
type Stream = Awaited<ReturnType<KubeClient['watch']>>;

const expiry = { type: 'ERROR', status: { code: 410, message: 'too old resource version' } };

export function operatorClient({ traffic, crashed, isDown, clock, interference }: ClientPorts): typeof HttpKubeClient {
  class OperatorClient extends HttpKubeClient {}
  /** Each method has the arguments (kind, object or key, …, options). */
  const wrap = (
    method: keyof KubeClient,
    around: (send: () => Promise<unknown>, args: never) => Promise<unknown>,
  ): void => {
    async function value(this: HttpKubeClient, ...args: unknown[]): Promise<unknown> {
      const send = (): Promise<unknown> => Reflect.apply(HttpKubeClient.prototype[method], this, args);
      traffic.inFlight += 1;
      traffic.total += 1;
      return around(send, args as never).finally(() => (traffic.inFlight -= 1));
    }
    Object.defineProperty(OperatorClient.prototype, method, { value });
  };
  /** A crashed process runs no `catch` or `finally` block, so the call of a handler never returns. */
  const unlessCrashed = async (send: () => Promise<unknown>): Promise<unknown> => {
    const response = crashed.aborted ? undefined : send();
    await response?.catch(() => {});
    if (!crashed.aborted) return response;
    if (currentReconcile() === undefined) throw crashed.reason;
    return new Promise(() => {});
  };

  const read = (name: string, send: () => Promise<unknown>): Promise<unknown> =>
    currentReconcile() === undefined || interference?.read === undefined ? send() : interference.read(name, send);

  wrap('schemaOf', async (send, [{ apiVersion, kind }]: [ResourceKind]) => {
    const schema = interference?.schemas?.get(`${apiVersion} ${kind}`) ?? (await send());
    interference?.schemas?.set(`${apiVersion} ${kind}`, schema);
    return schema;
  });
  wrap('serves', (send, [kind]: [ResourceKind]) => read(`discover ${kind.plural}`, send));
  wrap('servedKinds', (send, [apiVersion]: [string]) => read(`discover ${apiVersion}`, send));
  wrap('listPage', (send, [kind]: [ResourceKind]) => read(`list ${kind.plural}`, send));
  wrap('get', (send, [kind, key]: [ResourceKind, ObjectKey]) =>
    unlessCrashed(() => read(`get ${kind.plural} ${joined(key.namespace, key.name)}`, send)),
  );
  for (const verb of ['create', 'apply', 'jsonPatch', 'mergePatch', 'delete'] as const) {
    wrap(verb, (send, args) => {
      const name = nameOfWrite(verb, args);
      return unlessCrashed(
        name === undefined || interference === undefined ? send : () => interference.write(name, send),
      );
    });
  }
  wrap('watch', async (send, [kind, { signal }]: [ResourceKind, { readonly signal: AbortSignal }]) => {
    const stream = (await send()) as Stream;
    const delayMs = interference?.watch(kind) ?? 0;
    async function* batches(): AsyncGenerator<unknown> {
      let isDue = false;
      for await (const batch of stream) {
        if (delayMs > 0 && !isDue) {
          traffic.total += 1;
          await sleep(clock, delayMs, { signal });
          isDue = true; // for the batches that have arrived meanwhile
          setImmediate(() => (isDue = false));
        }
        const stall = interference?.stall?.(kind);
        const isExpired = stall !== undefined && (await unlessAborted(stall, signal)) === 'expired';
        traffic.total += 1;
        if (!isDown()) yield isExpired ? [expiry] : batch;
      }
    }
    return { close: () => stream.close(), [Symbol.asyncIterator]: batches };
  });
  return OperatorClient;
}

/** Undefined for an Event, and for a request that stores nothing. */
function nameOfWrite(verb: Verb, args: [ResourceKind, KubeObject | ObjectKey, ...object[]]): string | undefined {
  const [kind, target] = args;
  const { subresource, dryRun } = args.at(-1) as { readonly subresource?: string; readonly dryRun?: boolean };
  if (dryRun === true || kind.kind === 'Event' || /^auth\w+\.k8s\.io\//.test(kind.apiVersion)) return undefined;
  const { namespace, name } = 'metadata' in target ? target.metadata : target;
  const action = verb === 'create' || verb === 'delete' ? verb : 'patch';
  return `${action} ${joined(kind.plural, subresource)} ${joined(namespace, name)}`;
}

function joined(...parts: (string | undefined)[]): string {
  return parts.filter(Boolean).join('/');
}

/** @throws `signal.reason` */
async function unlessAborted<T>(pending: Promise<T>, signal: AbortSignal): Promise<T> {
  const aborted = Promise.withResolvers<void>();
  using _listener = addAbortListener(signal, () => aborted.resolve());
  await Promise.race([pending, aborted.promise]);
  signal.throwIfAborted();
  return pending;
}
