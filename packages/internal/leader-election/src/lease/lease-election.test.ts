import {
  type Duration,
  type KubeClient,
  type KubeObject,
  type Leadership,
  RuntimeError,
  sleep,
  StatusError,
} from '@k8sop/runtime';
import { noMetrics, silentLogger } from '@k8sop/runtime/internal';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import { describe, expect, it, vi } from 'vitest';
import { LeaseElection, OpenLeaseElection } from './lease-election.ts';
import { leases } from './lease-record.ts';
import type { ElectionPorts, OpenElection } from '../election.ts';

interface Stored extends KubeObject {
  readonly spec: { readonly holderIdentity: string; readonly leaseTransitions: number };
}
type Patch = readonly { readonly value: unknown }[];

/** An API server of one Lease, with compare-and-swap. */
class OneLease {
  stored: Stored | undefined;
  down = false;
  /** The error of each request while the server is down. */
  outage: Error = new RuntimeError('API_UNREACHABLE', 'connection refused');
  #version = 0;
  #creations = 0;

  readonly #watchers = new Set<(events: readonly unknown[]) => void>();

  readonly client = {
    watch: async () => this.#changes(),
    get: async () => {
      this.#failWhenDown();
      return this.stored;
    },
    create: async (_kind: unknown, object: Stored) => {
      this.#failWhenDown();
      if (this.stored !== undefined) throw conflict();
      this.#creations += 1;
      return this.#store(object);
    },
    jsonPatch: async (_kind: unknown, _key: unknown, [test, replace]: Patch) => {
      this.#failWhenDown();
      if (this.stored?.metadata.resourceVersion !== test?.value) throw conflict();
      return this.#store({ ...(this.stored as Stored), spec: replace?.value as Stored['spec'] });
    },
  } as unknown as KubeClient;

  /** A change by a user. */
  edit({ metadata, spec }: { readonly metadata?: object; readonly spec?: object }): void {
    const stored = this.stored as Stored;
    this.#store({ ...stored, metadata: { ...stored.metadata, ...metadata }, spec: { ...stored.spec, ...spec } });
  }

  /** As `kubectl replace` with an empty spec. */
  empty(): void {
    this.#store({ ...(this.stored as Stored), spec: {} as Stored['spec'] });
  }

  #store(object: Stored): { object: Stored } {
    this.#version += 1;
    const metadata = { ...object.metadata, uid: `u${this.#creations}`, resourceVersion: String(this.#version) };
    this.stored = { ...object, metadata };
    for (const notify of this.#watchers) notify([{ type: 'MODIFIED', object: this.stored }]);
    return { object: this.stored };
  }

  async *#changes(): AsyncGenerator<readonly unknown[]> {
    for (;;) {
      const { promise, resolve } = Promise.withResolvers<readonly unknown[]>();
      this.#watchers.add(resolve);
      yield await promise;
      this.#watchers.delete(resolve);
    }
  }

  #failWhenDown(): void {
    if (this.down) throw this.outage;
  }
}

function conflict(): StatusError {
  return new StatusError('the object has been modified', { code: 409, reason: 'Conflict' });
}

function partitioned(): KubeClient {
  return Object.assign(new OneLease(), { down: true }).client;
}

interface Candidate {
  readonly election: OpenElection;
  readonly cutOffWrite: () => void;
  readonly stop: () => Promise<void>;
}

class Scene {
  readonly clock = new ManualClock();
  readonly api = new OneLease();
  readonly warnings: string[] = [];

  async candidate(client: KubeClient = this.api.client, duration: Duration = '15s'): Promise<Candidate> {
    return this.#run(await new LeaseElection('op').namespace('default').duration(duration).open(this.#ports(client)));
  }

  /** A process that has got the lock of the pod `a`. */
  restarted(client: KubeClient = this.api.client): Candidate {
    const holder = { identity: 'a_lock_new', predecessorPrefix: 'a_lock_' };
    const target = { name: 'op', namespace: 'default', leaseSeconds: 15, ...holder };
    const election = new OpenLeaseElection(this.#ports(client), target);
    void election.run();
    return this.#run(election);
  }

  /** A Lease in term 7, which its holder no longer renews. */
  async abandonedBy(holderIdentity: string): Promise<void> {
    const spec = { holderIdentity, leaseDurationSeconds: 15, leaseTransitions: 7 };
    const lease = { apiVersion: leases.apiVersion, kind: leases.kind, metadata: { name: 'op' }, spec };
    await this.api.client.create(leases, lease, new AbortController());
  }

  #ports(client: KubeClient): ElectionPorts {
    const logger = { ...silentLogger, warn: (line: string) => void this.warnings.push(line) };
    return { clock: this.clock, client, logger, metrics: noMetrics };
  }

