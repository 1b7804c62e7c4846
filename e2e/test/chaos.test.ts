/**
 * A short sample of `npm run chaos`: one cluster under load takes the faults that no other test combines. Killed, frozen and
 * replaced leaders, cloned storage, damaged disks and rolling updates have tests of their own.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import type { ChaosReport } from '../chaos/chaos.ts';
import { nodeArguments } from '../harness/package-sources.ts';

const program = fileURLToPath(new URL('../chaos/main.ts', import.meta.url));

const lastLine = (text: string): string => text.trim().split('\n').at(-1) ?? '';

/** The last ones need network namespaces; without them they are skipped. */
const harm = [
  'end all',
  'kill all',
  'wipe leader',
  'API outage and leader loss',
  'scale 1 to 3 while the only voter is down and the ConfigMap is deleted',
  'skew clocks',
  'DNS outage',
  'full disk of leader',
  'cut leader in mid-write',
];

it('never has two writers nor loses a write when one or all replicas exit, or the disk, network, DNS or API server fails', async () => {
  const args = [...nodeArguments, program, '--json', '--rounds', String(harm.length), '--harm', harm.join(',')];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 350_000 }); // exit code 1 rejects, with the report
  const report = JSON.parse(lastLine(stdout)) as ChaosReport;
  expect(report).toMatchObject({ ok: true, rounds: harm.length, overlaps: 0, lostWrites: 0, clusters: 1 });
}, 360_000);
