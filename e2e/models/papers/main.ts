/**
 * Runs `checkRecovery` and `checkSpecs` on ports of the bugs that two research tools have published, and on a corrected twin of each:
 * `npm run lab -- sim papers`. A seed is the number of a port. A twin that fails is a violation, and so is finding under 85 % of a paper's bugs.
 */
import { isRuntimeError } from '@k8sop/operator';
import { acto } from './acto.ts';
import type { Port } from './port.ts';
import { sieve } from './sieve.ts';
import { runSeeds } from '../run-seeds.ts';

const minFoundShare = 0.85;
const ports = Object.entries({ Sieve: sieve, Acto: acto }).flatMap(([paper, all]) =>
  all.map((port) => ({ ...port, paper })),
);
const counts: Record<string, { ported: number; found: number }> = {};

await runSeeds('papers', { runs: ports.length, shrink: 0 }, () => ({
  generate: (seed) => ports[(seed - 1) % ports.length] as (typeof ports)[number],
  async run(port) {
    const [finding, alarm] = [await findingOf(port, false), await findingOf(port, true)];
    const count = (counts[port.paper] ??= { ported: 0, found: 0 });
    count.ported += 1;
    count.found += finding === undefined ? 0 : 1;
    console.log(`${finding === undefined ? 'MISSED' : 'found '}  ${port.report}\n        ${port.bug}`);
    for (const line of finding?.split('\n', 2) ?? []) console.log(`        ${line}`);
    return alarm === undefined ? undefined : { invariant: 'the twin passes', detail: `${port.report}: ${alarm}` };
  },
  summary() {
    const weak = Object.keys(counts).filter(
      (paper) => (counts[paper]?.found ?? 0) < minFoundShare * (counts[paper]?.ported ?? 0),
    );
    return { ...counts, problem: weak.length === 0 ? undefined : `too few bugs of ${weak.join(' and ')} were found` };
  },
}));

/** A port that fails without any fault or change is broken, and counts for nothing. */
async function findingOf(port: Port, isFixed: boolean): Promise<string | undefined> {
  try {
    const { fieldsWithoutEffect = [] } = (await port.check(isFixed)) as { fieldsWithoutEffect?: readonly string[] };
    return fieldsWithoutEffect.length === 0 ? undefined : `no effect: ${fieldsWithoutEffect.join(', ')}`;
  } catch (error) {
    const isFinding = isRuntimeError(error, 'RECOVERY_FAILED') || isRuntimeError(error, 'SPECS_FAILED');
    if (isFinding && error.details !== undefined) return error.message;
    throw error;
  }
}
