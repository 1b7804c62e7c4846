/** A replica whose disk stops finishing writes. */
import { execFileSync } from 'node:child_process';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openBusyStage, writeAfter, writeOfGeneration } from './busy-stage.ts';

it('a leader with a hung disk warns, is replaced, and is unready until the disk recovers', async () => {
  const stage = await openBusyStage({ env: { REPLICATE: 'yes' } });
  const fifo = join(stage.directory, 'hung-disk');
  execFileSync('mkfifo', [fifo]);
  for (const replica of stage.replicas) replica.start({ HUNG_DISK_FIFO: fifo });
  await stage.awaitVoters(3);
  await writeOfGeneration(stage, 1);
  const hung = await stage.awaitLeader();
  await hung.ready(stage.signal);
  const url = await hung.probeUrl();
  const page = async (path: string): Promise<string> => await (await fetch(`${url}${path}`)).text();

  const replaced = writeAfter(stage, stage.server.oracle.token);
  hung.signal('SIGUSR2');
  const warning = await hung.logged(({ msg }) => msg === 'raft: a write to the disk is slow');
  expect(warning).toMatchObject({ level: 'warn', directory: stage.dataDirectory(hung.ordinal) });
  await replaced;
  await expect.poll(() => page('/readyz?verbose'), { timeout: 60_000 }).toContain('the disk is hung or full');
  expect(await hung.probe()).toBe(false);
  expect(JSON.parse(await page('/raft')).votePromiseMs).toBeGreaterThanOrEqual(150);

  await using _writer = await open(fifo, 'w');
  await hung.ready(stage.signal);
}, 120_000);
