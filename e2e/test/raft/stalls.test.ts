/** Replicas on an overloaded node. */
import { setTimeout as sleepMs } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { LogLine } from '../../harness/replica.ts';
import type { Stage } from '../../harness/stage.ts';
import { openBusyStage, writeOfGeneration } from './busy-stage.ts';

/** Freezes the leader for longer than its lease lasts. */
async function stallLeader(stage: Stage): Promise<void> {
  await writeOfGeneration(stage, 1);
  const leader = await stage.awaitLeader();
  const report = await fetch(`${await leader.probeUrl()}/raft`); // a busy machine may have raised the timeout already
  const { electionTimeoutMs } = (await report.json()) as { electionTimeoutMs: number };
  leader.signal('SIGSTOP');
  await sleepMs(electionTimeoutMs + 100); // the fault itself
  leader.signal('SIGCONT');
}

async function countedLapses(stage: Stage): Promise<number> {
  const pages = stage.replicas.map(async (replica) => (await fetch(`${await replica.probeUrl()}/metrics`)).text());
  const counts = (await Promise.all(pages)).map((page) => /^k8sop_raft_lease_lapses_total (\d+)/m.exec(page)?.[1] ?? 0);
  return counts.reduce<number>((sum, count) => sum + Number(count), 0);
}

it('two stalls of the leader raise the timeouts, with a warning and a count of the lapses', async () => {
  const stage = await openBusyStage();
  await stage.startAll();
  await stage.awaitVoters(3);
  await stallLeader(stage);
  await stallLeader(stage);
  const isRaise = ({ msg }: LogLine): boolean => msg === 'raft: raising the timeouts after repeated lapses';
  const raise = await Promise.any(stage.replicas.map((replica) => replica.logged(isRaise)));
  expect(raise.level).toBe('warn');
  expect(raise['electionTimeoutMs']).toBeGreaterThan(Number(raise['gapMs']));
  await expect.poll(() => countedLapses(stage)).toBeGreaterThanOrEqual(2);
}, 120_000);
