/** The tests of `rule-pairs.ts`, for the embedded API server and for a real one. */
import { beforeAll, expect, it } from 'vitest';
import type { Server } from './cohort.ts';
import { rulePairs } from './rule-pairs.ts';
import { type Outcome, runPairs } from './run-pairs.ts';

export function testRulePairs(open: (resources: AsyncDisposableStack) => Promise<Server>): void {
  let outcomes: readonly Outcome[];
  beforeAll(async () => {
    await using resources = new AsyncDisposableStack();
    outcomes = await runPairs(
      await open(resources),
      rulePairs.map(([, pair]) => pair),
    );
  }, 180_000);

  it.each(rulePairs.map(([behaviour, , findings = []], at) => [behaviour, findings, at] as const))(
    'ctx.apply %s',
    (_, findings, at) => {
      expect(outcomes[at]).toEqual(findings.map((finding) => expect.stringMatching(finding)));
    },
  );
}
