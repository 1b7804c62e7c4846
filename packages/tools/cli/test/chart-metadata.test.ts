import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { chartMetadata, type ChartOptions } from '../src/commands/helm/chart-metadata.ts';
import type { Workload } from '../src/commands/workload.ts';

function written(image: string, existing = '', options: ChartOptions = {}): string {
  const workload = { metadata: { name: 'shop' }, spec: { template: { spec: { containers: [{ image }] } } } };
  return chartMetadata(existing, workload as unknown as Workload, options);
}

it.each([
  ['shop:1.2.3', '1.2.3'],
  ['shop:v1.2', '1.2.0'],
  ['host:5000/shop:7', '7.0.0'],
  ['shop:1.2.3-rc.1', '1.2.3-rc.1'],
  ['shop:1.2.3-rc.01', '0.1.0+1-2-3-rc-01'],
  ['shop:2026.01.05', '0.1.0+2026-01-05'],
  ['shop:4be1_c0d', '0.1.0+4be1-c0d'],
  ['shop:1.2.3@sha256:0123456789abcdef', '1.2.3+0123456789ab'],
  ['shop@sha256:0123456789abcdef', '0.1.0+0123456789ab'],
  ['shop', '0.1.0'],
])('the chart of %s has version %s, and the next release replaces it', (image, version) => {
  expect(parse(written(image))).toMatchObject({ apiVersion: 'v2', name: 'shop', version });
  expect(written('shop:9.0.0', written(image))).toBe(written('shop:9.0.0'));
});

it('replaces the constant version of earlier charts', () => {
  expect(parse(written('shop:2.0.0', 'version: "0.1.0"\nappVersion: "1.0.0"\n')).version).toBe('2.0.0');
});

it("keeps the user's version and further fields, and warns if the image has changed", () => {
  const warnings: string[] = [];
  const own = 'version: 5.0.0 # ours\nappVersion: "1.0.0"\ndependencies:\n  - name: db\n    version: 3.0.0';
  const options = { onWarning: (message: string) => warnings.push(message) };
  const chart = written('shop:2.0.0', written('shop:1.0.0', own, options), options);
  expect(parse(chart)).toMatchObject({
    version: '5.0.0',
    appVersion: '2.0.0',
    dependencies: [{ name: 'db', version: '3.0.0' }],
  });
  expect(warnings).toEqual([expect.stringContaining('keeps your version 5.0.0 for the image 2.0.0')]);
});

it('keeps each key once, and the line ends, in a file from a Windows editor', () => {
  const chart = written('shop:2.0.0', '\uFEFFapiVersion: v2\r\nname: shop\r\nversion: 3.0.0\r\n');
  expect(parse(chart)).toMatchObject({ apiVersion: 'v2', version: '3.0.0', appVersion: '2.0.0' });
  expect(chart).not.toMatch(/[^\r]\n/);
});

it("updates its own kubeVersion, and keeps the user's", () => {
  const first = written('shop:1');
  expect(parse(first).kubeVersion).toBe('>=1.26.0-0');
  expect(parse(written('shop:2', first, { kubernetes: '1.30' })).kubeVersion).toBe('>=1.30.0-0');
  expect(parse(written('shop:2', 'kubeVersion: ">=1.30.0-0"\n')).kubeVersion).toBe('>=1.30.0-0');
});

it("replaces the user's version with that of --chart-version", () => {
  expect(parse(written('shop:2.0.0', 'version: 5.0.0\n', { version: '6.0.0' })).version).toBe('6.0.0');
});
