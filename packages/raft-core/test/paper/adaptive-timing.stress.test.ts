/** Slow environments: timing that follows the lateness of ticks, by log entries, cluster-wide. */
import { describe, expect, it } from 'vitest';
import type { Message } from '../../src/message.ts';
import { ScriptedCluster } from '../../src/testing/index.ts';
import { settled } from './peer-messages.ts';

/** Long ticks make an hour short. */
const core = { tickMs: 50, electionTimeoutMs: 400, heartbeatMs: 100 } as const;
const ticksPerMinute = 60_000 / core.tickMs;

/** One minute of ticks, with node 3's this late. Messages settle once per heartbeat of two ticks, as nothing else happens. */
function minute(script: ScriptedCluster, lateMs: number, ticks = ticksPerMinute): void {
  for (let i = 0; i < ticks; i++) {
    script.advance(core.tickMs);
    for (const id of [1, 2]) script.step(id, { type: 'tick', lateMs: 0 });
    script.step(3, { type: 'tick', lateMs });
    if (i % 2 === 1) script.settle();
  }
  script.settle();
}

function minutes(script: ScriptedCluster, count: number): void {
  for (let i = 0; i < count; i++) minute(script, 0);
}

/**
 * Ticks on machines that are on time, with messages that take `delayMs` in each direction. Counts the ticks without a
 * lease.
 */
function runDelayed(script: ScriptedCluster, ticks: number, delayMs: number): number {
  const sentAtMs = new Map<Message, number>();
  let leaseless = 0;
  for (let i = 0; i < ticks; i++) {
    script.tick();
    for (const { id } of script.nodes) {
      while (script.process(id)) script.persist(id);
      script.apply(id);
    }
    for (const message of script.network) if (!sentAtMs.has(message)) sentAtMs.set(message, script.nowMs);
    script.deliver((message) => script.nowMs - (sentAtMs.get(message) ?? 0) >= delayMs);
    if (script.status(script.leader).leaseUntilMs <= script.nowMs) leaseless += 1;
  }
  return leaseless;
}

const cluster = (options = {}): ScriptedCluster =>
  settled(new ScriptedCluster({ voters: [1, 2, 3], core: { ...core, ...options } }));
const timings = (script: ScriptedCluster): readonly number[] =>
  script.nodes.map(({ core }) => core.timing.electionTimeoutMs);

describe('adaptive timing', () => {
  it('doubles timing cluster-wide when a voter’s ticks run late', { timeout: 60_000 }, () => {
    const script = cluster();
    minute(script, 110);
    minute(script, 0);
    expect(script.nodes.map(({ core }) => core.timing)).toEqual(
      [1, 2, 3].map(() => ({ electionTimeoutMs: 800, heartbeatMs: 200 })),
    );
    expect(script.leader).toBe(1);
  });

  it('doubles the election timeout before the measurement window ends when ticks run late', () => {
    const script = cluster();
    minute(script, 110, ticksPerMinute / 4);
    expect(timings(script)).toEqual([800, 800, 800]);
  });

  it('is restored to the configured timing after 30 minutes without late ticks, not before', {
    timeout: 60_000,
  }, () => {
    const script = cluster();
    minute(script, 110);
    minute(script, 0);
    expect(timings(script)).toEqual([800, 800, 800]);
    minutes(script, 28);
    expect(timings(script)).toEqual([800, 800, 800]);
    minutes(script, 1);
    expect(script.nodes.map(({ core }) => core.timing)).toEqual(
      [1, 2, 3].map(() => ({ electionTimeoutMs: 400, heartbeatMs: 100 })),
    );
    minutes(script, 31);
    expect(timings(script)).toEqual([400, 400, 400]);
  });

  it('one late minute restarts the 30 minutes', { timeout: 60_000 }, () => {
    const script = cluster();
    script.proposeTiming(1, { electionTimeoutMs: 1000, heartbeatMs: 200 });
    script.settle();
    minutes(script, 20);
    // At the cap a late minute doubles nothing more, but it does not count as on time either.
    minute(script, 250);
    minutes(script, 20);
    expect(timings(script)).toEqual([1000, 1000, 1000]);
    minutes(script, 12);
    expect(timings(script)).toEqual([500, 500, 500]);
  });

  // Half of 1,000 ms gives a lease of 437 ms, and a stall may begin 100 ms after a heartbeat.
  it.each([
    { who: 'the leader', id: 1, lateMs: 340, timeoutMs: 1000 },
    { who: 'a follower', id: 3, lateMs: 340, timeoutMs: 1000 },
    { who: 'a follower', id: 3, lateMs: 330, timeoutMs: 500 },
    { who: 'a learner', id: 4, lateMs: 340, timeoutMs: 500 },
  ])(
    'has a timeout of $timeoutMs ms 30 minutes after one tick of $who was $lateMs ms late',
    (given) => {
      const script = settled(new ScriptedCluster({ voters: [1, 2, 3], learners: [4], core }));
      script.proposeTiming(1, { electionTimeoutMs: 1000, heartbeatMs: 200 });
      script.settle();
      minute(script, 0, ticksPerMinute / 2);
      script.step(given.id, { type: 'tick', lateMs: given.lateMs });
      minutes(script, 30);
      expect(script.status(1).timing.electionTimeoutMs).toBe(given.timeoutMs);
      minutes(script, 1);
      expect(script.status(1).timing.electionTimeoutMs).toBe(500);
    },
    60_000,
  );

  it('doubles up to one second', { timeout: 60_000 }, () => {
    const script = cluster();
    for (const lateMs of [110, 210, 300, 300, 0]) minute(script, lateMs);
    expect(timings(script)).toEqual([1000, 1000, 1000]);
  });

  it.each([
    [50, 300],
    [60, 300],
    [100, 600],
  ])('doubles timing within seconds until responses that take %i ms each way give a lease', (delayMs, enoughMs) => {
    const script = cluster({ tickMs: 10, electionTimeoutMs: 150, heartbeatMs: 30 });
    runDelayed(script, 1_000, delayMs);
    expect(timings(script)).toEqual([enoughMs, enoughMs, enoughMs]);
    expect(runDelayed(script, 1_000, delayMs)).toBeLessThan(20); // messages in flight are lost at the start
    expect(timings(script)).toEqual([enoughMs, enoughMs, enoughMs]);
  });

  it('is unchanged with adaptiveTiming: false', { timeout: 60_000 }, () => {
    const script = cluster({ adaptiveTiming: false });
    minute(script, 110);
    minute(script, 0);
    expect(timings(script)).toEqual([400, 400, 400]);
  });
});
