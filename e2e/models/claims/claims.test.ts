/** The ports of the HA sample under crashes. `checkRecovery` does not crash between two writes to the store. */
import { describe, expect, it } from 'vitest';
import type { PlantedFault } from './claims-context.ts';
import { type RunOptions, runClaims } from './claims-run.ts';

const seeds = (count: number): RunOptions[] => Array.from({ length: count }, (_, index) => ({ seed: index + 1 }));

async function withCrashAtEachCall(run: RunOptions): Promise<RunOptions[]> {
  const { calls } = await runClaims(run);
  const crashesAt = (call: number): RunOptions[] => [
    { ...run, crash: { call, when: 'before' } },
    { ...run, crash: { call, when: 'after' } },
  ];
  return Array.from({ length: calls }, (_, call) => crashesAt(call)).flat();
}

/** With the options that repeat it. */
async function firstViolation(runs: readonly RunOptions[]): Promise<object | undefined> {
  for (const run of runs) {
    const { violation } = await runClaims(run);
    if (violation !== undefined) return { violation, ...run };
  }
  return undefined;
}

describe('the ports of the HA sample', () => {
  it('stay unique, unchanged and obtainable under concurrent reconciles, stale caches and restores', async () => {
    expect(await firstViolation(seeds(500))).toBeUndefined();
  });

  it.each(seeds(4))('stay so after a crash before or after each call, with seed $seed', async (run) => {
    const runs = await withCrashAtEachCall(run);
    expect(runs.length).toBeGreaterThan(20);
    expect(await firstViolation(runs)).toBeUndefined();
  });
});

describe('the model', () => {
  it.each<[PlantedFault, string]>([
    ['no index', 'two WebApps have the same port'],
    ['no live read', 'two WebApps have the same port'],
    ['no comparison', 'two WebApps have the same port'],
    ['no resourceVersion', 'a port in use has changed'],
    ['no takeover', 'a port is lost'],
  ])('finds the planted fault "%s"', async (planted, violation) => {
    const runs = seeds(500).map((run) => ({ ...run, planted }));
    expect(await firstViolation(runs)).toMatchObject({ violation });
  });

  it('finds a planted fault by crashing at each call, in a history that otherwise hides it', async () => {
    const run: RunOptions = { seed: 1, planted: 'no takeover' };
    expect(await firstViolation([run])).toBeUndefined();
    expect(await firstViolation(await withCrashAtEachCall(run))).toMatchObject({ violation: 'a port is lost' });
  });
});
