/** A leader whose main thread is blocked, while its Raft thread continues. */
import { expect, it } from 'vitest';
import { type FencedWrite, parseStamp } from '../../harness/fence-oracle.ts';
import { hostMs } from '../../harness/host-clock.ts';
import { Links } from '../../harness/links.ts';
import type { Replica } from '../../harness/replica.ts';
import type { Stage } from '../../harness/stage.ts';
import { openBusyStage, setImage, writeAfter, writeOfGeneration } from './busy-stage.ts';

interface Blocked {
  readonly replica: Replica;
  readonly token: string;
  /** Its writes from now on, including those that the API server rejected. */
  writes(): FencedWrite[];
}

async function blockLeader(stage: Stage, image: 'block' | 'hang'): Promise<Blocked> {
  await stage.awaitVoters(3);
  await writeOfGeneration(stage, 1);
  await setImage(stage, image);
  const replica = await Promise.any(
    stage.replicas.map((one) => one.logged(({ msg }) => msg === 'the main thread is blocked').then(() => one)),
  );
  const sinceMs = hostMs();
  const token = String(replica.lines.findLast(({ msg }) => msg === 'controller leads')?.['token']);
  const accepted: FencedWrite[] = [];
  stage.server.onWrite((write) => accepted.push(write));
  const isLate = ({ fence, atMs }: FencedWrite): boolean => atMs > sinceMs && parseStamp(fence).token === token;
  return { replica, token, writes: () => [...accepted, ...stage.server.refused].filter(isLate) };
}

it('a leader that is blocked during a failover writes nothing afterwards, because each write reads the lease', async () => {
  const stage = await openBusyStage();
  await using links = await Links.open(stage.peerPorts);
  for (const replica of stage.replicas) replica.start(links.env(replica.ordinal));
  const blocked = await blockLeader(stage, 'block');
  links.cut(blocked.replica.ordinal);
  await blocked.replica.logged((line) => JSON.stringify(line).includes(`leadership ${blocked.token} ended`));
  await setImage(stage, 'nginx');
  await writeAfter(stage, blocked.token);
  expect(blocked.writes()).toEqual([]);
  expect(stage.server.oracle.overlaps).toEqual([]);
}, 180_000);

it('a leader whose main thread hangs loses leadership after 15 s, and again when it is re-elected', async () => {
  const stage = await openBusyStage();
  stage.start(0, 1, 2);
  const hung = await blockLeader(stage, 'hang');
  const sinceMs = performance.now();
  await setImage(stage, 'nginx'); // for the successor
  await writeAfter(stage, hung.token);
  expect(performance.now() - sinceMs).toBeLessThan(25_000); // it hangs for a minute
  expect(hung.writes()).toEqual([]);

  const second = stage.replica((hung.replica.ordinal + 1) % 3); // leadership is transferred in this order
  const third = stage.replica((hung.replica.ordinal + 2) % 3);
  await second.stop();
  await third.leads();
  second.start();
  await second.logged(({ leader }) => leader === third.ordinal);
  await third.stop(); // transfers leadership to the replica that hangs
  await second.leads();
  expect(performance.now() - sinceMs).toBeLessThan(50_000);
  expect(stage.server.oracle.overlaps).toEqual([]);
}, 180_000);
