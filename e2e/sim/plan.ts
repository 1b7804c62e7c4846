/**
 * `npm run sim -- plan [--runs 100] [--seed 1] [--jobs 6] [--change TEXT] [--verbose] [--json]`: plans pairs of releases on a real
 * control plane, rolls them out, and exits with 1 if a plan gave a false all-clear. `--change` runs each change whose name contains
 * TEXT alone, instead of seeds.
 */
import { parseArgs } from 'node:util';
import { ControlPlane } from '../harness/control-plane.ts';
import { changes, drawPair, pairOf } from '../plan/changes.ts';
import { compare, openCluster } from '../plan/differential.ts';

const { values: options } = parseArgs({
  options: {
    runs: { type: 'string', default: '100' },
    seed: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '6' },
    change: { type: 'string', multiple: true },
    verbose: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
  },
});
const [runs = 0, firstSeed = 0, jobs = 0] = (['runs', 'seed', 'jobs'] as const).map((name) => {
  if (/^[1-9]\d*$/.test(options[name])) return Number(options[name]);
  throw new Error(`--${name} ${options[name]} is not a whole number of at least 1`);
});

const pairs =
  options.change === undefined
    ? Array.from({ length: runs }, (_, index) => drawPair(firstSeed + index))
    : changes
        .filter(({ name }) => options.change?.some((text) => name.includes(text)))
        .map((change, index) => pairOf(`change-${index}`, [change]));

process.setMaxListeners(0); // each operator and each plan listens for signals
const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => stop.abort());
await using plane = await ControlPlane.start(stop.signal, { controllers: false });
await using cluster = await openCluster(plane.kubeconfig, stop.signal);

const totals = { runs: pairs.length, changes: changes.length, damaging: 0, harmless: 0, violations: 0 };
/** For each form of the command, how many harmless upgrades it called unknown or disruptive. */
const alarms: Record<string, { plans: number; unknown: number; disruptive: number }> = {};
const queue = pairs.values();
async function work(): Promise<void> {
  for (const pair of queue) {
    const { damage, plans, violations } = await compare(cluster, pair);
    const isHarmless = damage.length === 0 && pair.changes.every(({ harmless }) => harmless);
    totals.damaging += Number(damage.length > 0);
    totals.harmless += Number(isHarmless);
    totals.violations += violations.length;
    for (const [command, { unknown, disruptive }] of isHarmless ? Object.entries(plans) : []) {
      const counts = (alarms[command] ??= { plans: 0, unknown: 0, disruptive: 0 });
      counts.plans++;
      counts.unknown += Number(unknown);
      counts.disruptive += Number(disruptive);
    }
    const details = [
      ...damage.map(({ objects, what }) => `rollout: ${objects[0]} ${what}`),
      ...Object.entries(plans).flatMap(([command, { findings }]) =>
        findings.map(({ action, subject, summary }) => `${command}: ${action} ${subject?.kind ?? ''} ${summary}`),
      ),
    ];
    const repeat = options.change === undefined ? `--runs 1 --seed ${pair.name.slice('seed-'.length)}` : undefined;
    const lines = [
      `${violations.length === 0 ? 'ok' : 'VIOLATION'} ${pair.name}: ${pair.changes.map(({ name }) => name).join(' + ')}`,
      ...violations,
      ...(options.verbose ? details : []),
      ...(violations.length > 0 && repeat !== undefined ? [`repeat: npm run sim -- plan ${repeat} --verbose`] : []),
    ];
    console.error(lines.join('\n  '));
  }
}
await Promise.all(Array.from({ length: jobs }, work));
const result = { sim: 'plan', ...totals, alarms };
console.log(options.json ? JSON.stringify(result) : result);
if (totals.violations > 0) process.exitCode = 1;
