/** Each way to lose a leader, against three replicas under load: there is one cluster, one writer, and a successor. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseStamp } from '../harness/fence-oracle.ts';
import { LateWrites } from '../harness/late-writes.ts';
import type { LogLine, Replica } from '../harness/replica.ts';
import { Stage } from '../harness/stage.ts';
import { createWebApps, startLoad, type SteadyLoad } from '../harness/steady-load.ts';
import { takeOver } from '../harness/take-over.ts';

const over = new AbortController();
const late = new LateWrites();
const objects = 20;
let stage: Stage;
let load: SteadyLoad;
let freezes: string;

beforeAll(async () => {
  stage = await Stage.open({
    signal: over.signal,
    env: { NODE_OPTIONS: `--import=${new URL('../harness/frozen-write.ts', import.meta.url).href}` },
    onLine: (line) => late.hear(line),
  });
  freezes = join(stage.directory, 'freeze');
  for (const replica of stage.replicas) replica.start({ FROZEN_WRITE_FILE: freezes });
  await Promise.all(stage.replicas.map((replica) => replica.ready(over.signal)));
  await stage.awaitVoters(3);
  await createWebApps(stage.api, objects);
  load = startLoad(stage.api, { objects, everyMs: 20 });
}, 120_000);

afterAll(async () => {
  await load.stop();
  await stage[Symbol.asyncDispose]();
}, 120_000);

async function restart(ordinal: number): Promise<void> {
  const replica = stage.replica(ordinal);
  await replica.ended();
  replica.start({ FROZEN_WRITE_FILE: freezes });
  await replica.ready(over.signal);
}

const follows =
  (sinceMs: number) =>
  ({ msg, role, atMs }: LogLine): boolean =>
    msg === 'raft: role changed' && role === 'follower' && atMs > sinceMs;

/** The leader and term that each replica logged last. */
function views(): readonly string[] {
  return stage.replicas.map(({ lines }) => {
    const role = lines.findLast(({ msg }) => msg === 'raft: role changed');
    return `${String(role?.['leader'])} of term ${String(role?.['term'])}`;
  });
}

it('SIGTERM: the leader transfers leadership, exits with 0 and stays a member; all agree on its successor', async () => {
  const before = await stage.record();
  const { from, to } = await takeOver(stage, (leader) => leader.signal('SIGTERM'));
  expect(to).not.toBe(from);
  expect(await stage.replica(from).ended()).toBe(0);
  await restart(from);
  expect(await stage.record()).toEqual(before);
  await expect
    .poll(() => new Set(views()), { timeout: 60_000 })
    .toEqual(new Set([expect.stringMatching(/^[0-2] of term \d+$/)]));
}, 120_000);

it('SIGKILL: another replica writes; after each was killed the cluster is the same', async () => {
  const before = await stage.record();
  const { from, to } = await takeOver(stage, (leader) => leader.signal('SIGKILL'));
  expect(to).not.toBe(from);
  await restart(from);
  for (const { ordinal } of stage.replicas.filter((replica) => replica.ordinal !== from)) {
    stage.replica(ordinal).signal('SIGKILL');
    await restart(ordinal);
  }
  expect(await stage.record()).toEqual(before);
  expect(stage.server.oracle.clusterIds).toEqual([before.clusterId]);
}, 120_000);

it('SIGSTOP: a leader that was paused for longer than its lease becomes a follower when it resumes', async () => {
  const { from, to } = await takeOver(stage, (leader) => leader.signal('SIGSTOP'));
  const frozen = stage.replica(from);
  const contMs = frozen.signal('SIGCONT');
  await frozen.logged(follows(contMs));
  await frozen.ready(over.signal);
  expect(to).not.toBe(from);
  const { overlaps } = stage.server.oracle;
  expect(late.flagged(overlaps)).toBe(overlaps.length);
}, 120_000);

async function isStopped({ pid }: Replica): Promise<boolean> {
  return /^State:\tT/m.test(await readFile(`/proc/${pid}/status`, 'utf8'));
}

/** The replica that stopped itself: on a busy machine the leader may change at any time. */
async function stopped(): Promise<Replica> {
  for (;;) {
    for (const replica of stage.replicas) if (await isStopped(replica)) return replica;
    await new Promise((again) => setTimeout(again, 10));
  }
}

it('SIGSTOP between the last lease check and the system call: the server rejects the write, and the writer reports it', async () => {
  const { server } = stage;
  const newest = new Map<string, string>(); // object → token of its last write
  const forget = server.onWrite(({ fence, resource, name }) => {
    newest.set(`${resource} ${name}`, parseStamp(fence).token);
  });
  await writeFile(freezes, '');
  const frozen = await stopped();
  const token = String(frozen.lines.findLast(({ msg }) => msg === 'controller leads')?.['token']);
  const succeeded = (): number =>
    [...newest].filter(([object]) => object.startsWith('deployments.apps ')).filter(([, newer]) => newer > token)
      .length;
  await expect.poll(succeeded, { timeout: 60_000 }).toBe(objects); // whichever the frozen write is for
  forget();

  frozen.signal('SIGCONT');
  const told = await frozen.logged(({ msg }) => msg === 'the lease expired while a write was being sent');
  expect(told).toMatchObject({ level: 'warn', request: expect.stringContaining('/deployments/') });
  expect(told['lateMs']).toBeGreaterThan(0);
  await frozen.ready(over.signal);
  await server.nextWrite(() => true);
  expect(server.oracle.overlaps.filter(({ late: { fence } }) => fence === told['fence'])).toEqual([]);
}, 120_000);
