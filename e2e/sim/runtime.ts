/** The long run of the runtime's model test: `npm run sim -- runtime [--runs N] [--seed S] [--log] [--json]`. */
import { parseArgs } from 'node:util';
import { generateHistory } from '../../packages/operator/test/runtime-model/history.ts';
import { runHistory, shrink } from '../../packages/operator/test/runtime-model/run-history.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '200' },
    seed: { type: 'string', default: '1' },
    log: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
  },
});
const [runs, firstSeed] = [Number(values.runs), Number(values.seed)];
if (!Number.isInteger(runs) || runs < 1 || !Number.isInteger(firstSeed)) {
  console.error(`--runs ${values.runs} and --seed ${values.seed} must be integers, and --runs at least 1`);
  process.exit(2);
}

const print = (message: string, fields?: object): void =>
  console.log(
    `    ${message}`,
    JSON.stringify(fields, (_, value) => (value instanceof Error ? value.message : value)),
  );
const logger = { debug: print, info: print, warn: print, error: print, child: () => logger };
/** The number of failing runs, by invariant. */
const failures: Record<string, number> = {};
let violations = 0;

for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
  const done = seed - firstSeed;
  if (done > 0 && done % 100 === 0) console.error(`${done} runs, ${violations} violations`);
  const history = generateHistory(seed);
  const [violation] = await runHistory(history);
  if (violation === undefined) continue;
  violations++;
  failures[violation.invariant] = (failures[violation.invariant] ?? 0) + 1;
  console.log(`seed ${seed}: ${violation.invariant}: ${violation.detail}`);
  if (failures[violation.invariant] !== 1) continue;
  const smallest = await shrink(history, violation);
  for (const line of [smallest.setup, smallest.release, ...smallest.steps]) console.log(`  ${JSON.stringify(line)}`);
  if (values.log) await runHistory(smallest, logger);
  console.log(`  repeat it with: npm run sim -- runtime --seed ${seed} --runs 1 --log`);
}

const { user, system } = process.cpuUsage();
const cpuSeconds = Math.round((user + system) / 1e5) / 10;
const summary = `${runs} runs, ${violations} violations, ${cpuSeconds} s of CPU`;
console.log(values.json ? JSON.stringify({ runs, violations, failures, cpuSeconds }) : summary);
process.exitCode = violations === 0 ? 0 : 1;
