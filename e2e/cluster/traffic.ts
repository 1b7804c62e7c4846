/**
 * A client that keeps writing and reading Databases in each version, and the oracle that watches what the operator writes for them.
 * Each reconcile writes its process and term to a ConfigMap, and with Raft a counter from `ctx.replicated`.
 */
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Install } from './install.ts';
import type { until } from './shell.ts';

export interface Write {
  readonly object: string;
  readonly pod: string;
  /** One process in one term. */
  readonly writer: string;
  readonly size: number;
  /** NaN without Raft. */
  readonly count: number;
  readonly atMs: number;
}

interface Database {
  readonly spec: { readonly size?: number; readonly storage?: { readonly size: number } };
}

const intervalMs = 250;

export class Traffic implements AsyncDisposable {
  readonly #install: Install;
  readonly #stop = new AbortController();
  readonly #running: Promise<unknown>;
  readonly #writes: Write[] = [];
  readonly #problems: string[] = [];
  readonly #losses: string[] = [];
  readonly #counts = new Map<string, number>();
  /** The client writes one object in each, and reads it back in the next. */
  #versions: readonly string[];
  /** Starts above the sizes of an earlier client. */
  #size = Math.round(performance.now());
  #requests = 0;
  /** Rounds since the last failure. */
  #successes = 0;
  #lastFailure: unknown;
  #isDisrupted = false;
  /** The gaps after this write are reported. */
  #firstMeasured = 0;

