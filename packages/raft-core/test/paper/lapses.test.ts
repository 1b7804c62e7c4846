/** Stalls: repeated lapses of the lease raise the timeouts, whoever stalled and whoever leads afterwards. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../src/core/prng.ts';
import type { CoreTrace } from '../../src/core/trace.ts';
import { ScriptedCluster, type ScriptOptions } from '../../src/testing/index.ts';
import { settled } from './peer-messages.ts';

const victims = {
  'the leader': (id: number, leader: number) => id === leader,
  'all followers': (id: number, leader: number) => id !== leader,
  'all replicas': () => true,
};
type Victim = keyof typeof victims;
const everyVictim = Object.keys(victims) as Victim[];

class NoisyCluster {
  readonly script: ScriptedCluster;
  readonly #events: CoreTrace[] = [];

  constructor(options: Partial<ScriptOptions> = {}) {
    const onTrace = (_node: number, event: CoreTrace): void => void this.#events.push(event);
    this.script = settled(new ScriptedCluster({ voters: [1, 2, 3], ...options, onTrace }));
  }

  get timeouts(): readonly number[] {
    return this.script.nodes.map(({ core }) => core.timing.electionTimeoutMs);
  }

  traced<T extends CoreTrace['type']>(type: T): readonly Extract<CoreTrace, { type: T }>[] {
    return this.#events.filter((event): event is Extract<CoreTrace, { type: T }> => event.type === type);
  }

  /** The victims neither tick nor read messages for `ms`. Then all nodes run for `thenTicks`. */
  stall(victim: Victim, ms: number, thenTicks = 150): void {
    const { script } = this;
    const { leader } = script;
    const awake = script.nodes.map(({ id }) => id).filter((id) => !victims[victim](id, leader));
    for (let tick = 0; tick < ms / 10; tick++) {
      script.tick(1, awake);
      this.#exchange(awake);
    }
    script.settle();
    script.run(thenTicks);
  }

  runUntilRaise(): void {
    for (let tick = 0; tick < 150 && this.traced('timingRaised').length === 0; tick++) this.script.run(1);
  }

  /** Minutes pass. A leadership transfer ends the lease first, so that the jump of the clock is not a lapse. */
  skipMinutes(minutes: number): void {
    const { script } = this;
    script.transfer(script.leader, 0);
    script.advance(minutes * 60_000);
    script.run(50);
  }

  #exchange(awake: readonly number[]): void {
    const { script } = this;
    do {
      for (const id of awake) {
        while (script.process(id)) script.persist(id);
        script.apply(id);
      }
    } while (script.deliver(({ to }) => awake.includes(to)) > 0);
  }
}

