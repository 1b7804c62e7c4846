import { describe, expect, it } from 'vitest';
import { silentLogger } from '../logger.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { transferWhileBlocked } from './blocked-leader.ts';

/** The seconds at which a replica transfers leadership. Each function gets the time in seconds. */
async function transfers(
  untilSeconds: number,
  canReconcile: readonly ((seconds: number) => boolean)[],
  isElected: (seconds: number) => boolean = () => true,
): Promise<number[]> {
  const clock = new ManualClock();
  const startMs = clock.nowMs();
  const seconds = (): number => (clock.nowMs() - startMs) / 1_000;
  const controllers = canReconcile.map((can) => ({
    spec: { name: 'c' },
    get canReconcile(): boolean {
      return can(seconds());
    },
  }));
  const times: number[] = [];
  const gate = { transferLeadership: (): boolean => isElected(seconds()) && times.push(seconds()) > 0 };
  const stop = new AbortController();
  const ports = { gate, clock, logger: silentLogger, drain: async () => {}, signal: stop.signal };
  const running = transferWhileBlocked({ ...ports, controllers });
  await clock.advanceAsync(untilSeconds * 1_000);
  stop.abort();
  await running;
  return times;
}

const always = (): boolean => true;
const never = (): boolean => false;

describe('a leader with a blocked controller', () => {
  it('transfers leadership after 10 s, and at least every 30 s if it comes back', async () => {
    expect(await transfers(100, [never])).toEqual([10, 30, 60, 90]);
  });

  it('backs off to 5 minutes while its other controllers work', async () => {
    expect(await transfers(1_000, [always, never])).toEqual([10, 30, 70, 150, 310, 610, 910]);
  });

  it('transfers immediately when it was already blocked as a standby', async () => {
    expect(await transfers(60, [never], (seconds) => seconds >= 55)).toEqual([55]);
  });

  it('keeps leadership through blocks shorter than 10 s', async () => {
    expect(await transfers(100, [(seconds) => seconds % 9 === 8])).toEqual([]);
  });
});
