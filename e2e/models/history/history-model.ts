/** Judges the findings of pairs of manifests by the table of `accepted.ts`. */
import { isDeepStrictEqual } from 'node:util';
import { TestCluster } from '../../../packages/tools/apiserver/test/harness/test-cluster.ts';
import type { Violation } from '../run-seeds.ts';
import { reasonFor } from './accepted.ts';
import type { Release, Server } from './cohort.ts';
import { describeChanges, drawPair, type Pair, smallerPairs } from './pairs.ts';
import { type Outcome, runPairs, runUpgrade } from './run-pairs.ts';

export interface HistoryModel extends AsyncDisposable {
  readonly cohortSize: number;
  generate(seed: number): Pair;
  smaller(pair: Pair): readonly Pair[];
  describe(pair: Pair): readonly string[];
  runCohort(pairs: readonly Pair[]): Promise<readonly (Violation | undefined)[]>;
  summary(): { readonly outcomes: Readonly<Record<string, number>> };
}

export interface HistoryOptions {
  /** A real API server. The embedded one must then have the same findings. */
  readonly real?: Server | undefined;
  /** The release that creates and edits the objects, before this one starts on them. */
  readonly previous?: Release | undefined;
}

export async function openHistoryModel({ real, previous }: HistoryOptions = {}): Promise<HistoryModel> {
  const cluster = await TestCluster.start({ controllers: 'none', traceSize: 1 });
  const embedded = { api: cluster, kubeconfig: cluster.kubeconfig };
  const run = (server: Server, pairs: readonly Pair[]): Promise<readonly Outcome[]> =>
    previous === undefined ? runPairs(server, pairs) : runUpgrade(server, pairs, previous);
  const outcomes: Record<string, number> = {};
  const count = (outcome: string): undefined => void (outcomes[outcome] = (outcomes[outcome] ?? 0) + 1);
  const judge = (outcome: Outcome): Violation | undefined => {
    if (typeof outcome === 'string') return count(outcome);
    const detail = outcome.find((finding) => reasonFor(finding) === undefined);
    if (detail !== undefined) return { invariant: `last-manifest ${detail.split(':')[0]}`, detail };
    for (const reason of new Set(outcome.map(reasonFor))) count(String(reason));
    return outcome.length === 0 ? count('no finding') : undefined;
  };
  return {
    cohortSize: 100,
    generate: drawPair,
    smaller: smallerPairs,
    describe: (pair) => [`${pair.kind} ${describeChanges(pair)}`],
    async runCohort(pairs) {
      const results = await run(real ?? embedded, pairs);
      const ofEmbedded = real === undefined ? results : await run(embedded, pairs);
      return results.map((outcome, at) => judge(outcome) ?? infidelity(outcome, ofEmbedded[at] ?? []));
    },
    summary: () => ({ outcomes: { ...outcomes } }),
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

/** The two servers may word a rejection differently. */
function infidelity(real: Outcome, embedded: Outcome): Violation | undefined {
  const unworded = (outcome: Outcome): unknown =>
    typeof outcome === 'string' ? outcome : outcome.map((finding) => finding.replace(/ fails: .*/s, ' fails'));
  if ([real, embedded].includes('not served') || isDeepStrictEqual(unworded(real), unworded(embedded)))
    return undefined;
  const detail = `${JSON.stringify(embedded)} instead of ${JSON.stringify(real)}`;
  return { invariant: 'the embedded server differs', detail };
}
