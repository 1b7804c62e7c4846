/** `ReplicatedStore` on three real Raft nodes in one process, with a manual clock, aborted calls and partitions. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { configurationOf, isRaftError, type RaftDriver, startRaftDriver } from '@k8sop/raft-core';
import { ManualClock, MemoryNetwork, openMemoryLogStore } from '@k8sop/raft-core/testing';
import { isRuntimeError, type Random, ReplicatedStore } from '@k8sop/runtime';
import { seededRandom } from '@k8sop/runtime/internal';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ReplicatedMap } from '../../src/raft/operator/replicated-map.ts';
import { KvStateMachine } from '../../src/raft/node/kv-state-machine.ts';
import { isLinearizable, type RecordedCall, type StoreCall } from './store-history.ts';

const ids = [1, 2, 3];
const configuration = configurationOf(ids.map((id) => ({ id, uuid: `u${id}` })));
const faultyTicks = 300;
const concurrentCalls = 3;

interface Node {
  readonly id: number;
  readonly driver: RaftDriver;
  readonly replicated: ReplicatedMap;
}

/** One run. Each tick lasts 10 ms on the nodes' clock. */
class Experiment implements AsyncDisposable {
  readonly history: RecordedCall[] = [];
  readonly leaders = new Set<number>();
  readonly #clock = new ManualClock();
  readonly #network = new MemoryNetwork();
  readonly #nodes: Node[] = [];
  readonly #running = new Set<AbortController>();
  /** Calls that are never aborted. They can last until their leader steps down. */
  readonly #patient = new WeakSet<AbortController>();
  readonly #seed: number;
  readonly #random: Random;
  #position = 0;
  #healAtTick = 0;

  constructor(seed: number) {
    this.#seed = seed;
    this.#random = seededRandom(seed);
  }

  async run(): Promise<void> {
    for (const id of ids) this.#nodes.push(await this.#startNode(id));
    for (let tick = 0; tick < faultyTicks; tick++) {
      this.#disturbNetwork(tick);
      for (const call of this.#running) if (!this.#patient.has(call) && this.#chance(0.3)) call.abort();
      while (this.#running.size < concurrentCalls && this.#chance(0.3)) this.#call(this.#randomCall());
      await this.#tick();
    }
    this.#network.heal();
    await this.#finishCalls();
    do {
      this.#call({ op: 'list' }); // shows the effect of the last writes
      await this.#finishCalls();
    } while (this.history.at(-1)?.resolved !== true);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { driver } of this.#nodes) await driver[Symbol.asyncDispose]();
  }

  /** The map calls the driver as the consensus thread does. */
  async #startNode(id: number): Promise<Node> {
    const stateMachine = new KvStateMachine();
    const driver = await startRaftDriver({
      id,
      store: openMemoryLogStore({ uuid: `u${id}` }),
      transport: this.#network.transport(id),
      stateMachine,
      clock: this.#clock,
      seed: this.#seed + id,
      bootId: `boot-${id}`,
      bootstrap: { clusterId: 'c', generation: 1, configuration },
    });
    const replicated = new ReplicatedMap(() => ({
      propose: async (command) => (await driver.propose(command)).result,
      read: (key) => driver.readIndex().then(() => structuredClone(stateMachine.get(key))),
      list: (prefix) => driver.readIndex().then(() => structuredClone(stateMachine.list(prefix))),
    }));
    return { id, driver, replicated };
  }

  async #finishCalls(): Promise<void> {
    while (this.#running.size > 0) await this.#tick();
  }

  async #tick(): Promise<void> {
    this.#clock.advance(10);
    for (let turn = 0; turn < 4; turn++) await nextTurn();
  }

  /** A short partition delays commits while the lease lasts, and a long one deposes the leader. */
  #disturbNetwork(tick: number): void {
    if (tick < this.#healAtTick) return;
    this.#network.heal();
    const leader = this.#someLeader();
    if (leader === undefined || !this.#chance(0.15)) return;
    const losesResponses = this.#chance(0.5); // the followers then have entries whose outcome the leader does not know
    for (const id of ids.filter((other) => other !== leader.id)) {
      if (losesResponses) this.#network.cutSilently(id, leader.id);
      else this.#network.cutSilently(leader.id, id);
    }
    this.#healAtTick = tick + this.#pick([3, 6, 9, 60]);
  }

  /** A deposed leader that has not noticed yet counts too. */
  #someLeader(): Node | undefined {
    return this.#pick(this.#nodes.filter(({ driver }) => driver.status().role === 'leader'));
  }

