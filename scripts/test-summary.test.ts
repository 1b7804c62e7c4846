import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runQuietly } from './packages.ts';

it('prints the ten slowest files of a report, and then the count of tests as its last line', () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'k8sop-summary-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const testResults = [3, 12, 1, 7, 11, 2, 9, 4, 10, 5, 8, 6].map((seconds) => ({
    name: join(folder, `${seconds}.test.ts`),
    status: 'passed',
    startTime: 5_000,
    endTime: 5_000 + seconds * 1000,
  }));
  writeFileSync(join(folder, 'fast.json'), JSON.stringify({ numPassedTests: 12, numFailedTests: 0, testResults }));

  const output = runQuietly(folder, process.execPath, join(import.meta.dirname, 'test-summary.mjs'), 'fast.json');

  expect(output.trim().split(/\n */)).toEqual([
    'The slowest files of fast.json:',
    ...[12, 11, 10, 9, 8, 7, 6, 5, 4, 3].map((seconds) => `${seconds} s  ${seconds}.test.ts`),
    '12 passed, 0 failed',
  ]);
});
