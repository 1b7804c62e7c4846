/** The operator's access to the copy: a client that reports each write, and a context that reports reads of missing data. */
import { isObject } from '@k8sop/builders/internal';
import { Namespace } from '@k8sop/builders/kinds';
import {
  type AnyKind,
  type HandlerContext,
  type Handler,
  HttpKubeClient,
  isStatusError,
  type KubeObject,
  type ObjectKey,
  type ResourceKind,
  type StatusError,
} from '@k8sop/runtime';
import { type WriteRequest, writeVerbs } from '../input/server-dry-run.ts';

/** Each write method has the arguments (kind, object or key, …, options). */
type WriteArguments = [ResourceKind, KubeObject | ObjectKey, ...object[]];

export interface SentWrite {
  readonly kind: ResourceKind;
  readonly key: ObjectKey;
  readonly subresource: string | undefined;
  /** Call it before the write returns: its caller may change the arguments afterwards. */
  readonly request: () => WriteRequest;
}

/**
 * Returns a client class that calls `onWrite` after each successful write, in the context of the reconcile that sent it, and
 * `onInvalid` for each manifest that the API server rejects. It calls `onSend` before each write, and `onBlocked` in place of
 * `kubeconfig()`, because the plan would not see the requests of another client.
 */
export function reportingClient(
  onWrite: (write: SentWrite) => void,
  onInvalid: (object: KubeObject, error: StatusError) => void,
  onSend: (request: WriteRequest) => void,
  onBlocked: (reason: string) => void,
): typeof HttpKubeClient {
  class ReportingClient extends HttpKubeClient {
    override async kubeconfig(): Promise<string> {
      onBlocked('blocked: ctx.client.kubeconfig()');
      throw new Error('k8sop plan blocks ctx.client.kubeconfig(); skip the call if ctx.planning is true');
    }
  }
  for (const verb of writeVerbs) {
    async function write(this: HttpKubeClient, ...args: WriteArguments) {
      const [kind, target] = args;
      onSend(requestOf(verb, args));
      const result = await Reflect.apply(HttpKubeClient.prototype[verb], this, args).catch((error: unknown) => {
        if (isStatusError(error, 422) && 'metadata' in target) onInvalid(target, error);
        throw error;
      });
      const { object, outcome } = result as { readonly object?: KubeObject; readonly outcome?: string };
      const { subresource, dryRun } = args.at(-1) as { readonly subresource?: string; readonly dryRun?: boolean };
      const named = 'metadata' in target ? target.metadata : target;
      const key = { ...named, name: named.name ?? object?.metadata.name ?? '' };
      const request = (): WriteRequest => requestOf(verb, args);
      if (dryRun !== true && outcome !== 'absent' && kind.kind !== 'Event')
        onWrite({ kind, key, subresource, request });
      return result;
    }
    Object.defineProperty(ReportingClient.prototype, verb, { value: write });
  }
  return ReportingClient;
}

function requestOf(verb: WriteRequest['verb'], args: WriteArguments): WriteRequest {
  const [{ apiVersion, kind, plural, namespaced }, target] = args;
  const { signal: _, fence: __, ...options } = args.at(-1) as Readonly<Record<string, unknown>>;
  const { name, namespace } = 'metadata' in target ? target.metadata : target;
  const rest = verb === 'create' || verb === 'apply' ? [target] : [{ name, namespace }, ...args.slice(2, -1)];
  const request = { verb, kind: { apiVersion, kind, plural, namespaced }, args: rest, options };
  return JSON.parse(JSON.stringify(request)) as WriteRequest;
}

/** Receives each read of a handler, with the objects that it returned. */
export type ReadListener = (kind: ResourceKind, objects: readonly KubeObject[]) => void;

/** Reports `ctx.get`, `ctx.list` and the reads of `ctx.client`. The runtime's own reads are not reported. */
export function reportingReads(handler: Handler<AnyKind>, onRead: ReadListener): Handler<AnyKind> {
  const reporting = <T extends object>(target: T): T =>
    new Proxy(target, {
      get(_, name) {
        const member: unknown = Reflect.get(target, name);
        if (name === 'client') return reporting(member as HandlerContext['client']);
        if (typeof member !== 'function') return member;
        if (name !== 'get' && name !== 'list' && name !== 'listPage') return member.bind(target);
        return async (kind: ResourceKind, ...rest: unknown[]) => {
          const result: unknown = await member.call(target, kind, ...rest);
          const found = name === 'listPage' ? Object(result).items : (result ?? []);
          onRead(kind, [found].flat());
          const [options] = rest;
          if (name === 'list' && isObject(options) && options['namespaceSelector'] !== undefined) onRead(Namespace, []);
          return result;
        };
      },
    });
  return (ctx) => handler(reporting(ctx));
}
