import { expect, it } from 'vitest';
import { silentLogger } from '../logger.ts';
import { memoryWarning, oldSpaceLimitBytes } from './memory-warning.ts';

const bytesPerMib = 1024 * 1024;

/** The fields of the warnings, given the usage in MiB at each check, and the limit at the start and afterwards. */
function warnings(usage: readonly number[], limits: readonly [number, number], objects: object[] = []): unknown[] {
  const logged: unknown[] = [];
  let [limit] = limits;
  let used = 0;
  const check = memoryWarning(
    { name: 'container', limitBytes: () => limit * bytesPerMib, usedBytes: () => used * bytesPerMib },
    { ...silentLogger, warn: (_message, fields) => logged.push(fields) },
    { counts: () => ({ secrets: 9 }), objects: () => objects },
  );
  [, limit] = limits;
  for (used of usage) check();
  return logged;
}

it('warns once at 80 % of the limit, and again only after usage has fallen below 70 %', () => {
  expect(warnings([79, 80, 99, 75, 90, 69, 91], [100, 100])).toMatchObject([
    { usedMib: 80, limitMib: 100, cached: { secrets: 9 } },
    { usedMib: 91 },
  ]);
});

it.each([
  { NODE_OPTIONS: '--max-old-space-size=256', execArgv: [], mib: 256 },
  { NODE_OPTIONS: '--max-old-space-size=256', execArgv: ['--max_old_space_size=512'], mib: 512 },
  { NODE_OPTIONS: '--max-semi-space-size=16', execArgv: [], mib: Number.POSITIVE_INFINITY },
])('limits the heap to the old generation: $NODE_OPTIONS, $execArgv', ({ NODE_OPTIONS, execArgv, mib }) => {
  expect(oldSpaceLimitBytes({ env: { NODE_OPTIONS }, execArgv })).toBe(mib * bytesPerMib);
});

it.each([
  { cache: 'a thousand small objects', count: 1_000, sizeBytes: 100, remedy: /^the cache is small; .* your handlers/ },
  { cache: 'many small objects', count: 10_000, sizeBytes: 100, remedy: /watch fewer objects/ },
  { cache: 'a few large objects', count: 20, sizeBytes: 900_000, remedy: /watch fewer objects/ },
])('advises watching fewer objects only if the cache is large: $cache', ({ count, sizeBytes, remedy }) => {
  const data = 'x'.repeat(sizeBytes);
  const objects = Array.from({ length: count }, () => ({ data }));
  expect(warnings([90], [100, 100], objects)).toMatchObject([{ remedy: expect.stringMatching(remedy) }]);
});

it('is silent without a limit, and after the limit was raised', () => {
  expect([warnings([9_000], [0, 0]), warnings([90], [100, 200])]).toEqual([[], []]);
});