  #run(election: OpenElection): Candidate {
    const stop = new AbortController();
    let leadership: Leadership | undefined;
    const running = election.gate.run(
      (current) => {
        leadership = current;
        return new Promise((done) => current.signal.addEventListener('abort', () => done(), { once: true }));
      },
      { signal: stop.signal },
    );
    return {
      election,
      cutOffWrite: (): void => leadership?.unanswered?.(),
      stop: async () => {
        stop.abort();
        await running;
        await election[Symbol.asyncDispose]();
      },
    };
  }
}

describe('an election by a Lease object', () => {
  it('has one winner, whose term is the number of transitions and whose cluster is the UID', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(0);
    const b = await scene.candidate();
    await scene.clock.advanceAsync(60_000);
    expect(a.election.gate.current).toMatchObject({ generation: 0, term: 1, stamp: 'u1.00000000.000000000001' });
    expect(b.election.gate.current).toBeUndefined();
    await a.stop();
    await b.stop();
  });

  it('keeps leading if another write, as of its renewal thread, overtakes each patch of one attempt', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(0);
    const leadership = a.election.gate.current;
    const unpatched = { ...scene.api.client };
    const overtaken = vi.spyOn(scene.api.client, 'jsonPatch').mockImplementation((...request) => {
      scene.api.edit({});
      return unpatched.jsonPatch(...request);
    });
    await scene.clock.advanceAsync(2_000);
    expect(overtaken).toHaveBeenCalledTimes(3);
    overtaken.mockRestore();
    await scene.clock.advanceAsync(60_000);
    expect(a.election.gate.current).toBe(leadership);
    await a.stop();
  });

  it('fails over immediately when the holder releases the Lease', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(0);
    const b = await scene.candidate();
    await scene.clock.advanceAsync(3_000);
    await a.stop();
    await scene.clock.advanceAsync(0);
    expect(b.election.gate.current?.term).toBe(2);
    await b.stop();
  });

  it.each([
    { write: 'create', sentAtMs: 0 },
    { write: 'jsonPatch', sentAtMs: 2_000 },
  ] as const)(
    'counts its validity from the request of a slow $write, not from the response',
    async ({ write, sentAtMs }) => {
      const scene = new Scene();
      const slowWrite = async (...request: unknown[]): Promise<unknown> => {
        const response: unknown = await Reflect.apply(scene.api.client[write], undefined, request);
        await sleep(scene.clock, 1_500, new AbortController());
        return response;
      };
      const client = Object.assign({}, scene.api.client, { [write]: slowWrite });
      const a = await scene.candidate(client);
      await scene.clock.advanceAsync(0);
      await scene.clock.advanceAsync(sentAtMs + 1_500);
      expect(a.election.gate.current?.remainingMs()).toBe(8_500);
      Object.assign(client, scene.api.client);
      await a.stop();
    },
  );

  it('expires 10 s after the last successful renewal, and resumes in the same term', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(1_000);
    const signal = a.election.gate.current?.signal;
    scene.api.down = true;
    await scene.clock.advanceAsync(8_999);
    expect(a.election.gate.current?.remainingMs()).toBe(1);
    await scene.clock.advanceAsync(1);
    expect([signal?.aborted, a.election.gate.current]).toEqual([true, undefined]);
    expect(a.election.readyChecks?.[0]?.check()).toMatchObject({ ok: false });
    scene.api.down = false;
    await scene.clock.advanceAsync(2_000);
    expect(a.election.gate.current?.term).toBe(1);
    await a.stop();
  });

  it.each([
    new RuntimeError('API_UNREACHABLE', 'connection refused'),
    new StatusError('etcdserver: request timed out', { code: 500, reason: 'InternalError' }),
  ])('resumes half a second after an API server outage of any length, and logs one line: $message', async (outage) => {
    const scene = new Scene();
    scene.api.outage = outage;
    const a = await scene.candidate();
    await scene.clock.advanceAsync(1_000);
    scene.api.down = true;
    await scene.clock.advanceAsync(60_250);
    expect(a.election.gate.current).toBeUndefined();
    scene.api.down = false;
    await scene.clock.advanceAsync(500);
    expect(a.election.gate.current?.term).toBe(1);
    expect(scene.warnings).toEqual(['lease: request failed; retrying']);
    await a.stop();
  });

  it('fails over no earlier than 15 s after the last renewal, long after the holder stopped acting', async () => {
    const scene = new Scene();
    const cut = new OneLease();
    const flaky = { ...scene.api.client } as unknown as KubeClient;
    const a = await scene.candidate(flaky);
    await scene.clock.advanceAsync(100);
    const b = await scene.candidate();
    cut.down = true;
    Object.assign(flaky, cut.client); // from now on the holder reaches no server
    await scene.clock.advanceAsync(14_999);
    expect(b.election.gate.current).toBeUndefined();
    expect(a.election.gate.current).toBeUndefined();
    await scene.clock.advanceAsync(3_000);
    expect(b.election.gate.current).toMatchObject({ term: 2 });
    Object.assign(flaky, scene.api.client);
    await scene.clock.advanceAsync(4_000);
    expect(a.election.gate.current).toBeUndefined();
    await a.stop();
    await b.stop();
  });

  it('waits the whole duration after the Lease is deleted, if the replica saw another holder', async () => {
    const scene = new Scene();
    const flaky = { ...scene.api.client } as unknown as KubeClient;
    const a = await scene.candidate(flaky);
    await scene.clock.advanceAsync(100);
    const b = await scene.candidate();
    await scene.clock.advanceAsync(100);
    scene.api.stored = undefined;
    await scene.clock.advanceAsync(2_000);
    expect(scene.api.stored).toBeDefined(); // its holder recreated it
    expect([a.election.gate.current?.term, b.election.gate.current]).toEqual([2, undefined]);
    const cut = new OneLease();
    cut.down = true;
    Object.assign(flaky, cut.client);
    scene.api.stored = undefined;
    await scene.clock.advanceAsync(14_900);
    expect([a.election.gate.current, b.election.gate.current]).toEqual([undefined, undefined]);
    await scene.clock.advanceAsync(4_000);
    expect(b.election.gate.current?.term).toBe(3);
    await a.stop();
    await b.stop();
  });

  it('fails over within two seconds when the holder stops and watching the Lease is forbidden', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(100);
    const watch = (): Promise<never> => Promise.reject(new Error('forbidden'));
    const b = await scene.candidate({ ...scene.api.client, watch } as unknown as KubeClient);
    await scene.clock.advanceAsync(100);
    await a.stop();
    expect(scene.api.stored?.spec.holderIdentity).toBe('');
    await scene.clock.advanceAsync(2_000);
    expect(b.election.gate.current).toMatchObject({ term: 2 });
    await b.stop();
  });

  it('lets the Lease expire instead of releasing it while an aborted write may still be applied', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(100);
    const b = await scene.candidate();
    await scene.clock.advanceAsync(100);
    a.cutOffWrite();
    await a.stop();
    await scene.clock.advanceAsync(14_000);
    expect(b.election.gate.current).toBeUndefined();
    await scene.clock.advanceAsync(4_000);
    expect(b.election.gate.current).toMatchObject({ term: 2 });
    await b.stop();
  });

  it("fails over after the holder's leaseDurationSeconds, whatever the standby's own duration is", async () => {
    const scene = new Scene();
    const flaky = { ...scene.api.client } as unknown as KubeClient;
    const a = await scene.candidate(flaky, '3s');
    await scene.clock.advanceAsync(100);
    const b = await scene.candidate();
    const cut = new OneLease();
    cut.down = true;
    Object.assign(flaky, cut.client);
    await scene.clock.advanceAsync(2_900);
    expect([a.election.gate.current, b.election.gate.current]).toEqual([undefined, undefined]);
    await scene.clock.advanceAsync(2_000);
    expect(b.election.gate.current).toMatchObject({ term: 2 });
    await a.stop();
    await b.stop();
  });

  it('waits out the duration when a user empties the holder, even as a replica that starts only then', async () => {
    const scene = new Scene();
    const flaky = { ...scene.api.client } as unknown as KubeClient;
    const a = await scene.candidate(flaky);
    await scene.clock.advanceAsync(100);
    const b = await scene.candidate();
    await scene.clock.advanceAsync(100);
    Object.assign(flaky, partitioned());
    scene.api.edit({ spec: { holderIdentity: '' } });
    const c = await scene.candidate();
    const leaders = (): number => [b, c].filter(({ election }) => election.gate.current !== undefined).length;
    await scene.clock.advanceAsync(14_900);
    expect(leaders()).toBe(0);
    await scene.clock.advanceAsync(4_000);
    expect(leaders()).toBe(1);
    Object.assign(flaky, scene.api.client);
    await scene.clock.advanceAsync(4_000);
    expect(a.election.gate.current).toBeUndefined();
    await Promise.all([a.stop(), b.stop(), c.stop()]);
  });

  it('is not interrupted when a user empties the holder or adds an annotation', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(100);
    const b = await scene.candidate();
    const leadership = a.election.gate.current;
    for (const change of [{ spec: { holderIdentity: '' } }, { metadata: { annotations: { a: 'b' } } }]) {
      scene.api.edit(change);
      await scene.clock.advanceAsync(30_000);
    }
    expect([leadership?.signal.aborted, b.election.gate.current]).toEqual([false, undefined]);
    await Promise.all([a.stop(), b.stop()]);
  });

  it('keeps its leader and its term when a user empties the whole spec, also against a replica that starts then', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(1_000);
    const b = await scene.candidate();
    const leadership = a.election.gate.current;
    scene.api.empty();
    const c = await scene.candidate();
    await scene.clock.advanceAsync(30_000);
    expect([leadership?.signal.aborted, b.election.gate.current, c.election.gate.current]).toEqual([
      false,
      undefined,
      undefined,
    ]);
    expect(scene.api.stored?.spec.leaseTransitions).toBe(1);
    await Promise.all([a.stop(), b.stop(), c.stop()]);
  });

  it('waits out the duration, and continues the terms, when the spec of an unreachable leader is emptied', async () => {
    const scene = new Scene();
    const flaky = { ...scene.api.client } as unknown as KubeClient;
    const a = await scene.candidate(flaky);
    await scene.clock.advanceAsync(100);
    const b = await scene.candidate();
    await scene.clock.advanceAsync(100);
    Object.assign(flaky, partitioned());
    scene.api.empty();
    await scene.clock.advanceAsync(14_900);
    expect(b.election.gate.current).toBeUndefined();
    await scene.clock.advanceAsync(4_000);
    expect(b.election.gate.current?.term).toBe(2);
    Object.assign(flaky, scene.api.client);
    await scene.clock.advanceAsync(4_000);
    await Promise.all([a.stop(), b.stop()]);
  });

  it("fails over although a tool keeps changing the Lease's metadata", async () => {
    const scene = new Scene();
    const flaky = { ...scene.api.client } as unknown as KubeClient;
    const a = await scene.candidate(flaky);
    await scene.clock.advanceAsync(100);
    const b = await scene.candidate();
    Object.assign(flaky, partitioned());
    for (let i = 0; i < 18; i++) {
      scene.api.edit({ metadata: { annotations: { checked: `${i}` } } });
      await scene.clock.advanceAsync(1_000);
    }
    expect(b.election.gate.current).toMatchObject({ term: 2 });
    await Promise.all([a.stop(), b.stop()]);
  });

  it.each([
    { duration: '15s', delayMs: 4_900 },
    { duration: '60s', delayMs: 19_000 },
  ] as const)('of $duration keeps its leader while each request takes $delayMs ms', async ({ duration, delayMs }) => {
    const scene = new Scene();
    const slow = { ...scene.api.client } as unknown as KubeClient;
    const a = await scene.candidate(slow, duration);
    await scene.clock.advanceAsync(100);
    const leadership = a.election.gate.current;
    for (const verb of ['get', 'jsonPatch'] as const) {
      const send = scene.api.client[verb] as (...args: unknown[]) => unknown;
      const delayed = (...args: unknown[]): unknown =>
        sleep(scene.clock, delayMs, args.at(-1) as { signal: AbortSignal }).then(() => send(...args));
      Object.assign(slow, { [verb]: delayed });
    }
    await scene.clock.advanceAsync(300_000);
    expect(leadership?.signal.aborted).toBe(false);
    await Promise.all([a.stop(), scene.clock.advanceAsync(60_000)]);
  });

  it('keeps its term when a user lowers leaseTransitions', async () => {
    const scene = new Scene();
    await scene.abandonedBy('other');
    const a = await scene.candidate();
    await scene.clock.advanceAsync(20_000);
    scene.api.edit({ spec: { leaseTransitions: 1 } });
    await scene.clock.advanceAsync(2_000);
    expect([a.election.gate.current?.term, scene.api.stored?.spec.leaseTransitions]).toEqual([8, 8]);
    await a.stop();
  });

  it('continues its terms after a new replica has recreated the deleted Lease with term 1', async () => {
    const scene = new Scene();
    await scene.abandonedBy('other');
    const a = await scene.candidate();
    await scene.clock.advanceAsync(20_500);
    scene.api.stored = undefined;
    const b = await scene.candidate();
    await scene.clock.advanceAsync(4_000);
    expect(b.election.gate.current?.term).toBe(1);
    await b.stop();
    await scene.clock.advanceAsync(0);
    expect(a.election.gate.current?.term).toBe(9);
    await a.stop();
  });

  it('starts its terms anew after the deletion of a Lease whose term cannot rise', async () => {
    const scene = new Scene();
    await scene.abandonedBy('other');
    scene.api.edit({ spec: { leaseTransitions: 2 ** 31 - 1 } });
    const a = await scene.candidate();
    await scene.clock.advanceAsync(1_000);
    scene.api.stored = undefined;
    await scene.clock.advanceAsync(20_000);
    expect(a.election.gate.current?.term).toBe(1);
    await a.stop();
  });

  it('names the status code of a rejected request in its readiness', async () => {
    const scene = new Scene();
    scene.api.outage = new StatusError('please try again later', { code: 429, reason: 'TooManyRequests' });
    scene.api.down = true;
    const a = await scene.candidate();
    await scene.clock.advanceAsync(0);
    expect(a.election.readyChecks?.[0]?.check()).toEqual({
      ok: false,
      detail: 'cannot read or write the Lease: HTTP 429: please try again later',
    });
    await a.stop();
  });

  it('retries a release that failed', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(100);
    scene.api.down = true;
    const stopping = a.stop();
    await scene.clock.advanceAsync(100);
    scene.api.down = false;
    await scene.clock.advanceAsync(500);
    await stopping;
    expect(scene.api.stored?.spec).toMatchObject({ holderIdentity: '', leaseDurationSeconds: 1 });
  });

  it('transfers leadership to a standby, also one that may not watch the Lease', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(100);
    const watch = (): Promise<never> => Promise.reject(new Error('forbidden'));
    const b = await scene.candidate({ ...scene.api.client, watch } as unknown as KubeClient);
    await scene.clock.advanceAsync(100);
    expect([b, a].map(({ election }) => election.gate.transferLeadership?.())).toEqual([false, true]);
    await scene.clock.advanceAsync(2_000);
    expect([a.election.gate.current, b.election.gate.current?.term]).toEqual([undefined, 2]);
    await Promise.all([a.stop(), b.stop()]);
  });

  it('lets the Lease expire in a leadership transfer while an aborted write may still be applied', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(100);
    const b = await scene.candidate();
    a.cutOffWrite();
    a.election.gate.transferLeadership?.();
    await scene.clock.advanceAsync(14_000);
    expect([a.election.gate.current, b.election.gate.current]).toEqual([undefined, undefined]);
    await scene.clock.advanceAsync(10_000);
    expect([a.election.gate.current, b.election.gate.current?.term]).toEqual([undefined, 2]);
    await Promise.all([a.stop(), b.stop()]);
  });

  it('leads again after a leadership transfer that no replica accepted', async () => {
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(100);
    a.election.gate.transferLeadership?.();
    await scene.clock.advanceAsync(4_000);
    expect(a.election.gate.current?.term).toBe(2);
    await a.stop();
  });

  it('ignores an invalid variable of Raft', async () => {
    vi.stubEnv('K8SOP_RAFT_PEERS', 'no peers');
    const scene = new Scene();
    const a = await scene.candidate();
    await scene.clock.advanceAsync(1);
    expect(a.election.gate.current).toBeDefined();
    await a.stop();
    vi.unstubAllEnvs();
  });

  it('rejects an invalid Lease name', () => {
    expect(() => new LeaseElection('My_Lease')).toThrow('is not a valid Lease name');
  });

  it.each(['2s', '3500ms', '61m'] as const)('rejects a duration of %s', (duration) => {
    expect(() => new LeaseElection('op').duration(duration)).toThrow("must be whole seconds from '3s' to '1h'");
  });
});

