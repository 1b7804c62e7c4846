/** Clusters under faults: no rule breaks, and every fault and situation is covered. */
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { addCoverage, emptyCoverage, runDriverSimulation, runSimulation, uncovered } from '../../src/testing/index.ts';

/** Share of operations that clients may abandon with unknown outcome. */
const maxUnknownShare = 0.01;

const settle = (): Promise<void> => setImmediate();

it.for([
  { layer: 'core', first: 1, count: 40, ticks: 5000, run: runSimulation, flag: '' },
  { layer: 'driver', first: 315, count: 45, ticks: 3000, run: runDriverSimulation, flag: ' --driver' },
] as const)(
  'the $layer breaks no rule in $count runs that cover every fault and situation',
  { timeout: 300_000 },
  async ({ layer, first, count, ticks, run, flag }) => {
    const coverage = emptyCoverage();
    let operations = 0;
    let unknown = 0;
    for (let seed = first; seed < first + count; seed++) {
      const options = { seed, ticks, settle };
      const result = await run(options);
      expect(result.violation, `repeat: npm run sim --${flag} --runs 1 --ticks ${ticks} --seed ${seed}`).toBeNull();
      addCoverage(coverage, result.coverage);
      operations += result.operations;
      unknown += result.unknownOutcomes;
    }
    expect(uncovered(coverage, layer)).toEqual([]);
    expect(unknown / operations).toBeLessThan(maxUnknownShare);
  },
);
