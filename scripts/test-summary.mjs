/** `test-summary.mjs REPORT…` prints the end of `.ci/run` from vitest's JSON reports: each tier's slowest files, and then the count of tests. */
import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';

const slowestCount = 10;

let passed = 0;
let failed = 0;
for (const report of process.argv.slice(2)) {
  if (!existsSync(report)) {
    console.log(`vitest did not write ${report}`);
    failed += 1;
    continue;
  }
  const run = JSON.parse(readFileSync(report, 'utf8'));
  printSlowest(report, run.testResults);
  // A file that failed without a failed test (an import error, a crash) counts as one.
  const broken = run.testResults.filter(
    (file) => file.status === 'failed' && file.assertionResults.every((test) => test.status !== 'failed'),
  );
  passed += run.numPassedTests;
  failed += run.numFailedTests + broken.length;
}
console.log(`${passed} passed, ${failed} failed`);

/** A file's time runs from its first test to the end of its last, so it lacks the imports and `beforeAll`. */
function printSlowest(report, files) {
  const timed = files.map(({ name, startTime, endTime }) => ({ name, seconds: (endTime - startTime) / 1000 }));
  console.log(`The slowest files of ${report}:`);
  for (const { name, seconds } of timed.toSorted((a, b) => b.seconds - a.seconds).slice(0, slowestCount))
    console.log(`${seconds.toFixed(0).padStart(5)} s  ${relative('.', name)}`);
}
