import { describe, expect, it } from 'vitest';
import { manualClock } from '../store/manual-clock.ts';
import { ReconcileQueue } from './reconcile-queue.ts';

const turn = (): Promise<void> => new Promise((done) => setImmediate(done));

function open(): { queue: ReconcileQueue; clock: ReturnType<typeof manualClock>; errors: unknown[] } {
  const clock = manualClock();
  const errors: unknown[] = [];
  return { clock, errors, queue: new ReconcileQueue(clock, (error) => errors.push(error)) };
}

describe('the work queue of the workload controllers', () => {
  it('deduplicates a key, and runs the work that it enqueues within the same turn', async () => {
    const { queue } = open();
    const done: string[] = [];
    const first = async (): Promise<undefined> => {
      done.push('first');
      queue.add('second', async () => void done.push('second'));
    };
    queue.add('first', first);
    queue.add('first', first);
    await turn();
    expect(done).toEqual(['first', 'second']);
  });

  it('blocked work delays only its own key', async () => {
    const { queue } = open();
    const done: string[] = [];
    let unblock = (): void => undefined;
    const unblocked = new Promise<void>((resolve) => {
      unblock = resolve;
    });
    queue.add('slow', async () => {
      await unblocked;
      done.push('slow');
    });
    queue.add('quick', async () => void done.push('quick'));
    await turn();
    await turn();
    queue.add('slow', async () => void done.push('slow again'));
    await turn();
    expect(done).toEqual(['quick']);
    unblock();
    await turn();
    await turn();
    expect(done).toEqual(['quick', 'slow', 'slow again']);
  });

  it('retries failed work with exponential backoff, and reports the errors', async () => {
    const { queue, clock, errors } = open();
    let tries = 0;
    queue.add('broken', async () => {
      tries++;
      throw new Error('no');
    });
    await clock.advance(0);
    expect(tries).toBe(1);
    await clock.advance(5 + 10 + 20);
    expect(tries).toBe(4);
    expect(errors).toHaveLength(4);
  });

  it('requeues at the earliest requested time, unless the queue is cleared', async () => {
    const { queue, clock } = open();
    const seen: number[] = [];
    const startMs = clock.nowMs();
    const reconcile = async (): Promise<undefined> => void seen.push(clock.nowMs() - startMs);
    queue.addAfter('a', reconcile, 100);
    queue.addAfter('a', reconcile, 50);
    queue.addAfter('b', reconcile, 200);
    await clock.advance(150);
    queue.clear();
    await clock.advance(150);
    expect(seen).toEqual([50]);
  });
});
