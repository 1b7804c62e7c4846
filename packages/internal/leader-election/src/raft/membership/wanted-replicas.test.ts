import { type KubeClient, sleep, StatusError } from '@k8sop/runtime';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import { describe, expect, it } from 'vitest';
import { ReplicaTracker, watchReplicas } from './wanted-replicas.ts';

/** Readings [seconds, replicas] and what is kept after each. */
function keptAfter(readings: readonly (readonly [number, number])[]): readonly (number | undefined)[] {
  const tracker = new ReplicaTracker();
  return readings.map(([seconds, count]) => tracker.read({ start: 0, end: count }, seconds * 1_000).kept?.end);
}

describe('the number of replicas to keep', () => {
  it.each([
    { why: 'the first reading of a process proves nothing yet', readings: [[0, 3]], kept: [undefined] },
    {
      why: 'ten seconds later it does',
      readings: [
        [0, 3],
        [5, 3],
        [10, 3],
      ],
      kept: [undefined, undefined, 3],
    },
    {
      why: 'a raised number counts immediately',
      readings: [
        [0, 3],
        [10, 3],
        [15, 5],
      ],
      kept: [undefined, 3, 5],
    },
    {
      why: 'a lowered number counts when it was read twice, ten seconds apart',
      readings: [
        [0, 5],
        [10, 5],
        [15, 3],
        [20, 3],
        [25, 3],
      ],
      kept: [undefined, 5, 5, 5, 3],
    },
    {
      why: 'a mistake that is corrected removes no member',
      readings: [
        [0, 5],
        [10, 5],
        [15, 1],
        [20, 5],
        [25, 1],
        [30, 5],
      ],
      kept: [undefined, 5, 5, 5, 5, 5],
    },
    {
      why: 'of several lowered numbers the highest counts',
      readings: [
        [0, 5],
        [10, 5],
        [15, 3],
        [20, 1],
        [25, 1],
        [30, 1],
        [35, 1],
      ],
      kept: [undefined, 5, 5, 5, 3, 3, 1],
    },
    {
      why: 'scaling to zero removes no member, and the next number needs two readings again',
      readings: [
        [0, 3],
        [10, 3],
        [15, 0],
        [30, 0],
        [600, 0],
        [605, 1],
        [615, 1],
      ],
      kept: [undefined, 3, undefined, undefined, undefined, undefined, 1],
    },
  ] as const)('$why', ({ readings, kept }) => {
    expect(keptAfter(readings)).toEqual(kept);
  });

  it('admits each replica that the newest reading wants immediately', () => {
    const tracker = new ReplicaTracker();
    const ranges = [3, 5, 3].map((end) => ({ start: 0, end }));
    expect(ranges.map((range, ms) => tracker.read(range, ms).admitted)).toEqual(ranges);
  });

  it('applies a raised ordinals.start after ten seconds, and a lowered one immediately', () => {
    const tracker = new ReplicaTracker();
    const starts = [0, 0, 0, 1, 1, 1, 0];
    const kept = starts.map((start, i) => tracker.read({ start, end: start + 3 }, i * 5_000).kept);
    expect(kept.slice(2).map((range) => `${range?.start}-${range?.end}`)).toEqual(['0-3', '0-4', '0-4', '1-4', '0-4']);
  });
});

describe('the StatefulSet', () => {
  it('is read every second while it has pods to create, and every five seconds afterwards', async () => {
    const clock = new ManualClock();
    const stop = new AbortController();
    const beganMs = clock.nowMs();
    const metadata = { creationTimestamp: '2026-01-01T00:00:00Z', generation: 1 };
    const readAtMs: number[] = [];
    const get = async (): Promise<unknown> => {
      const replicas = Math.min(3, readAtMs.push(clock.nowMs() - beganMs));
      return { metadata, spec: { replicas: 3 }, status: { observedGeneration: 1, replicas } };
    };
    const watching = watchReplicas(
      { get } as unknown as KubeClient,
      { namespace: 'default', set: 'web' },
      { clock, signal: stop.signal, found: () => {}, read: () => {}, denied: () => {} },
    );
    await clock.advanceAsync(12_000);
    stop.abort();
    await watching;
    expect(readAtMs).toEqual([0, 1_000, 2_000, 7_000, 12_000]);
  });

  it('is read every five seconds also while each read hangs until its timeout', async () => {
    const clock = new ManualClock();
    const stop = new AbortController();
    const beganMs = clock.nowMs();
    const failedAtMs: number[] = [];
    const get = (_kind: unknown, _key: unknown, options: { signal: AbortSignal }) => sleep(clock, 60_000, options);
    const read = (): void => void failedAtMs.push(clock.nowMs() - beganMs);
    const watching = watchReplicas(
      { get } as unknown as KubeClient,
      { namespace: 'default', set: 'web' },
      { clock, signal: stop.signal, found: () => {}, read, denied: () => {} },
    );
    await clock.advanceAsync(15_000);
    stop.abort();
    await watching;
    expect(failedAtMs).toEqual([4_000, 9_000, 14_000]);
  });
});

describe('a StatefulSet that RBAC forbids reading', () => {
  const set = { metadata: { creationTimestamp: '2026-01-01T00:00:00Z' }, spec: { replicas: 3 } };
  const found = async (): Promise<unknown> => set;
  const denied = (): Promise<never> => Promise.reject(new StatusError('forbidden', { code: 403, reason: 'Forbidden' }));

  it.each([
    {
      why: 'an API server that has just started forbids reads for less than 10 s',
      responses: [found, denied, denied, found, denied, found],
      times: 0,
    },
    { why: 'a permission is missing', responses: [denied, denied, denied, denied], times: 1 },
    {
      why: 'a permission was revoked again',
      responses: [denied, denied, denied, found, denied, denied, denied],
      times: 2,
    },
  ])('is reported $times times: $why', async ({ responses, times }) => {
    const clock = new ManualClock();
    const stop = new AbortController();
    const left = [...responses];
    const get = async (): Promise<unknown> => await left.shift()?.();
    let reported = 0;
    const watching = watchReplicas(
      { get } as unknown as KubeClient,
      { namespace: 'default', set: 'web' },
      { clock, signal: stop.signal, found: () => {}, read: () => {}, denied: () => void (reported += 1) },
    );
    await clock.advanceAsync((responses.length - 1) * 5_000);
    stop.abort();
    await watching;
    expect([left.length, reported]).toEqual([0, times]);
  });
});
