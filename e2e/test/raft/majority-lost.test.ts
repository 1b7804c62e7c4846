/** A cluster loses its majority. `raft-command.test.ts` has the recovery of disk storage without a backup. */
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Stage } from '../../harness/stage.ts';
import { openBusyStage, writeOfGeneration } from './busy-stage.ts';

/** Waits for three voters and a write, and checks that the cluster kept its id and never had two writers. */
async function expectGeneration(stage: Stage, generation: number): Promise<string[]> {
  const { clusterId, voters } = await stage.awaitVoters(3, generation);
  await writeOfGeneration(stage, generation);
  expect(voters.map(({ id }) => id)).toEqual([1, 2, 3]);
  expect(stage.server.oracle.overlaps).toEqual([]);
  expect(stage.server.oracle.clusterIds).toEqual([clusterId]);
  return voters.map(({ uuid }) => uuid);
}

describe('with memory storage', { timeout: 120_000 }, () => {
  it('three restarted replicas bootstrap exactly one new generation, also during an outage of the API server', async () => {
    const stage = await openBusyStage({ disk: false });
    stage.start(0, 1, 2);
    const first = await expectGeneration(stage, 1);
    await stage.kill(0, 1, 2);
    stage.start(0, 1, 2);
    expect(await expectGeneration(stage, 2)).not.toEqual(first);

    await stage.kill(0, 1, 2);
    await stage.server.outage(async () => {
      stage.start(2, 1, 0);
      await Promise.all(
        stage.replicas.map((one) => one.logged(({ msg }) => msg.includes('waiting for the membership ConfigMap'))),
      );
    });
    await expectGeneration(stage, 3);
  });

  it('the survivor of three replicas discards its state and joins the next generation', async () => {
    const stage = await openBusyStage({ disk: false });
    stage.start(0, 1, 2);
    const [, , survivor] = await expectGeneration(stage, 1);
    await stage.kill(0, 1);
    stage.start(0, 1);
    expect(await expectGeneration(stage, 2)).not.toContain(survivor);
    await stage.replica(2).logged(({ msg }) => msg.includes('joining the next one as a new member'));
  });
});

it('continues the same generation after all volumes are restored while the replicas are stopped', async () => {
  const stage = await openBusyStage();
  const all = [0, 1, 2];
  const backupOf = (ordinal: number): string => join(stage.directory, `backup-${ordinal}`);
  const loseVolume = (ordinal: number): Promise<void> => rm(stage.dataDirectory(ordinal), { recursive: true });
  stage.start(...all);
  const voters = await expectGeneration(stage, 1);
  await stage.kill(...all);
  for (const ordinal of all) await stage.copyData(ordinal, backupOf(ordinal));

  await Promise.all([0, 1].map(loseVolume));
  stage.start(...all);
  await stage.replica(0).logged(({ msg }) => msg.includes('restore the volumes'));

  await stage.kill(...all);
  await Promise.all(all.map(loseVolume));
  for (const ordinal of all) await rename(backupOf(ordinal), stage.dataDirectory(ordinal));
  stage.start(...all);
  expect(await expectGeneration(stage, 1)).toEqual(voters);
}, 180_000);
