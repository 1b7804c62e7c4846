import { ManualClock } from '@k8sop/runtime/internal/testing';
import { expect, it } from 'vitest';
import { LifecycleReports } from './lifecycle-reports.ts';

it.each<{ outcome: string; event: (reports: LifecycleReports) => void; expected: string[] }>([
  {
    outcome: 'is reported once',
    event: (reports) => reports.log('info', 'runs', {}),
    expected: ['raft: bootstrapOrJoin waits: silent: 2'],
  },
  {
    outcome: 'is not reported after a warning',
    event: (reports) => reports.log('warn', 'lost', {}),
    expected: ['lost {}'],
  },
  { outcome: 'is not reported for a member', event: (reports) => reports.joined(), expected: [] },
])('a wait of a minute $outcome', async ({ event, expected }) => {
  const clock = new ManualClock();
  const problems: string[] = [];
  const reports = new LifecycleReports(clock, (message) => problems.push(message));
  reports.doing('silent: 1, 2');
  event(reports);
  await clock.advanceAsync(60_000);
  reports.doing('silent: 2');
  reports.doing('silent: 2');
  expect(problems).toEqual(expected);
});
