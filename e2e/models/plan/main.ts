/**
 * `npm run lab -- sim plan [--change TEXT] [--verbose]`: plans pairs of releases on a real control plane, rolls them out, and fails if a plan
 * gave a false all-clear. With `--change`, each seed has only one change, and the seeds take turns through those whose name contains TEXT.
 */
import { ControlPlane } from '../../harness/control-plane.ts';
import { changes, drawPair, type Pair, pairOf } from './changes.ts';
import { type Comparison, compare, openCluster } from './differential.ts';
import { type Model, runSeeds, type Settings } from '../run-seeds.ts';

/** This model always uses a real control plane, so `--real` changes nothing. */
const flags = { runs: 100, jobs: 6, change: '', verbose: false, real: false };

process.setMaxListeners(0); // each operator and each plan listens for signals
await runSeeds('plan', flags, openModel);

async function openModel({ change, verbose }: Settings<typeof flags>, signal: AbortSignal): Promise<Model<Pair>> {
  const chosen = changes.filter(({ name }) => name.includes(change));
  if (chosen.length === 0) throw new Error(`no change has "${change}" in its name`);
  await using opening = new AsyncDisposableStack();
  const plane = opening.use(await ControlPlane.start(signal, { controllers: false }));
  const cluster = opening.use(await openCluster(plane.kubeconfig, signal));
  const resources = opening.move();
  const totals = { changes: changes.length, damaging: 0, harmless: 0 };
  /** For each form of the command, how many harmless upgrades it called unknown or disruptive. */
  const alarms: Record<string, { plans: number; unknown: number; disruptive: number }> = {};
  const details = new Map<Pair, readonly string[]>();
  return {
    generate: (seed) =>
      change === '' ? drawPair(seed) : pairOf(`seed-${seed}`, chosen.slice(seed % chosen.length).slice(0, 1)),
    // Each pair needs a namespace of its own.
    smaller: ({ name, changes: all, installed: { schedule } }) =>
      (all.length === 1 ? [] : all).map((_, index) =>
        pairOf(`${name}-${index}`, all.toSpliced(index, 1), schedule && { schedule }),
      ),
    async run(pair) {
      const comparison = await compare(cluster, pair);
      const { damage, plans, violations } = comparison;
      const isHarmless = damage.length === 0 && pair.changes.every(({ harmless }) => harmless);
      totals.damaging += Number(damage.length > 0);
      totals.harmless += Number(isHarmless);
      for (const [command, { unknown, disruptive }] of isHarmless ? Object.entries(plans) : []) {
        const counts = (alarms[command] ??= { plans: 0, unknown: 0, disruptive: 0 });
        counts.plans++;
        counts.unknown += Number(unknown);
        counts.disruptive += Number(disruptive);
      }
      details.set(pair, linesOf(pair, comparison));
      if (verbose) console.error(details.get(pair)?.join('\n  '));
      return violations.length === 0
        ? undefined
        : { invariant: 'the plan tells the truth', detail: violations.join('; ') };
    },
    describe: (pair) => details.get(pair) ?? [],
    summary: () => structuredClone({ ...totals, alarms }),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

function linesOf(pair: Pair, { damage, plans }: Comparison): readonly string[] {
  return [
    `${pair.name}: ${pair.changes.map(({ name }) => name).join(' + ')}`,
    ...damage.map(({ objects, what }) => `rollout: ${objects[0]} ${what}`),
    ...Object.entries(plans).flatMap(([command, { findings }]) =>
      findings.map(({ action, subject, summary }) => `${command}: ${action} ${subject?.kind ?? ''} ${summary}`),
    ),
  ];
}
