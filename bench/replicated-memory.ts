/**
 * The peak anonymous memory of a replica with a large `ctx.replicated`, in MiB.
 *
 *     npm run bench -- replicated-memory [--keys 320] [--bytes 524288]
 *
 * Three replicas with storage on disk and an API server, each a process. The leader writes each key, and half of them twice. Then a
 * follower is killed and restarts, receives a snapshot into its full map, and receives one on an empty disk. Linux only.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { endOfExperiment } from '../e2e/harness/end-of-experiment.ts';
import type { Replica } from '../e2e/harness/replica.ts';
import { Stage } from '../e2e/harness/stage.ts';
import { createWebApps, webappName, webappsPath } from '../e2e/harness/steady-load.ts';
import { here, startOptions } from './as-installed.ts';

const { values } = parseArgs({
  options: {
    keys: { type: 'string', default: '320' },
    bytes: { type: 'string', default: '524288' },
    json: { type: 'boolean' },
  },
});
const [keys, bytes] = [Number(values.keys), Number(values.bytes)];
if (![keys, bytes].every((value) => Number.isInteger(value) && value > 0)) {
  console.error('--keys and --bytes must be positive integers');
  process.exit(2);
}

await using stage = await Stage.open({
  program: fileURLToPath(new URL('./replicated-operator.ts', import.meta.url)),
  nodeOptions: await startOptions(here),
  signal: endOfExperiment(),
  logLimitMs: 600_000,
});
await stage.startAll();
await stage.awaitVoters(3);
await createWebApps(stage.api, 1);
const leader = await stage.awaitLeader();
const follower = stage.replica((leader.ordinal + 1) % 3);

const writing = await peakOf(stage.replicas, () => fill(Math.ceil(keys * 1.5)));
const restart = await peakOfStart(async () => {});
const snapshotIntoFullMap = await peakOfStart(() => fill(keys));
const snapshotOnEmptyDisk = await peakOfStart(() => stage.wipe(follower.ordinal));
const mapMib = Math.round((keys * bytes) / 2 ** 20);
console.log(JSON.stringify({ keys, mapMib, writing, restart, snapshotIntoFullMap, snapshotOnEmptyDisk }));

async function fill(writes: number): Promise<void> {
  const image = `fill-${keys}-${bytes}-${writes}`;
  await stage.api.patch(`${webappsPath}/${webappName(0)}`, { spec: { image } });
  await leader.logged((line) => line.msg === 'bench: filled' && line['image'] === image);
}

/** From the follower's start until it has applied all that the leader has committed. */
async function peakOfStart(whileDown: () => Promise<void>): Promise<number> {
  await follower.stop('SIGKILL');
  await whileDown();
  const { commit } = await reportOf(leader);
  return await peakOf([follower], async () => {
    await stage.restart(follower.ordinal);
    while ((await reportOf(follower)).applied < commit) stage.signal.throwIfAborted();
  });
}

async function reportOf(replica: Replica): Promise<{ commit: number; applied: number }> {
  const response = await fetch(`${await replica.probeUrl()}/raft`);
  return (await response.json()) as { commit: number; applied: number };
}

async function peakOf(replicas: readonly Replica[], work: () => Promise<void>): Promise<number> {
  let peakKib = 0;
  const sample = (): void => {
    for (const { pid } of replicas.filter(({ running }) => running)) {
      const [, kib = 0] = /RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
      peakKib = Math.max(peakKib, Number(kib));
    }
  };
  const timer = setInterval(sample, 10);
  await work().finally(() => clearInterval(timer));
  sample();
  return Math.round(peakKib / 1024);
}
