/**
 * A short sample of `npm run lab -- chaos`: one cluster under load takes the faults that no other test combines. Killed, frozen and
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

/** Any overlap exits with code 1, and so does a run that has ended early. Only the latter rejects, with the command's log. */
async function runChaos(): Promise<ChaosReport> {
  const args = [...nodeArguments, program, '--json', '--rounds', String(harm.length), '--harm', harm.join(',')];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { timeout: 350_000 }).catch(
    (error: { stdout: string; stderr: string }) => error,
  );
  const report = JSON.parse(lastLine(stdout) || 'null') as ChaosReport | null;
  if (report === null || report.failure !== undefined) throw new Error(stderr);
  return report;
}

it('has no overlap but a logged late write, and loses no write, when one or all replicas exit, or the disk, network, DNS or API server fails', async () => {
  const report = await runChaos();
  // "skew clocks" freezes the leader, which can cause a late write. Its writer must have logged it.
  expect(report).toMatchObject({ rounds: harm.length, overlaps: report.flagged, lostWrites: 0, clusters: 1 });
}, 360_000);