  private constructor(install: Install, versions: readonly string[]) {
    this.#install = install;
    this.#versions = versions;
    const report = (error: unknown): void => {
      if (!this.#stop.signal.aborted) this.#problems.push(`the client or the oracle failed: ${String(error)}`);
    };
    this.#running = Promise.all([this.#send().catch(report), this.#watch().catch(report)]);
  }

  /** Resolves once the operator reconciles. Requests may fail until then, while the API server learns of the webhooks' endpoints. */
  static async start(install: Install, versions: readonly string[] = ['v1', 'v2']): Promise<Traffic> {
    const traffic = new Traffic(install, versions);
    try {
      await traffic.disrupted(() => traffic.reconciled());
      return traffic;
    } catch (error) {
      await traffic[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Switches the client to these versions, and waits until it has used each. */
  async use(versions: readonly string[]): Promise<void> {
    this.#versions = versions;
    const last = this.#size + versions.length;
    await this.#until(`the client has used ${versions.join(' and ')}`, () => this.#size > last);
    await this.reconciled();
  }

  /** Waits until a spec that is written after this call has been reconciled. Returns the pod that did so. */
  async reconciled(): Promise<string> {
    return (await this.nextReconcile()).pod;
  }

  /** As `reconciled`, but returns the whole write. */
  nextReconcile(): Promise<Write> {
    const after = this.#size;
    return this.#until('a new spec is reconciled', () => this.#writes.findLast(({ size }) => size > after));
  }

  /** The operator's writes that were seen after this time of `performance.now()`, oldest first. */
  writesSince(timeMs: number): readonly Write[] {
    return this.#writes.filter(({ atMs }) => atMs > timeMs);
  }

  /** Requests may fail during `disruption`, and afterwards until ten rounds in a row have succeeded. */
  async disrupted(disruption: () => Promise<unknown>): Promise<void> {
    this.#isDisrupted = true;
    await disruption();
    this.#successes = 0;
    await this.#until('requests succeed again', () => this.#successes >= 10);
    this.#isDisrupted = false;
  }

  /** Leaves the changes of leader so far out of the figures. */
  forgetGaps(): void {
    this.#firstMeasured = this.#writes.length;
  }

  /**
   * Asserts one writer at a time, no failed request, and that the operator still reconciles. A value of `ctx.replicated` must have
   * been lost if the scenario has discarded that map, and none otherwise.
   */
  async verify({ discardedReplicated = false } = {}): Promise<void> {
    await this.reconciled();
    assert.equal(
      this.#losses.length > 0,
      discardedReplicated,
      `lost values of ctx.replicated: [${this.#losses.join()}]`,
    );
    assert.deepEqual(this.#problems.slice(0, 10), []);
    const pauses = this.#writes.flatMap((write, index) => {
      const before = index < this.#firstMeasured ? undefined : this.#writes[index - 1];
      return before === undefined || before.writer === write.writer ? [] : [Math.round(write.atMs - before.atMs)];
    });
    if (pauses.length > 0) this.#install.figures.failoverMs = Math.max(...pauses);
    this.#install.notes.push(`${this.#requests} requests; ms between writers: ${pauses.join(', ') || 'one writer'}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  #until<T>(what: string, check: () => T): ReturnType<typeof until<T>> {
    return this.#install.until(what, check).catch((error: Error) => {
      throw new Error([error.message, ...this.#problems.slice(0, 10)].join('\n'), { cause: this.#lastFailure });
    });
  }

  async #send(): Promise<void> {
    for (let round = 0; ; round++) {
      const versions = this.#versions;
      const mayFail = this.#isDisrupted;
      try {
        await this.#writeAndRead(
          versions[round % versions.length] ?? '',
          versions[(round + 1) % versions.length] ?? '',
        );
        this.#successes += 1;
      } catch (error) {
        this.#successes = 0;
        this.#lastFailure = error;
        if (!mayFail && !this.#isDisrupted) this.#problems.push(`${new Date().toISOString()} ${String(error)}`);
      }
      await sleep(intervalMs, undefined, { signal: this.#stop.signal });
    }
  }

  async #writeAndRead(written: string, read: string): Promise<void> {
    const { cluster, name, objectNamespace } = this.#install;
    const path = (version: string): string =>
      `/apis/${name}.example.com/${version}/namespaces/${objectNamespace}/databases/${written}`;
    const size = ++this.#size;
    this.#requests += 2;
    await cluster.json('PATCH', `${path(written)}?fieldManager=client&force=true`, {
      apiVersion: `${name}.example.com/${written}`,
      kind: 'Database',
      metadata: { name: written },
      spec: written === 'v1' ? { size } : { storage: { size, class: 'fast' } },
    });
    const { spec } = await cluster.json<Database>('GET', path(read));
    const found = read === 'v1' ? spec.size : spec.storage?.size;
    if (found !== size) this.#problems.push(`wrote size ${size} in ${written}, and read ${found} in ${read}`);
  }

  async #watch(): Promise<void> {
    const { cluster, objectNamespace } = this.#install;
    // Without a resourceVersion, a watch fails if the API server's cache lags.
    const path = `/api/v1/namespaces/${objectNamespace}/configmaps?watch=true&resourceVersion=0`;
    const input = await cluster.send('GET', path, undefined, this.#stop.signal);
    for await (const line of createInterface({ input })) {
      const { type, object } = JSON.parse(line) as {
        type: string;
        object: { metadata: { name: string }; data?: Record<string, string> };
      };
      if (type === 'ERROR') throw new Error(line);
      const { pod = '', writer, size, count } = object.data ?? {};
      if (type === 'DELETED' || writer === undefined) continue;
      this.#judge({
        object: object.metadata.name,
        pod,
        writer,
        size: Number(size),
        count: Number(count),
        atMs: performance.now(),
      });
    }
    throw new Error('the watch has ended');
  }

  #judge(write: Write): void {
    const { object, writer, count } = write;
    const last = this.#writes.at(-1)?.writer;
    if (writer !== last && this.#writes.some((earlier) => earlier.writer === writer))
      this.#problems.push(`two writers: ${writer} wrote again after ${last}`);
    const before = this.#counts.get(object) ?? 0;
    if (count <= before) this.#losses.push(`${writer} counted ${count} after ${before}`);
    this.#counts.set(object, count);
    this.#writes.push(write);
  }
}
