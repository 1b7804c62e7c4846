/**
 * `verify.mjs fast|integration|e2e|repeats [FILTER…]`: one tier of tests. Its static checks run beside it, at a lower priority.
 * `verify.mjs types`: only the type checks of all tiers.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { usePrograms } from '../e2e/harness/kubernetes-programs.ts';
import { postgresPrograms } from '../e2e/harness/postgres-programs.ts';

const packageTypes = ['scripts/tsconfig.packages.json', 'packages/raft-core/portable', 'apps/webapp-operator'].map(
  (project) => `tsc -p ${project}`,
);
const programTypes = 'tsc -p scripts/tsconfig.programs.json';
const generatedCode = [
  'buf generate -o node_modules/.cache/gen',
  'diff -r node_modules/.cache/gen/packages/raft-grpc/src/gen packages/raft-grpc/src/gen',
];
const staticChecks = {
  fast: ['biome format .', 'buf lint', 'oxlint'],
  integration: [...packageTypes, 'oxlint --type-aware', ...generatedCode],
  e2e: ['node scripts/turbo.mjs pkgcheck --only', programTypes, 'knip', 'node scripts/docs/api-report.ts'],
  repeats: ['true'],
  types: [...packageTypes, programTypes],
};

const [tier, ...filters] = process.argv.slice(2);
const script = staticChecks[tier].join(' && ');
if (tier === 'types') process.exit(spawnSync('sh', ['-c', script], { stdio: 'inherit' }).status ?? 1);
if (tier === 'e2e' || tier === 'repeats') {
  usePrograms();
  postgresPrograms(); // a download must not count against a test's timeout
}
const report = `results/${tier}.json`;
rmSync(report, { force: true });

const checks = spawn('nice', ['-n', '10', 'sh', '-c', script], { stdio: ['ignore', 'pipe', 'pipe'] });
const output = [];
for (const stream of [checks.stdout, checks.stderr]) stream.on('data', (chunk) => output.push(chunk));
const checked = once(checks, 'close');

const reporters = ['minimal', './scripts/progress-reporter.ts', 'json'].map((name) => `--reporter=${name}`);
const options = [`--project=${tier}*`, ...reporters, `--outputFile.json=${report}`];
const tests = spawn('vitest', ['run', ...options, ...filters], {
  stdio: 'inherit',
  env: { ...process.env, K8SOP_TEST_BUILT: tier === 'fast' ? 'no' : 'yes' }, // the other tiers build first
});
const [testCode] = await once(tests, 'close');
const [checkCode] = await checked;
if (checkCode !== 0) process.stderr.write(Buffer.concat(output));
// The manual's examples have timeouts, which they can miss at a lower priority.
const docsCode = tier === 'e2e' ? spawnSync('node', ['scripts/docs/docs-check.ts'], { stdio: 'inherit' }).status : 0;
const checksPassed = checkCode === 0 && docsCode === 0;
for (const name of skippedSuites()) console.log(`skipped: ${name}`);
console.log(`tests ${testCode === 0 ? 'passed' : 'FAILED'}, checks ${checksPassed ? 'passed' : 'FAILED'}`);
process.exitCode = testCode === 0 && checksPassed ? 0 : 1;

/** A suite that this machine cannot run has the reason in its name. */
function skippedSuites() {
  if (!existsSync(report)) return [];
  const all = JSON.parse(readFileSync(report, 'utf8')).testResults.flatMap((file) => file.assertionResults);
  return new Set(all.filter(({ status }) => status === 'skipped').map((test) => test.ancestorTitles[0] ?? test.title));
}
