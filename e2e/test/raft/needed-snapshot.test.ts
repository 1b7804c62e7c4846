/** Invariant `guarded-majority`: a replica that needs a snapshot acknowledges nothing, so a rollout must wait for it. */
import { mkdir, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openBusyStage, setImage } from './busy-stage.ts';

it('a follower is unready from the offer of a snapshot until it has applied it', async () => {
  const stage = await openBusyStage();
  await stage.startAll();
  await stage.awaitVoters(3);
  const leader = await stage.awaitLeader();
  const follower = stage.replica((leader.ordinal + 1) % 3);
  await follower.stop('SIGKILL');
  await setImage(stage, 'burst');
  await Promise.any(stage.replicas.map((replica) => replica.logged(({ msg }) => msg === 'the burst is written')));

  // The store removes other partial snapshots before it receives one, and cannot remove a folder.
  const obstacle = join(stage.dataDirectory(follower.ordinal), 'snapshots', 'obstacle.part');
  await mkdir(obstacle);
  follower.start();
  const url = await follower.probeUrl();
  const readiness = async (): Promise<string> => await (await fetch(`${url}/readyz?verbose`)).text();
  await expect.poll(readiness, { timeout: 60_000 }).toContain('catching up with the leader');
  expect(await follower.probe()).toBe(false);
  await leader.ready(stage.signal);

  await rmdir(obstacle);
  await follower.ready(stage.signal);
}, 120_000);
