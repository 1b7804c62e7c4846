/**
 * `test-summary.mjs REPORT…` prints the end of `.ci/run` from vitest's JSON reports: each tier's slowest files, each failure, and the
 * count of tests. A truncated log thus still names the failures of an early tier.
 */
import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';

const slowestCount = 10;

let passed = 0;
const failures = [];
for (const report of process.argv.slice(2)) {
  if (!existsSync(report)) {
    failures.push(`vitest did not write ${report}`);
    continue;
  }
  const run = JSON.parse(readFileSync(report, 'utf8'));
  printSlowest(report, run.testResults);
  passed += run.numPassedTests;
  failures.push(...run.testResults.filter(hasFailed).flatMap(failuresOf));
}
for (const failure of failures) console.log(`FAILED ${failure.split('\n')[0]}`);
console.log(`${passed} passed, ${failures.length} failed`);

function hasFailed({ status }) {
  return status === 'failed';
}

/** A file that failed without a failed test (an import error, a crash) counts as one failure. */
function failuresOf({ name, message, assertionResults }) {
  const path = relative('.', name);
  const tests = assertionResults.filter(hasFailed);
  if (tests.length === 0) return [`${path}: ${message}`];
  return tests.map(({ fullName, failureMessages }) => `${path} > ${fullName}: ${failureMessages[0]}`);
}

/** A file's time runs from its first test to the end of its last, so it lacks the imports and `beforeAll`. */
function printSlowest(report, files) {
  const timed = files.map(({ name, startTime, endTime }) => ({ name, seconds: (endTime - startTime) / 1000 }));
  console.log(`The slowest files of ${report}:`);
  for (const { name, seconds } of timed.toSorted((a, b) => b.seconds - a.seconds).slice(0, slowestCount))
    console.log(`${seconds.toFixed(0).padStart(5)} s  ${relative('.', name)}`);
}
