/**
 * How many reconciles a CPU limit aborts.
 *
 *     npm run bench -- throttled [--objects 2000] [--stopped 75] [--json]
 *
 * Three replicas with storage on disk and an API server, each a process. The current leader is stopped for `--stopped`
 * ms of every 100, as the kernel throttles a container, while WebApps are created and until each was reconciled.
 * `restarts` counts how often the controller started again, each time with all objects queued. Any overlap of two
 * leaders' writes, or an interruption, exits with code 1.
 */
import { setTimeout as sleepMs } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { endOfExperiment } from '../e2e/harness/end-of-experiment.ts';
import type { LogLine } from '../e2e/harness/replica.ts';
import { Stage } from '../e2e/harness/stage.ts';
import { createWebApps } from '../e2e/harness/steady-load.ts';

const periodMs = 100;

const { objects, stoppedMs } = readOptions();
const over = endOfExperiment();
const lines: LogLine[] = [];
const reconciled = new Set<unknown>();
let leaderOrdinal = 0;
await using stage = await Stage.open({
  program: fileURLToPath(new URL('./throttled-operator.ts', import.meta.url)),
  signal: over,
  onLine: (line) => {
    lines.push(line);
    if (line.msg === 'raft: role changed' && line['role'] === 'leader') leaderOrdinal = line.ordinal;
    if (line.msg === 'bench: reconciled') reconciled.add(line['object']);
  },
});
await stage.startAll();
await stage.awaitVoters(3);
const firstLine = lines.length;
const beganMs = performance.now();
await Promise.all([createWebApps(stage.api, objects), throttleLeader()]);
report();

async function throttleLeader(): Promise<void> {
  while (reconciled.size < objects && !over.aborted) {
    const leader = stage.replica(leaderOrdinal);
    leader.signal('SIGSTOP');
    await sleepMs(stoppedMs);
    leader.signal('SIGCONT');
    await sleepMs(periodMs - stoppedMs);
  }
}

function report(): void {
  const count = (message: string): number => lines.slice(firstLine).filter(({ msg }) => msg === message).length;
  const raise = lines.findLast(({ msg }) => msg === 'raft: raising the timeouts after repeated lapses');
  const overlaps = stage.server.oracle.overlaps.length;
  const ok = reconciled.size === objects && overlaps === 0;
  console.log(
    JSON.stringify({
      ok,
      objects,
      stoppedMs,
      seconds: Math.round((performance.now() - beganMs) / 1_000),
      finished: count('bench: reconciled'),
      aborted: count('bench: aborted'),
      failed: count('bench: failed'),
      restarts: count('controller leads'),
      raisedToMs: raise?.['electionTimeoutMs'] ?? null,
      overlaps,
    }),
  );
  if (!ok) process.exitCode = 1;
}

function readOptions(): { readonly objects: number; readonly stoppedMs: number } {
  try {
    const { values } = parseArgs({
      options: {
        objects: { type: 'string', default: '2000' },
        stopped: { type: 'string', default: '75' },
        json: { type: 'boolean', default: false }, // the only line is JSON in any case
      },
    });
    const objects = Number(values.objects);
    if (!Number.isInteger(objects) || objects < 1)
      throw new Error(`--objects ${values.objects} is not a whole number of at least 1`);
    const stoppedMs = Number(values.stopped);
    if (!(stoppedMs >= 1 && stoppedMs < periodMs))
      throw new Error(`--stopped ${values.stopped} is not a number of ms from 1 to ${periodMs - 1}`);
    return { objects, stoppedMs };
  } catch (error) {
    console.error(`throttled: ${(error as Error).message}`);
    process.exit(2);
  }
}
