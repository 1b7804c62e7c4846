/** A plain API client for tests, by path. Waiting uses a watch, which is reopened while the server is unavailable. */
import { setTimeout as delay } from 'node:timers/promises';
import { Agent, type Dispatcher, request } from 'undici';

export interface ApiAccess {
  readonly url: string;
  readonly ca: string;
  readonly token: string;
}

export interface Thing {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly generation?: number;
    readonly deletionTimestamp?: string;
    readonly finalizers?: readonly string[];
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly { readonly uid: string }[];
    readonly managedFields?: readonly { readonly manager: string; readonly operation: string }[];
  };
  readonly [field: string]: unknown;
}

export interface Answer {
  readonly status: number;
  readonly body: Thing & { readonly message?: string; readonly reason?: string; readonly items?: readonly Thing[] };
}

const contentTypes = {
  merge: 'application/merge-patch+json',
  json: 'application/json-patch+json',
  apply: 'application/apply-patch+yaml',
} as const;

const waitLimitMs = 40_000;

export class ApiClient implements AsyncDisposable {
  readonly #access: ApiAccess;
  readonly #signal: AbortSignal | undefined;
  #dispatcher: Agent;

  /** All waits end when `signal` aborts; without one, they have a timeout. */
  constructor(access: ApiAccess, signal?: AbortSignal) {
    this.#access = access;
    this.#signal = signal;
    this.#dispatcher = this.#connect();
  }

  async send(
    method: Dispatcher.HttpMethod,
    path: string,
    body?: unknown,
    type: keyof typeof contentTypes = 'merge',
  ): Promise<Answer> {
    const response = await request(this.#access.url + path, {
      method,
      dispatcher: this.#dispatcher,
      signal: this.#signal ?? null,
      headers: {
        authorization: `Bearer ${this.#access.token}`,
        'content-type': method === 'PATCH' ? contentTypes[type] : 'application/json',
      },
      ...(body === undefined ? {} : { body: Buffer.isBuffer(body) ? body : JSON.stringify(body) }),
    });
    response.body.on('error', () => {}); // reading it rejects, unless it breaks before that
    return { status: response.statusCode, body: (await response.body.json()) as Answer['body'] };
  }

  /**
   * False until the server has created its bootstrap objects, such as the default roles; a plain request may succeed
   * before.
   */
  async isReady(): Promise<boolean> {
    const { statusCode, body } = await request(`${this.#access.url}/readyz`, {
      dispatcher: this.#dispatcher,
      signal: this.#signal ?? null,
      headers: { authorization: `Bearer ${this.#access.token}` },
    });
    await body.dump();
    return statusCode === 200;
  }

  /** @throws when the server rejects the request. */
  async create(path: string, body: unknown): Promise<Thing> {
    return success(`POST ${path}`, await this.send('POST', path, body));
  }

  /** @throws when the server rejects the request. */
  async patch(path: string, body: unknown, type: keyof typeof contentTypes = 'merge'): Promise<Thing> {
    return success(`PATCH ${path}`, await this.send('PATCH', path, body, type));
  }

  async delete(path: string): Promise<void> {
    success(`DELETE ${path}`, await this.send('DELETE', path));
  }

  /** Undefined when there is none. */
  async get(path: string): Promise<Thing | undefined> {
    const response = await this.send('GET', path);
    return response.status === 404 ? undefined : success(`GET ${path}`, response);
  }

  async list(path: string): Promise<readonly Thing[]> {
    return success(`GET ${path}`, await this.send('GET', path)).items ?? [];
  }

  /** Resolves with the collection, by name, once `enough` holds; watches it, also across restarts. */
  async until(
    path: string,
    enough: (byName: ReadonlyMap<string, Thing>) => boolean,
    limitMs?: number,
  ): Promise<ReadonlyMap<string, Thing>> {
    const limit = limitMs ?? (this.#signal === undefined ? waitLimitMs : undefined);
    const signals = [this.#signal ?? [], limit === undefined ? [] : AbortSignal.timeout(limit)].flat();
    const signal = AbortSignal.any(signals);
    const fromMs = performance.now();
    let last: ReadonlyMap<string, Thing> = new Map();
    while (!signal.aborted) {
      try {
        for await (const byName of this.#watch(path, signal)) {
          last = byName;
          if (enough(byName)) return byName;
        }
      } catch {
        await delay(20); // the server is unavailable
      }
    }
    this.#signal?.throwIfAborted();
    throw new Error(`${path} was not as wanted after ${Math.round(performance.now() - fromMs)} ms: ${summary(last)}`);
  }

  /** Closes all connections; later requests open new ones. */
  async disconnect(): Promise<void> {
    const before = this.#dispatcher;
    this.#dispatcher = this.#connect();
    await before.destroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#dispatcher.destroy();
  }

  #connect(): Agent {
    // The embedded server shares the test's event loop, so the last of many concurrent handshakes takes seconds.
    return new Agent({ connect: { ca: this.#access.ca, timeout: waitLimitMs }, allowH2: false, connections: 64 });
  }

  async *#watch(path: string, signal: AbortSignal): AsyncGenerator<ReadonlyMap<string, Thing>> {
    const { body: list } = await this.send('GET', path);
    const byName = new Map((list.items ?? []).map((item) => [item.metadata.name, item]));
    yield byName;
    for await (const { type, object } of this.events(path, list.metadata.resourceVersion, signal)) {
      if (type === 'DELETED') byName.delete(object.metadata.name);
      else byName.set(object.metadata.name, object);
      yield byName;
    }
  }

  /** The watch events of a collection after `resourceVersion`. */
  async *events(
    path: string,
    resourceVersion: string,
    signal: AbortSignal,
  ): AsyncGenerator<{ readonly type: string; readonly object: Thing }> {
    const query = `${path.includes('?') ? '&' : '?'}watch=true&resourceVersion=${resourceVersion}`;
    const response = await request(this.#access.url + path + query, {
      dispatcher: this.#dispatcher,
      headers: { authorization: `Bearer ${this.#access.token}` },
      signal,
    });
    response.body.on('error', () => {});
    const decoder = new TextDecoder();
    let rest = '';
    for await (const chunk of response.body) {
      const lines = (rest + decoder.decode(chunk as Buffer, { stream: true })).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) yield JSON.parse(line) as { type: string; object: Thing };
    }
  }
}

function success(what: string, { status, body }: Answer): Answer['body'] {
  if (status < 400) return body;
  throw new Error(`${what}: ${status} ${body.message ?? ''}`);
}

function summary(byName: ReadonlyMap<string, Thing>): string {
  return `${byName.size} objects, such as ${JSON.stringify([...byName.values()].slice(0, 2))}`;
}
