import { expect, it, vi } from 'vitest';
import { oncePerLargeText } from './large-texts.ts';

it.each([
  ['once for each value of a Secret of 1 MB', 10, 10],
  ['again after more than 2 MB', 30, 60],
])('computes %s', (_, count, calls) => {
  const compute = vi.fn<(text: string) => number>((text) => text.length);
  const cached = oncePerLargeText(compute);
  const texts = Array.from({ length: count }, (_, index) => String(index).padEnd(100_000));
  for (const text of [...texts, ...texts]) cached(text);
  expect(compute).toHaveBeenCalledTimes(calls);
});