  #randomCall(): StoreCall {
    const op = this.#pick(['get', 'list', 'set', 'delete', 'append', 'claim'] as const);
    return { op, key: this.#pick(['a', 'b']), value: this.#pick(['x', 'y']) }; // few values, so that writes repeat them
  }

  #call(call: StoreCall): void {
    const { id, replicated } = this.#someLeader() ?? this.#pick(this.#nodes);
    const stop = new AbortController();
    const start = this.#position++;
    const finish = (resolved: boolean, result: unknown): void => {
      this.history.push({ ...call, start, end: this.#position++, resolved, result });
      this.#running.delete(stop);
      if (resolved) this.leaders.add(id);
    };
    this.#running.add(stop);
    if (this.#chance(0.25)) this.#patient.add(stop);
    void perform(new ReplicatedStore({ replicated, signal: stop.signal }, 'test'), call).then(
      (result) => finish(true, result),
      (error: unknown) => finish(false, reasonOf(error, stop.signal)),
    );
  }

  #chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random.next() * choices.length)] as T;
  }
}

async function perform(store: ReplicatedStore<string>, call: StoreCall): Promise<unknown> {
  switch (call.op) {
    case 'get':
      return await store.get(call.key);
    case 'list':
      return [...(await store.list())];
    case 'set':
      return await store.set(call.key, call.value);
    case 'delete':
      return await store.delete(call.key);
    case 'append':
      return await store.update(call.key, (value = '') => value + call.value);
    case 'claim':
      return await store.update(call.key, (value) => (value === undefined ? call.value : undefined));
  }
}

function reasonOf(error: unknown, signal: AbortSignal): string {
  if (error === signal.reason) return 'aborted';
  return isRuntimeError(error, 'REPLICATION_UNAVAILABLE') && isRaftError(error.cause)
    ? error.cause.code
    : String(error);
}

it('ReplicatedStore is linearizable under concurrent calls, aborts and changes of leader', {
  timeout: 240_000,
}, async () => {
  const rejections = new Set<unknown>();
  let failovers = 0;
  const property = fc.asyncProperty(fc.noShrink(fc.noBias(fc.nat())), async (seed) => {
    await using experiment = new Experiment(seed);
    await experiment.run();
    const accepted = experiment.history.filter(({ result }) => result !== 'RAFT_NOT_LEADER'); // the others must have no effect
    expect(accepted).toSatisfy(isLinearizable);
    for (const { result } of experiment.history.filter(({ resolved }) => !resolved)) rejections.add(result);
    failovers += experiment.leaders.size - 1;
  });
  await fc.assert(property, { numRuns: 100 });
  expect([...rejections].filter((reason) => !/^(aborted|RAFT_\w+)$/.test(String(reason)))).toEqual([]);
  expect([...rejections]).toEqual(expect.arrayContaining(['aborted', 'RAFT_NOT_LEADER', 'RAFT_OUTCOME_UNKNOWN']));
  expect(failovers).toBeGreaterThan(30);
});

const abortedSet = { op: 'set', key: 'a', value: 'x', start: 0, end: 1, resolved: false, result: 'aborted' } as const;
const laterGet = (start: number, result: string | undefined) =>
  ({ op: 'get', key: 'a', start, end: start + 1, resolved: true, result }) as const;

it.each([
  { name: 'an aborted write that applied', history: [abortedSet, laterGet(2, 'x')], isValid: true },
  { name: 'an aborted write that did not apply', history: [abortedSet, laterGet(2, undefined)], isValid: true },
  {
    name: 'an aborted write that applied late',
    history: [abortedSet, laterGet(2, undefined), laterGet(4, 'x')],
    isValid: false,
  },
  {
    name: 'a lost write',
    history: [{ ...abortedSet, resolved: true, result: undefined }, laterGet(2, undefined)],
    isValid: false,
  },
])('the checker returns $isValid for $name', ({ history, isValid }) => {
  expect(isLinearizable(history)).toBe(isValid);
});
