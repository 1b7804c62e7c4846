/**
 * One process lifetime of an operator, in virtual time: the real client, caches and controllers, which a test can delay
 * or crash.
 */
import type { ApiServer } from '@k8sop/apiserver';
import {
  type Clock,
  type ClusterAuth,
  ConsistentWriter,
  HttpKubeClient,
  type KubeObject,
  type Logger,
  Manager,
  openGate,
  OwnWrites,
  PrometheusMetrics,
  type Random,
  type ReplicatedState,
  type ResourceKind,
  SharedInformers,
} from '@k8sop/runtime';
import { partsOf } from '../../src/operator-settings.ts';

export interface ProcessPorts {
  readonly api: ApiServer;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly onRequest: () => void;
}

export function authOf(api: ApiServer, user: string, beforeRequest: () => void = () => {}): ClusterAuth {
  const credentials = { server: api.url, tls: {}, headers: { authorization: `Bearer ${api.token(user)}` } };
  return {
    credentials: async () => {
      beforeRequest();
      return credentials;
    },
    refresh: async () => false,
  };
}

class LaggingClient extends HttpKubeClient {
  /** By kind: watch events wait for this promise. */
  readonly lags: Map<string, PromiseWithResolvers<void>> = new Map();

  override async watch<T extends KubeObject>(kind: ResourceKind<T>, options: Parameters<HttpKubeClient['watch']>[1]) {
    const stream = await super.watch(kind, options);
    const { lags } = this;
    return {
      close: () => stream.close(),
      async *[Symbol.asyncIterator]() {
        for await (const events of stream) {
          await lags.get(kind.kind)?.promise;
          yield events;
        }
      },
    };
  }
}

export class OperatorProcess {
  /** Resolves once it has crashed and released everything. */
  readonly stopped: Promise<void>;
  /** It crashes in place of the request after this many. */
  requestsLeft: number = Number.POSITIVE_INFINITY;
  readonly #client: LaggingClient;
  readonly #stop = new AbortController();

  constructor(operators: readonly object[], { api, onRequest, ...ports }: ProcessPorts) {
    const auth = authOf(api, 'operator', () => {
      onRequest();
      if (this.requestsLeft-- === 0) this.crash();
      this.#stop.signal.throwIfAborted();
    });
    const client = new LaggingClient({ ...ports, auth });
    const controllers = operators.flatMap((operator) => partsOf(operator).controllers);
    const informers = new SharedInformers({
      ...ports,
      client,
      ownManagers: new Set(controllers.map(({ spec }) => spec.fieldManager)),
      earlierManagers: new Set(controllers.flatMap(({ spec }) => spec.earlier?.fieldManagers ?? [])),
    });
    const ownWrites = new OwnWrites(ports);
    const writer = new ConsistentWriter({ client, informers, ownWrites });
    const unused = { replicated: {} as ReplicatedState, metrics: new PrometheusMetrics() };
    const manager = new Manager(
      { controllers, instance: 'model', drainTimeoutMs: 0, stopLimitMs: 0 },
      { ...ports, ...unused, client, informers, writer, ownWrites, gate: openGate },
    );
    this.#client = client;
    this.stopped = manager.run({ signal: this.#stop.signal });
  }

  get hasCrashed(): boolean {
    return this.#stop.signal.aborted;
  }

  /** It sends no further request. */
  crash(): void {
    this.#stop.abort(new Error('crashed'));
    this.catchUp();
  }

  /** Holds back the watch events of a kind. */
  lag(kind: string): void {
    if (!this.#client.lags.has(kind)) this.#client.lags.set(kind, Promise.withResolvers());
  }

  catchUp(): void {
    for (const { resolve } of this.#client.lags.values()) resolve();
    this.#client.lags.clear();
  }
}
