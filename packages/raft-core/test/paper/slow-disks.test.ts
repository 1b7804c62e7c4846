/** Slow disks: a leader resigns only if that helps, so a cluster whose disks are all slow still has a leader. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../src/core/prng.ts';
import { ScriptedCluster, type ScriptOptions } from '../../src/testing/index.ts';
import { settled } from './peer-messages.ts';

/** Voters that are led by node 1. Each write takes as long as `syncMs` returns when it begins. */
class SlowCluster {
  readonly script: ScriptedCluster;
  syncMs: (id: number) => number = () => 0;
  running: readonly number[];
  storageFull = false;
  readonly #durableAtMs = new WeakMap<object, number>();

  constructor(core: ScriptOptions['core'] = {}, voters = [1, 2, 3]) {
    this.script = settled(new ScriptedCluster({ voters, core }));
    this.running = voters;
  }

  /** The running nodes that may act now. */
  get holders(): readonly number[] {
    return this.running.filter((id) => {
      const { leaseUntilMs, revoked } = this.script.status(id);
      return !revoked && leaseUntilMs > this.script.nowMs;
    });
  }

  write(): void {
    this.script.propose(1, Uint8Array.of(1));
    this.#exchange();
  }

  run(ms: number, until = () => false): void {
    const { script, storageFull } = this;
    for (let passed = 0; passed < ms && !until(); passed += 10) {
      script.advance(10);
      for (const id of this.running) script.step(id, { type: 'tick', lateMs: 0, storageFull });
      this.#exchange();
    }
  }

  #exchange(): void {
    const { script, running } = this;
    do {
      script.drop(({ to }) => !running.includes(to));
      for (const id of running) {
        do {
          this.#persistWhenDue(id);
          script.apply(id);
        } while (script.process(id));
      }
    } while (script.deliver(({ to }) => running.includes(to)) > 0);
  }

  #persistWhenDue(id: number): void {
    const { script } = this;
    const { part } = script.node(id);
    if (part === null) return;
    const atMs = this.#durableAtMs.get(part) ?? script.nowMs + this.syncMs(id);
    this.#durableAtMs.set(part, atMs);
    if (script.nowMs >= atMs) script.persist(id);
  }
}

const slowOn = (ids: readonly number[], ms: number) => (id: number) => (ids.includes(id) ? ms : 0);

describe('a leader whose disk is slow', () => {
  it('keeps its lease during a write of 4.9 s, and then applies the entry', () => {
    const cluster = new SlowCluster();
    cluster.syncMs = slowOn([1], 4_900);
    cluster.write();
    cluster.run(6_000);
    expect(cluster.script.node(1).revoked).toEqual([]);
    expect(cluster.script.node(1).applied).toHaveLength(1);
  });

  it.each([
    { electionTimeoutMs: 150, limitMs: 5_000 },
    { electionTimeoutMs: 8_000, limitMs: 8_000 },
  ])('transfers leadership after $limitMs ms with an election timeout of $electionTimeoutMs ms', (given) => {
    const cluster = new SlowCluster({ electionTimeoutMs: given.electionTimeoutMs });
    cluster.syncMs = slowOn([1], Infinity);
    cluster.write();
    cluster.run(given.limitMs);
    expect(cluster.holders).toEqual([1]);
    cluster.run(10);
    expect(cluster.holders).toEqual([]);
    cluster.run(given.electionTimeoutMs);
    expect(cluster.holders).toEqual([2]);
  });

  it('keeps its lease while the others have not committed the entry either', () => {
    const cluster = new SlowCluster();
    cluster.syncMs = slowOn([1, 3], Infinity);
    cluster.write();
    cluster.run(8_000);
    expect(cluster.holders).toEqual([1]);
  });

  it('transfers leadership after one election timeout if the disk is full', () => {
    const cluster = new SlowCluster();
    cluster.syncMs = slowOn([1], Infinity);
    cluster.storageFull = true;
    cluster.write();
    cluster.run(150);
    expect(cluster.holders).toEqual([1]);
    cluster.run(160);
    expect(cluster.holders).toEqual([2]);
  });

  it('reports in its status how long the write has been pending', () => {
    const cluster = new SlowCluster();
    cluster.syncMs = slowOn([1], 400);
    cluster.write();
    cluster.run(300);
    expect([1, 2].map((id) => cluster.script.status(id).pendingWriteMs)).toEqual([300, 0]);
  });
});

describe('a cluster whose disks are all slow', () => {
  const seeds = Array.from({ length: 12 }, (_, seed) => seed + 1);

  it.each(seeds)('replaces a crashed leader, and keeps the successor, seed %i', (seed) => {
    const random = new Prng(seed, 0);
    const cluster = new SlowCluster({ seed });
    const typicalMs = 200 + random.below(1_800);
    cluster.syncMs = () => typicalMs * (0.75 + random.below(50) / 100);
    cluster.running = [2, 3];
    cluster.run(15 * typicalMs, () => cluster.holders.length > 0);
    const { holders } = cluster;
    expect(holders).toHaveLength(1);
    cluster.script.propose(cluster.script.leader, Uint8Array.of(1));
    cluster.run(2 * typicalMs);
    expect(cluster.holders).toEqual(holders);
  });
});

describe.each([3, 5])('a cluster of %i in which each majority has a slow disk', (size) => {
  const seeds = Array.from({ length: 20 }, (_, seed) => seed + 1);
  const voters = Array.from({ length: size }, (_, index) => index + 1);

  it.each(seeds)('replaces a crashed leader within six writes, seed %i', (seed) => {
    const random = new Prng(seed, 0);
    const cluster = new SlowCluster({ seed }, voters);
    const slow = voters.slice(1);
    const fastCount = 1 + random.below((size - 1) / 2);
    while (slow.length > size - 1 - fastCount) slow.splice(random.below(slow.length), 1);
    const typicalMs = 200 + random.below(1_800);
    cluster.syncMs = (id) => slowOn(slow, typicalMs * (0.75 + random.below(50) / 100))(id);
    cluster.running = voters.slice(1);
    cluster.run(6 * typicalMs, () => cluster.holders.length > 0);
    expect(cluster.holders).toHaveLength(1);
  });
});
