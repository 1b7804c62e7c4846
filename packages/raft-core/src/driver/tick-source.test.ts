import { describe, expect, it } from 'vitest';
import { ManualClock } from '../testing/index.ts';
import { startTicks, type Ticks } from './tick-source.ts';

function startRecording(clock: ManualClock): { readonly ticks: number[] } & Ticks {
  const ticks: number[] = [];
  const source = startTicks({ clock, tickMs: 10, lateAfterMs: () => 30, onTick: (lateMs) => ticks.push(lateMs) });
  return { ticks, ...source };
}

describe('startTicks', () => {
  it('ticks once per interval', () => {
    const clock = new ManualClock();
    const { ticks } = startRecording(clock);
    clock.advance(50);
    expect(ticks).toEqual([0, 0, 0, 0, 0]);
  });

  it('counts a stall as one tick, never as the ticks that were missed', () => {
    const clock = new ManualClock();
    const { ticks } = startRecording(clock);
    clock.freeze(400);
    clock.advance(0);
    expect(ticks).toEqual([390]);
    clock.advance(10);
    expect(ticks).toEqual([390, 0]);
  });

  it('delivers input that arrived during a stall before the late tick', () => {
    const clock = new ManualClock();
    const order: string[] = [];
    startTicks({ clock, tickMs: 10, lateAfterMs: () => 30, onTick: (lateMs) => order.push(`tick ${lateMs}`) });
    clock.freeze(400);
    clock.setTimer(0, () => order.push('heartbeat read'));
    clock.advance(0);
    expect(order.at(-1)).toBe('tick 390');
  });

  it('after an alignment, ticks just after a whole number of intervals', () => {
    const clock = new ManualClock();
    const { ticks, align } = startRecording(clock);
    clock.advance(18);
    align();
    clock.advance(30);
    expect(ticks).toHaveLength(3);
    clock.advance(1);
    expect(ticks).toEqual([0, 0, 0, 0]);
  });

  it('reports its lateness even if a heartbeat is read first', () => {
    const clock = new ManualClock();
    const { ticks, align } = startRecording(clock);
    clock.freeze(400);
    align();
    clock.advance(0);
    expect(ticks).toEqual([390]);
  });

  it('ticks within two intervals however often it is aligned', () => {
    const clock = new ManualClock();
    const { ticks, align } = startRecording(clock);
    for (let ms = 0; ms < 100; ms++) {
      align();
      clock.advance(1);
    }
    expect(ticks).toHaveLength(9);
  });

  it('stops, and leaves no timer behind', () => {
    const clock = new ManualClock();
    const { ticks, stop, align } = startRecording(clock);
    clock.advance(10);
    stop();
    align();
    clock.advance(100);
    expect(ticks).toEqual([0]);
    expect(clock.pendingCount).toBe(0);
  });
});
