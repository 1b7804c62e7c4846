/**
 * Runs seeded histories of writes and releases against a kind with up to three versions, and compares each step with a reference.
 *
 *     npm run sim -- versions [--runs 200] [--seed 0] [--real] [--jobs J] [--shrink 1] [--json]
 *
 * `--real` uses a real control plane instead of the embedded API server. Exits 1 on a violation.
 */
import { parseArgs } from 'node:util';
import { openEmbeddedServer } from '../../packages/operator/test/versions/embedded-server.ts';
import { describeFailure, runHistories } from '../../packages/operator/test/versions/run-histories.ts';
import { openServer } from '../../packages/operator/test/versions/site-cluster.ts';
import { ControlPlane } from '../harness/control-plane.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '200' },
    seed: { type: 'string', default: '0' },
    jobs: { type: 'string' },
    shrink: { type: 'string', default: '1' },
    real: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
  },
});

function wholeNumber(name: string, text: string, minimum: number): number {
  if (/^\d+$/.test(text) && Number(text) >= minimum) return Number(text);
  console.error(`--${name} ${text} is not a whole number of at least ${minimum}`);
  return process.exit(2);
}

const options = {
  runs: wholeNumber('runs', values.runs, 1),
  seed: wholeNumber('seed', values.seed, 0),
  jobs: wholeNumber('jobs', values.jobs ?? (values.real ? '3' : '1'), 1),
  shrink: wholeNumber('shrink', values.shrink, 0),
};
const startMs = performance.now();
await using plane = values.real
  ? await ControlPlane.start(AbortSignal.timeout(300_000), { controllers: false })
  : undefined;
await using server = await (plane === undefined ? openEmbeddedServer() : openServer(plane.access, plane.kubeconfig));
const { runs, events, failures } = await runHistories(server, {
  ...options,
  onProgress: (outcome) =>
    outcome.runs % 250 === 0 && console.error(`${outcome.runs} histories, ${outcome.failures.length} violations`),
});
const seconds = Math.round((performance.now() - startMs) / 1000);
for (const failure of failures.slice(0, 20)) console.log(describeFailure(failure) + (values.real ? ' --real' : ''));
for (const event of Object.keys(events).sort()) console.log(`${String(events[event]).padStart(7)} ${event}`);
console.log(`${runs} histories in ${seconds} s, violations: ${failures.length}`);
const summary = {
  sim: 'versions',
  real: values.real,
  seed: options.seed,
  runs,
  seconds,
  events,
  violations: failures.length,
};
if (values.json) console.log(JSON.stringify({ ...summary, failures }));
process.exitCode = failures.length === 0 ? 0 : 1;
