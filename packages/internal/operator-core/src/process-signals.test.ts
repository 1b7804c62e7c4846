import { EventEmitter } from 'node:events';
import { silentLogger } from '@k8sop/runtime/internal';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { exitOnUnhandledSignals, type SignalledProcess, stopOnSignals } from './process-signals.ts';

function processWith(pid: number): SignalledProcess & EventEmitter & { readonly exits: unknown[] } {
  const exits: unknown[] = [];
  return Object.assign(new EventEmitter(), { pid, exits, exit: (code: unknown) => exits.push(code) }) as never;
}

const ports = { logger: silentLogger, stop: (): void => {} };

describe('the exit deadline', () => {
  it.each([
    { drainTimeoutMs: undefined, limitMs: 25_000 },
    { drainTimeoutMs: 120_000, limitMs: 140_000 },
  ])(
    'is $limitMs ms with a drain timeout of $drainTimeoutMs, and reaching it exits 1',
    ({ drainTimeoutMs, limitMs }) => {
      const [process, clock] = [processWith(7), new ManualClock()];
      using _signals = stopOnSignals({ ...ports, process, clock, drainTimeoutMs });
      process.emit('SIGTERM', 'SIGTERM');
      clock.advance(limitMs - 1);
      expect(process.exits).toEqual([]);
      clock.advance(1);
      expect(process.exits).toEqual([1]);
    },
  );
});

describe('a process that a forgotten socket keeps alive', () => {
  it('exits 0 at the deadline of the last of its operators to shut down', () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const [process, clock] = [processWith(7), new ManualClock()];
    const quick = stopOnSignals({ ...ports, process, clock, drainTimeoutMs: undefined });
    const slow = stopOnSignals({ ...ports, process, clock, drainTimeoutMs: 120_000 });
    process.emit('SIGTERM', 'SIGTERM');
    quick[Symbol.dispose]();
    vi.advanceTimersByTime(130_000);
    clock.advance(130_000);
    expect(process.exits).toEqual([]);
    slow[Symbol.dispose]();
    vi.advanceTimersByTime(9_999);
    expect(process.exits).toEqual([]);
    vi.advanceTimersByTime(1);
    expect(process.exits).toEqual([0]);
  });
});

describe('SIGTERM to PID 1', () => {
  it('exits 143 before and after run(), and starts a graceful shutdown in between', () => {
    const process = processWith(1);
    exitOnUnhandledSignals(process);
    process.emit('SIGTERM', 'SIGTERM');
    const stops: Error[] = [];
    const stop = (reason: Error): void => void stops.push(reason);
    const signals = stopOnSignals({ ...ports, process, clock: new ManualClock(), drainTimeoutMs: undefined, stop });
    process.emit('SIGTERM', 'SIGTERM');
    expect([process.exits, stops.length]).toEqual([[143], 1]);
    signals[Symbol.dispose]();
    process.emit('SIGTERM', 'SIGTERM');
    expect(process.exits).toEqual([143, 143]);
  });

  it('is left to a listener that the image preloaded: with two, each would defer to the other', () => {
    const process = processWith(1);
    process.on('SIGTERM', () => {});
    exitOnUnhandledSignals(process);
    expect(process.listenerCount('SIGTERM')).toBe(1);
  });

  it('needs no listener in any other process', () => {
    const process = processWith(7);
    exitOnUnhandledSignals(process);
    expect(process.eventNames()).toEqual([]);
  });
});