describe('a restarted container', () => {
  it('releases the Lease of its predecessor as 0.17.0 releases its own, and leads 300 ms later', async () => {
    const scene = new Scene();
    await scene.abandonedBy('a_lock_old');
    const a = scene.restarted();
    await scene.clock.advanceAsync(299);
    expect(scene.api.stored?.spec).toMatchObject({ holderIdentity: '', leaseDurationSeconds: 1, leaseTransitions: 7 });
    await scene.clock.advanceAsync(1);
    expect(a.election.gate.current?.term).toBe(8);
    const leadership = a.election.gate.current;
    scene.api.edit({ metadata: { annotations: { a: 'b' } } }); // it reads its own identity, which has the same prefix
    await scene.clock.advanceAsync(60_000);
    expect([leadership?.signal.aborted, scene.warnings]).toEqual([false, []]);
    await a.stop();
  });

  it('lets a standby win', async () => {
    const scene = new Scene();
    await scene.abandonedBy('a_lock_old');
    const b = await scene.candidate();
    await scene.clock.advanceAsync(500);
    const a = scene.restarted();
    await scene.clock.advanceAsync(0);
    expect(b.election.gate.current?.term).toBe(8);
    await scene.clock.advanceAsync(60_000);
    expect([a.election.gate.current, b.election.gate.current?.term]).toEqual([undefined, 8]);
    await Promise.all([a.stop(), b.stop()]);
  });

  it('lets a standby win that may not watch the Lease', async () => {
    const scene = new Scene();
    const watch = (): Promise<never> => Promise.reject(new Error('forbidden'));
    const client = { ...scene.api.client, watch } as unknown as KubeClient;
    await scene.abandonedBy('a_lock_old');
    const b = await scene.candidate(client);
    await scene.clock.advanceAsync(100);
    const a = scene.restarted(client);
    await scene.clock.advanceAsync(5_000);
    expect([a.election.gate.current, b.election.gate.current?.term]).toEqual([undefined, 8]);
    await Promise.all([a.stop(), b.stop()]);
  });

  it('does not release a restored copy of the Lease, whose successor may still lead', async () => {
    const scene = new Scene();
    await scene.abandonedBy('b_lock_alive');
    const a = scene.restarted();
    await scene.clock.advanceAsync(100);
    scene.api.edit({ spec: { holderIdentity: 'a_lock_old', leaseDurationSeconds: 15, leaseTransitions: 6 } });
    await scene.clock.advanceAsync(10_000);
    expect([a.election.gate.current, scene.api.stored?.spec?.holderIdentity]).toEqual([undefined, 'a_lock_old']);
    await a.stop();
  });

  it.each(['a_otherlock_old', 'a_old', 'b_lock_old'])('waits until the Lease of %s has expired', async (holder) => {
    const scene = new Scene();
    await scene.abandonedBy(holder);
    const a = scene.restarted();
    await scene.clock.advanceAsync(14_999);
    expect(scene.api.stored?.spec.holderIdentity).toBe(holder);
    await scene.clock.advanceAsync(2_000);
    expect(a.election.gate.current?.term).toBe(8);
    await a.stop();
  });

  it('releases the Lease once the API server is back', async () => {
    const scene = new Scene();
    await scene.abandonedBy('a_lock_old');
    scene.api.down = true;
    const a = scene.restarted();
    await scene.clock.advanceAsync(1_250);
    scene.api.down = false;
    await scene.clock.advanceAsync(250);
    expect(scene.api.stored?.spec.holderIdentity).toBe('');
    await a.stop();
  });

  it.each([
    { write: "its predecessor's last renewal", spec: { renewTime: 'late' }, holder: '' },
    { write: 'a standby that acquires the Lease', spec: { holderIdentity: 'b_1' }, holder: 'b_1' },
  ])('leaves the holder "$holder" if $write overtakes its release', async ({ spec, holder }) => {
    const scene = new Scene();
    await scene.abandonedBy('a_lock_old');
    const unpatched = { ...scene.api.client };
    vi.spyOn(scene.api.client, 'jsonPatch').mockImplementationOnce((...request) => {
      scene.api.edit({ spec });
      return unpatched.jsonPatch(...request);
    });
    const a = scene.restarted();
    await scene.clock.advanceAsync(0);
    expect(scene.api.stored?.spec.holderIdentity).toBe(holder);
    await a.stop();
  });
});
