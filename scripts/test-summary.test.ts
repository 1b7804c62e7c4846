import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runQuietly } from './packages.ts';

const script = join(import.meta.dirname, 'test-summary.mjs');

function temporaryFolder(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'k8sop-summary-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

it('prints the ten slowest files of a report, and then the count of tests as its last line', () => {
  const folder = temporaryFolder();
  const testResults = [3, 12, 1, 7, 11, 2, 9, 4, 10, 5, 8, 6].map((seconds) => ({
    name: join(folder, `${seconds}.test.ts`),
    status: 'passed',
    startTime: 5_000,
    endTime: 5_000 + seconds * 1000,
  }));
  writeFileSync(join(folder, 'fast.json'), JSON.stringify({ numPassedTests: 12, numFailedTests: 0, testResults }));

  const output = runQuietly(folder, process.execPath, script, 'fast.json');

  expect(output.trim().split(/\n */)).toEqual([
    'The slowest files of fast.json:',
    ...[12, 11, 10, 9, 8, 7, 6, 5, 4, 3].map((seconds) => `${seconds} s  ${seconds}.test.ts`),
    '12 passed, 0 failed',
  ]);
});

it('names each failed test, broken file and missing report before the count', () => {
  const folder = temporaryFolder();
  const assertionResults = [
    { status: 'passed', fullName: 'a queue adds', failureMessages: [] },
    { status: 'failed', fullName: 'a queue drains', failureMessages: ['Error: timed out\n    at drain'] },
  ];
  const failed = { status: 'failed', startTime: 0, endTime: 0 };
  const testResults = [
    { ...failed, name: join(folder, 'queue.test.ts'), message: '', assertionResults },
    { ...failed, name: join(folder, 'broken.test.ts'), message: 'Cannot find module', assertionResults: [] },
  ];
  writeFileSync(join(folder, 'fast.json'), JSON.stringify({ numPassedTests: 1, numFailedTests: 1, testResults }));

  const output = runQuietly(folder, process.execPath, script, 'fast.json', 'e2e.json');

  expect(output.trim().split('\n').slice(-4)).toEqual([
    'FAILED queue.test.ts > a queue drains: Error: timed out',
    'FAILED broken.test.ts: Cannot find module',
    'FAILED vitest did not write e2e.json',
    '1 passed, 3 failed',
  ]);
});
