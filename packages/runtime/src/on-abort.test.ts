import { getEventListeners } from 'node:events';
import { expect, it } from 'vitest';
import { onAbort } from './on-abort.ts';

it('calls every callback once, in order, unless it unsubscribed', () => {
  const stop = new AbortController();
  const called: string[] = [];
  onAbort(stop.signal, () => called.push('a'));
  const leave = onAbort(stop.signal, () => called.push('b'));
  onAbort(stop.signal, () => called.push('c'));
  leave();
  leave();
  stop.abort();
  stop.abort();
  expect(called).toEqual(['a', 'c']);
});

it('calls immediately when the signal has already aborted', () => {
  let calls = 0;
  onAbort(AbortSignal.abort(), () => (calls += 1))();
  expect(calls).toBe(1);
});

it('a callback that unsubscribes while the others are called is not called', () => {
  const stop = new AbortController();
  const called: string[] = [];
  const leave: (() => void)[] = [];
  onAbort(stop.signal, () => leave.forEach((each) => each()));
  leave.push(onAbort(stop.signal, () => called.push('late')));
  stop.abort();
  expect(called).toEqual([]);
});

it('a signal has one listener however many callbacks subscribe, and none after the last has unsubscribed', () => {
  const stop = new AbortController();
  const listeners = (): number => getEventListeners(stop.signal, 'abort').length;
  for (let round = 0; round < 2; round++) {
    const leave = Array.from({ length: 1_000 }, () => onAbort(stop.signal, () => undefined));
    expect(listeners()).toBe(1);
    leave.forEach((each) => each());
    expect(listeners()).toBe(0); // otherwise Node would never free a signal that was made by AbortSignal.any()
  }
});