describe('lapses of the lease', () => {
  it.each(everyVictim)('do not change the timeouts after one stall of %s', (victim) => {
    const cluster = new NoisyCluster();
    cluster.stall(victim, 300);
    expect(cluster.traced('lapse')).toHaveLength(1);
    expect(cluster.timeouts).toEqual([150, 150, 150]);
  });

  it.each(everyVictim)('raise the timeouts at the second stall of %s, and stop', (victim) => {
    const cluster = new NoisyCluster();
    cluster.stall(victim, 300);
    cluster.stall(victim, 300);
    expect(cluster.timeouts).toEqual([600, 600, 600]);
    for (let i = 0; i < 3; i++) cluster.stall(victim, 300);
    expect(cluster.traced('lapse')).toHaveLength(2);
    expect(cluster.traced('timingRaised')).toMatchObject([{ timing: { electionTimeoutMs: 600, heartbeatMs: 120 } }]);
  });

  it.each(everyVictim)('end with a raise to the cap after stalls of %s, which starts no election', (victim) => {
    const cluster = new NoisyCluster();
    cluster.stall(victim, 600);
    cluster.stall(victim, 600, 0);
    cluster.runUntilRaise();
    const { term } = cluster.script.status(cluster.script.leader);
    cluster.script.run(150);
    expect(cluster.timeouts).toEqual([1000, 1000, 1000]);
    expect(cluster.traced('lapse')).toHaveLength(2);
    expect(cluster.script.status(cluster.script.leader).term).toBe(term);
  });

  it('count together when each stalled leader was replaced', () => {
    const cluster = new NoisyCluster({ voters: [1, 2, 3, 4, 5] });
    cluster.stall('the leader', 300);
    cluster.stall('the leader', 300);
    expect(cluster.traced('lapse').map(({ term }) => term)).toEqual([2, 3]);
    expect(cluster.timeouts).toEqual([600, 600, 600, 600, 600]);
  });

  it('raise the timeouts of an only voter', () => {
    const cluster = new NoisyCluster({ voters: [1] });
    cluster.stall('the leader', 300);
    cluster.stall('the leader', 300);
    expect(cluster.timeouts).toEqual([600]);
  });

  it('leave room for a stall that begins just before a heartbeat', () => {
    const cluster = new NoisyCluster();
    cluster.stall('all replicas', 220);
    cluster.stall('all replicas', 220);
    expect(cluster.timeouts).toEqual([600, 600, 600]);
  });

  it('raise the timeouts again at the next longer stall, up to the cap', () => {
    const cluster = new NoisyCluster();
    for (const ms of [300, 300, 700]) cluster.stall('all replicas', ms);
    expect(cluster.timeouts).toEqual([1000, 1000, 1000]);
  });

  it('are ignored if the cap could not cover the gap', () => {
    const cluster = new NoisyCluster();
    for (const ms of [900, 300, 2000]) cluster.stall('all replicas', ms);
    expect(cluster.traced('lapse')).toHaveLength(3);
    expect(cluster.timeouts).toEqual([150, 150, 150]);
  });

  it.each([
    [9, 600],
    [11, 150],
  ])('that are %i minutes apart give a timeout of %i ms', (minutes, timeoutMs) => {
    const cluster = new NoisyCluster();
    cluster.stall('all replicas', 300);
    cluster.skipMinutes(minutes);
    cluster.stall('all replicas', 300);
    expect(cluster.timeouts).toEqual([timeoutMs, timeoutMs, timeoutMs]);
  });

  it('do not include crashes of the leader', () => {
    const cluster = new NoisyCluster();
    for (let i = 0; i < 3; i++) {
      cluster.script.restart(cluster.script.leader);
      cluster.script.run(100);
    }
    expect(cluster.traced('lapse')).toEqual([]);
    expect(cluster.timeouts).toEqual([150, 150, 150]);
  });

  it('do not include a lease that was revoked for a leadership transfer', () => {
    const cluster = new NoisyCluster();
    cluster.skipMinutes(1);
    expect(cluster.traced('lapse')).toEqual([]);
  });

  it('do not undo a timing that was set after them', () => {
    const cluster = new NoisyCluster();
    cluster.stall('all replicas', 300);
    cluster.stall('all replicas', 300);
    cluster.script.proposeTiming(cluster.script.leader, { electionTimeoutMs: 150, heartbeatMs: 30 });
    cluster.script.run(50);
    expect(cluster.timeouts).toEqual([150, 150, 150]);
  });

  it('append one timing entry while the followers are slow to acknowledge it', () => {
    const cluster = new NoisyCluster();
    cluster.stall('all replicas', 300);
    cluster.stall('all followers', 130, 0);
    cluster.script.tick(5);
    expect(cluster.traced('timingRaised')).toHaveLength(1);
  });

  it('change nothing with adaptiveTiming: false', () => {
    const cluster = new NoisyCluster({ core: { adaptiveTiming: false } });
    cluster.stall('all replicas', 300);
    cluster.stall('all replicas', 300);
    expect(cluster.timeouts).toEqual([150, 150, 150]);
  });

  it.each([1, 2, 3, 4, 5, 6, 7, 8])(
    'occur at most three times in ten equal stalls of any replicas, seed %i',
    (seed) => {
      const random = new Prng(seed, 0);
      const cluster = new NoisyCluster({ core: { seed } });
      const ms = 130 + 10 * random.below(53);
      for (let i = 0; i < 10; i++) cluster.stall(everyVictim[random.below(3)] as Victim, ms, 120 + random.below(30));
      expect(cluster.traced('lapse').length).toBeLessThanOrEqual(3);
    },
  );
});
