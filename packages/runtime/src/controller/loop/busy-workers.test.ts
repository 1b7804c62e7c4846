import { describe, expect, it } from 'vitest';
import { type LogFields, silentLogger } from '../../logger.ts';
import { WorkQueue } from '../../queue/work-queue.ts';
import { seededRandom } from '../../random.ts';
import { ManualClock } from '../../testing/manual-clock.ts';
import { ActiveReconcile } from '../reconcile-state/active-reconcile.ts';
import { BusyWorkers } from './busy-workers.ts';

function twoWorkers() {
  const clock = new ManualClock();
  const queue = new WorkQueue({ clock, random: seededRandom(1) });
  const running: ActiveReconcile[] = [];
  const warnings: (LogFields | undefined)[] = [];
  const logger = { ...silentLogger, warn: (_message: string, fields?: LogFields) => void warnings.push(fields) };
  const busy = new BusyWorkers({ concurrency: 2, clock, logger, queue, running: () => running });
  const begin = (key: string): void => {
    running.push(new ActiveReconcile({ key, clock, timeoutMs: 3_600_000, onStuck() {} }));
    busy.watch();
  };
  const enqueue = (key: string, afterMs = 0) => queue.add(key, { trigger: { reason: 'updated' }, afterMs });
  begin('a');
  return { clock, running, warnings, begin, enqueue };
}

describe('the warning about busy workers', () => {
  it('comes once, when an object has waited for a minute', () => {
    const { clock, warnings, begin, enqueue } = twoWorkers();
    begin('b');
    clock.advance(90_000);
    enqueue('c');
    enqueue('later', 3_600_000);
    clock.advance(59_999);
    expect(warnings).toEqual([]);
    clock.advance(1);
    expect(warnings).toMatchObject([{ waiting: 1, oldest: [{ key: 'a', runningMs: 150_000 }, { key: 'b' }] }]);
    clock.advance(600_000);
    expect(warnings).toHaveLength(1);
  });

  it('does not come while reconciles end, however long objects wait', () => {
    const { clock, running, warnings, begin, enqueue } = twoWorkers();
    enqueue('z');
    for (const key of ['b', 'c', 'd', 'e']) {
      begin(key);
      clock.advance(59_000);
      running.pop();
    }
    expect(warnings).toEqual([]);
  });

  it('does not come while a worker is free', () => {
    const { clock, warnings, enqueue } = twoWorkers();
    enqueue('z');
    clock.advance(600_000);
    expect(warnings).toEqual([]);
  });
});
