import {
  type Duration,
  type KubeClient,
  type KubeObject,
  type Leadership,
  noMetrics,
  RuntimeError,
  silentLogger,
  StatusError,
} from '@k8sop/runtime';
import { ManualClock } from '@k8sop/runtime/testing';
import { describe, expect, it } from 'vitest';
import { LeaseElection } from './lease-election.ts';
import type { OpenElection } from '../election.ts';

interface Stored extends KubeObject {
  readonly spec: { readonly holderIdentity: string; readonly leaseTransitions: number };
}
type Patch = readonly { readonly value: unknown }[];

/** An API server of one Lease, with compare-and-swap. */
class OneLease {
  stored: Stored | undefined;
  down = false;
  /** What a request ends with while it is down. */
  outage: Error = new RuntimeError('API_UNREACHABLE', 'connection refused');
  #version = 0;

  readonly #watchers = new Set<(events: readonly unknown[]) => void>();

  readonly client = {
    watch: async () => this.#changes(),
    get: async () => {
      this.#refuseWhenDown();
      return this.stored;
    },
    create: async (_kind: unknown, object: Stored) => {
      this.#refuseWhenDown();
      if (this.stored !== undefined) throw conflict();
      return this.#store(object);
    },
    jsonPatch: async (_kind: unknown, _key: unknown, [test, replace]: Patch) => {
      this.#refuseWhenDown();
      if (this.stored?.metadata.resourceVersion !== test?.value) throw conflict();
      return this.#store({ ...(this.stored as Stored), spec: replace?.value as Stored['spec'] });
    },
  } as unknown as KubeClient;

  #store(object: Stored): { object: Stored } {
    this.#version += 1;
    this.stored = { ...object, metadata: { ...object.metadata, uid: 'u1', resourceVersion: String(this.#version) } };
    for (const tell of this.#watchers) tell([{ type: 'MODIFIED', object: this.stored }]);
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

  #refuseWhenDown(): void {
    if (this.down) throw this.outage;
  }
}

function conflict(): StatusError {
  return new StatusError('the object has been modified', { code: 409, reason: 'Conflict' });
}

class Scene {
  readonly clock = new ManualClock();
  readonly api = new OneLease();
  readonly warnings: string[] = [];

  async candidate(
    client: KubeClient = this.api.client,
    duration: Duration = '15s',
  ): Promise<{ election: OpenElection; cutOffWrite: () => void; stop: () => Promise<void> }> {
    const logger = { ...silentLogger, warn: (line: string) => void this.warnings.push(line) };
    const ports = { clock: this.clock, client, logger, metrics: noMetrics };
    const election = await new LeaseElection('op').namespace('default').duration(duration).open(ports);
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

  it('passes on at once when the holder stops', async () => {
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

  it('is over 10 s after the last renewal that succeeded, and comes back in the same term', async () => {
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
  ])(
    'comes back half a second after the API server, however long that was away; the log has one line: $message',
    async (outage) => {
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
      expect(scene.warnings).toEqual(['lease: will be tried again']);
      await a.stop();
    },
  );

  it('passes on no earlier than 15 s after the record stood still, long after the holder stopped', async () => {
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

  it('outlasts its Lease: a replica that saw another hold it waits as long when the Lease is deleted', async () => {
    const scene = new Scene();
    const flaky = { ...scene.api.client } as unknown as KubeClient;
    const a = await scene.candidate(flaky);
    await scene.clock.advanceAsync(100);
    const b = await scene.candidate();
    await scene.clock.advanceAsync(100);
    scene.api.stored = undefined;
    await scene.clock.advanceAsync(2_000);
    expect(scene.api.stored).toBeDefined(); // its holder made it anew
    expect([a.election.gate.current?.term, b.election.gate.current]).toEqual([1, undefined]);
    const cut = new OneLease();
    cut.down = true;
    Object.assign(flaky, cut.client);
    scene.api.stored = undefined;
    await scene.clock.advanceAsync(14_900);
    expect([a.election.gate.current, b.election.gate.current]).toEqual([undefined, undefined]);
    await scene.clock.advanceAsync(4_000);
    expect(b.election.gate.current?.term).toBe(1);
    await a.stop();
    await b.stop();
  });

  it('passes on within two seconds when the holder stops and the Lease may not be watched', async () => {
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

  it('is not released while a write that was cut off may still land: it runs out', async () => {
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

  it('passes on as soon as its holder promised, whatever the others would promise', async () => {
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

  it('refuses a name that no Lease can have', () => {
    expect(() => new LeaseElection('My_Lease')).toThrow('is not a valid name of a Lease');
  });

  it.each(['2s', '3500ms', '16s'] as const)('refuses to last %s', (duration) => {
    expect(() => new LeaseElection('op').duration(duration)).toThrow("must be whole seconds from '3s' to '15s'");
  });
});
