import { noMetrics, silentLogger } from '@k8sop/runtime/internal';
import { expect, it } from 'vitest';
import { mapSizeReport } from './map-size-report.ts';

const bytesPerMib = 1024 * 1024;

/** The reasons of the warnings, given the map's size in MiB at each report. */
function warnings(limitMib: number, sizes: readonly number[], keys = 0): unknown[] {
  const logged: unknown[] = [];
  const report = mapSizeReport({
    metrics: noMetrics,
    logger: { ...silentLogger, warn: (_message, fields) => logged.push(fields?.['why']) },
    memoryLimitBytes: () => limitMib * bytesPerMib,
  });
  for (const mib of sizes) report({ bytes: mib * bytesPerMib, keys });
  return logged;
}

it('warns once when the sizing rule passes 90 % of the limit, and again only after the map has shrunk', () => {
  expect(warnings(512, [110, 111, 200, 100, 120, 80, 130])).toEqual([
    '0 keys with 111 MiB need 461 MiB of memory plus the caches, and the limit is 512 MiB',
    expect.stringContaining('130 MiB'),
  ]);
});

it('counts 1 KiB for each key', () => {
  expect(warnings(512, [10], 204_800)).toEqual([expect.stringContaining('need 560 MiB')]);
});

it('does not warn of a small map under a low limit, or without a limit', () => {
  expect([warnings(256, [0, 15]), warnings(0, [256])]).toEqual([[], []]);
});
