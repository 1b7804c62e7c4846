/** An operator under test whose log is captured, for tests of the lines that its reconciles leave. */
import { tracingChannel } from 'node:diagnostics_channel';
import type { ReconcileReport } from '@k8sop/operator';
import { CapturedLog, type Line, type webApps } from '@k8sop/operator-core/test-support';
import type { OperatorTest } from '@k8sop/operator/testing';
import { onTestFinished } from 'vitest';
import { testOperator } from '../test-operator.ts';

export interface Observed extends OperatorTest {
  readonly log: CapturedLog;
  /** Makes a change, and returns the lines of the reconciles that follow. */
  linesAfter(change: Promise<unknown>): Promise<readonly Line[]>;
}

export async function observed(operator: ReturnType<typeof webApps>): Promise<Observed> {
  const log = new CapturedLog();
  const t = await testOperator(operator.logger(log.logger()));
  await t.idle();
  const linesAfter = async (change: Promise<unknown>): Promise<readonly Line[]> => {
    const { length } = log.lines;
    await change;
    await log.logged((line) => 'triggers' in line && log.lines.indexOf(line) >= length);
    await t.idle();
    return log.lines.slice(length).filter((line) => 'triggers' in line);
  };
  return Object.assign(t, { log, linesAfter });
}

export function reportsOnChannel(): readonly ReconcileReport[] {
  const reports: ReconcileReport[] = [];
  const { asyncEnd } = tracingChannel('k8sop:reconcile');
  const keep = (fields: unknown): void => void reports.push((fields as { report: ReconcileReport }).report);
  asyncEnd.subscribe(keep);
  onTestFinished(() => asyncEnd.unsubscribe(keep));
  return reports;
}
