/** `test-summary.mjs REPORT…` prints the last line of `.ci/run`: the tests in vitest's JSON reports, counted. */
import { existsSync, readFileSync } from 'node:fs';

let passed = 0;
let failed = 0;
for (const report of process.argv.slice(2)) {
  if (!existsSync(report)) {
    console.log(`vitest did not write ${report}`);
    failed += 1;
    continue;
  }
  const run = JSON.parse(readFileSync(report, 'utf8'));
  // A file that failed without a failed test (an import error, a crash) counts as one.
  const broken = run.testResults.filter(
    (file) => file.status === 'failed' && file.assertionResults.every((test) => test.status !== 'failed'),
  );
  passed += run.numPassedTests;
  failed += run.numFailedTests + broken.length;
}
console.log(`${passed} passed, ${failed} failed`);
