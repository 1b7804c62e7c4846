/**
 * How long writes pause when the leader is killed, terminated, paused or partitioned.
 *
 *     npm run bench -- failover [--rounds 20] [--variant crash,sigterm,sigstop,partition] [--json]
 *                               [--election-timeout 150] [--storage level|memory] [--saturate] [--dns-lag 30]
 *                               [--stalls 300]
 *
 * Three replicas with storage on disk (or none) and an API server, each a process; one of 50 WebApps changes every 5
 * ms. Failover is from the signal to the first write of the successor that the server carried out; for SIGTERM from the
 * last write of the old leader. `leader` is the part until the successor was elected. Where etcd is installed, its
 * leader is killed in turn with ours: `etcd` is from the signal to its next leader, with timeouts of 20/200 ms, or the
 * election timeout that was asked for and a tenth of it; its storage is always on disk. The API server collects its
 * garbage before each round, as real ones do not pause for it. `--saturate` keeps one core busy. With
 * `--dns-lag` each restarted replica has another address, which DNS serves so many seconds late, as a cluster's caches
 * do. `flagged` counts the overlaps whose writer logged that it was paused during the write; `late` are all writes so
 * logged, carried out or rejected. The median crash must be faster than etcd's, and the median SIGTERM faster than
 * that crash. A missed gate, or any overlap, exits with code 1; the gates are for the
 * default timeout and a host with nothing else to do. An interrupted run reports the rounds it has, and exits with code
 * 1 too. A slow round prints on stderr what each replica logged meanwhile, and what the API server rejected.
 *
 * Repeated short lapses of the lease would raise the timeouts, so a freeze or a partition lasts for over a second.
 * `--stalls` measures after such a raise: it first freezes all replicas twice for that many ms. `raisedToMs` is the
 * longest raised election timeout that a round began with. Without `--stalls`, a raise misses a gate; the failovers after
 * it are reported in `afterRaise`, and count for no other figure. `strayLapses` counts the lapses that no fault caused,
 * and stderr names the step in which each ended.
 *
 * All processes share this host, so a process that starts or exits can stall the leader, which would count as a lapse.
 * The load and the other replicas are therefore paused while a replica exits and loads its code again, and during each
 * round of etcd. Such a pause also lasts for over a second, and is over before the wait that precedes the next fault.
 *
 * Replicas get the Node options of the template. The successor after a SIGTERM is usually the replica that the crash
 * before it restarted, and without those options V8's four background threads starve its Raft thread while it warms up.
 */
import { randomInt } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { setTimeout as sleepMs } from 'node:timers/promises';
import { endOfExperiment } from '../e2e/harness/end-of-experiment.ts';
import { type FailoverSteps, stepNames, stepsOf, storyOf } from '../e2e/harness/failover-steps.ts';
import { LateWrites } from '../e2e/harness/late-writes.ts';
import { enterNetwork } from '../e2e/harness/network.ts';
import { type Quantiles, quantilesOf } from '../e2e/harness/quantiles.ts';
import type { LogLine, Replica } from '../e2e/harness/replica.ts';
import { Stage } from '../e2e/harness/stage.ts';
import { createWebApps, startLoad, type SteadyLoad } from '../e2e/harness/steady-load.ts';
import { takeOver } from '../e2e/harness/take-over.ts';
import { here, startOptions } from './as-installed.ts';
import { EtcdCluster, type EtcdTimeouts, etcdVersion } from './failover-etcd.ts';

type Variant = 'crash' | 'sigterm' | 'sigstop' | 'partition';
type Comparison = 'faster' | 'not faster' | 'not compared';

const objects = 50;
const everyMs = 5;
/** Between two rounds. Longer than the longest wait before a redial, so that no round begins with a link still down. */
const settledMs = [1_000, 2_000] as const;

/** A gap of this length is beyond the cap of the timeouts, and does not raise them. */
const longFaultMs = 1_000;

/** Replicas log an election once it is over, 50 ms later. */
const loggedMs = 100;

/** Slower rounds print their timeline on stderr. */
const slowMs: Readonly<Record<Variant, number>> = { crash: 200, sigterm: 120, sigstop: 350, partition: 350 };

interface Options {
  readonly rounds: number;
  readonly variants: readonly Variant[];
  readonly electionTimeoutMs: number;
  readonly etcdTimeouts: EtcdTimeouts;
  readonly storage: 'level' | 'memory';
  /** One core is busy with something else. */
  readonly saturate: boolean;
  /** Undefined: replicas keep their addresses. */
  readonly dnsLagMs: number | undefined;
  /** Length of the two stalls before the first round. Undefined: there are none. */
  readonly stallMs: number | undefined;
  readonly json: boolean;
}

const defaultTimeoutMs = 150;

const options = readOptions();
const { rounds, json, electionTimeoutMs, etcdTimeouts, storage, saturate, dnsLagMs, stallMs } = options;
const gated = electionTimeoutMs === defaultTimeoutMs && !saturate && stallMs === undefined;
const needsNetwork = options.variants.includes('partition') || dnsLagMs !== undefined;
const network = needsNetwork ? await enterNetwork(console.error) : undefined;
if (dnsLagMs !== undefined && network === undefined) process.exit(1); // it has printed why
const variants = options.variants.filter((variant) => variant !== 'partition' || network !== undefined);
const over = endOfExperiment();
const results = new Map<Variant, { failoverMs: number[]; steps: FailoverSteps[] }>(
  variants.map((variant) => [variant, { failoverMs: [], steps: [] }]),
);
const afterRaiseMs = new Map<Variant, number[]>();
const version = variants.includes('crash') ? etcdVersion() : undefined;
const etcdMs: number[] = [];
const late = new LateWrites();
let raisedToMs: number | undefined;
let strayLapses = 0;
/** What the benchmark is doing, for the report of a stray lapse. */
let doing = 'the start';
let load: SteadyLoad | undefined;
const stage = await Stage.open({
  program: fileURLToPath(new URL('./timed-operator.ts', import.meta.url)),
  nodeOptions: await startOptions(here),
  env: { ELECTION_TIMEOUT_MS: String(electionTimeoutMs) },
  disk: storage === 'level',
  network,
  dnsLagMs,
  signal: over,
  onLine: (line) => {
    late.hear(line);
    noteLapse(line);
  },
});
const busy = saturate ? new Worker('for (;;);', { eval: true }) : undefined;
let complete = 0;
try {
  await measure();
} catch (error) {
  if (!over.aborted) {
    for (const { ordinal, tail } of stage.replicas) console.error(`replica ${ordinal}:\n${tail}\n`);
    throw error;
  }
} finally {
  await busy?.terminate();
  await stage[Symbol.asyncDispose]();
}
report();

async function measure(): Promise<void> {
  const etcd = version === undefined ? undefined : await EtcdCluster.start(etcdTimeouts, over);
  try {
    etcd?.pause();
    await stage.startAll();
    await stage.awaitVoters(3);
    await createWebApps(stage.api, objects);
    if (stallMs !== undefined) await stallTwice(stallMs);
    for (; complete < rounds; complete++) {
      for (const variant of variants) await once(variant);
      if (etcd === undefined) continue;
      await whilePaused(stage.replicas, async () => {
        await etcd.resume();
        etcdMs.push(await etcd.crash());
        etcd.pause();
      });
    }
  } finally {
    await pauseLoad();
    await etcd?.[Symbol.asyncDispose]();
  }
}

async function stallTwice(ms: number): Promise<void> {
  for (let stall = 0; stall < 2; stall++) {
    for (const replica of stage.replicas) replica.signal('SIGSTOP');
    await sleepMs(ms);
    for (const replica of stage.replicas) replica.signal('SIGCONT');
    await sleepMs(settledMs[0]);
  }
}

async function pauseLoad(): Promise<void> {
  await load?.stop();
  load = undefined;
}

/** Pauses the load and these replicas, for so long that the lapse of the lease raises nothing. */
async function whilePaused(paused: readonly Replica[], work: () => Promise<void>): Promise<void> {
  await pauseLoad();
  for (const replica of paused) replica.signal('SIGSTOP');
  try {
    await Promise.all([work(), sleepMs(longFaultMs)]);
  } finally {
    for (const replica of paused) replica.signal('SIGCONT');
  }
}

/** The election timeout in force. Waits until the replica has loaded its code and started its Raft node. */
async function timeoutOf(replica: Replica): Promise<number> {
  for (; ; await sleepMs(50)) {
    const response = await fetch(`${await replica.probeUrl()}/raft`, { signal: over });
    const text = await response.text();
    if (response.ok) return (JSON.parse(text) as { electionTimeoutMs: number }).electionTimeoutMs;
  }
}

function noteLapse({ msg, ordinal, gapMs }: LogLine): void {
  if (!msg.startsWith('raft: the lease lapsed') || Number(gapMs) >= longFaultMs) return;
  if (stallMs !== undefined && doing === 'the start') return;
  strayLapses += 1;
  console.error(`stray lapse of ${Number(gapMs)} ms on replica ${ordinal} during ${doing}`);
}

/** Asks the leader, because a raise for late ticks logs nothing. */
async function noteRaise(): Promise<void> {
  const inForceMs = await timeoutOf(await stage.awaitLeader());
  if (inForceMs > (raisedToMs ?? electionTimeoutMs)) raisedToMs = inForceMs;
}

async function once(variant: Variant): Promise<void> {
  doing = `the wait before ${variant}`;
  await noteRaise();
  load ??= startLoad(stage.api, { objects, everyMs });
  await stage.server.collectGarbage();
  await sleepMs(randomInt(...settledMs));
  over.throwIfAborted();
  doing = variant;
  const act = { crash: kill, sigterm: end, sigstop: freeze, partition: isolate }[variant];
  const isAfterRaise = stallMs === undefined && raisedToMs !== undefined;
  const seen = await takeOver(stage, act);
  const ms = variant === 'sigterm' ? seen.gapMs : seen.failoverMs;
  await sleepMs(loggedMs);
  const steps = stepsOf(stage, seen);
  if (isAfterRaise) afterRaiseMs.set(variant, [...(afterRaiseMs.get(variant) ?? []), ms]);
  const result = isAfterRaise ? undefined : results.get(variant);
  result?.failoverMs.push(ms);
  if (steps !== undefined) result?.steps.push(steps);
  if (!json)
    console.log(`${variant.padEnd(8)} ${seen.from} → ${seen.to} ${ms.toFixed(1).padStart(7)} ms  ${textOf(steps)}`);
  if (ms > slowMs[variant] + (raisedToMs ?? electionTimeoutMs) - defaultTimeoutMs) console.error(storyOf(stage, seen));
  await recover(variant, stage.replica(seen.from));
  for (const line of late.describeNew(stage.server.oracle.overlaps)) console.error(`overlap after ${variant}: ${line}`);
}

async function recover(variant: Variant, replica: Replica): Promise<void> {
  doing = `the recovery after ${variant}`;
  if (variant === 'sigstop') {
    await sleepMs(longFaultMs);
    replica.signal('SIGCONT');
  } else if (variant === 'partition') {
    await sleepMs(longFaultMs);
    stage.network.heal(replica.ordinal, 'peers');
  } else {
    if (variant === 'sigterm') await replica.logged(({ msg }) => msg === 'raft: node stops'); // it needs its peers until then
    const others = stage.replicas.filter((other) => other !== replica);
    await whilePaused(others, async () => {
      await stage.startAgain(replica.ordinal);
      await timeoutOf(replica);
    });
  }
  await replica.ready(over);
  await stage.awaitVoters(3);
}

function report(): void {
  const { overlaps, count, clusterIds } = stage.server.oracle;
  const summary = Object.fromEntries(
    [...results].map(([variant, { failoverMs, steps }]) => [
      variant,
      { ...quantilesOf(failoverMs), leader: leaderQuantiles(steps), steps: medians(steps) },
    ]),
  );
  const afterRaise = Object.fromEntries(
    [...afterRaiseMs].map(([variant, ms]) => [variant, { rounds: ms.length, ...quantilesOf(ms) }]),
  );
  const crashMs = results.get('crash')?.failoverMs;
  const gates = {
    'crash against etcd': comparison(crashMs, etcdMs),
    'sigterm against crash': comparison(results.get('sigterm')?.failoverMs, crashMs),
  };
  const missed = Object.entries(gates)
    .filter(([, result]) => result === 'not faster')
    .map(([gate, result]) => `${gate}: ${result}`);
  if (gated && raisedToMs !== undefined) missed.push(`the election timeout was raised to ${raisedToMs} ms`);
  if (complete < rounds) missed.push(`interrupted after ${complete} of ${rounds} rounds`);
  const setting = {
    storage,
    electionTimeoutMs,
    raisedToMs: raisedToMs ?? null,
    saturated: saturate,
    dnsLagMs: dnsLagMs ?? 0,
  };
  const ok = missed.length === 0 && overlaps.length === 0 && clusterIds.length === 1;
  const flagged = late.flagged(overlaps);
  const etcd = version === undefined ? null : { version, ...etcdTimeouts, ...quantilesOf(etcdMs) };
  console.log(
    JSON.stringify({
      ok,
      rounds: complete,
      ...setting,
      ...summary,
      afterRaise,
      etcd,
      writes: count,
      overlaps: overlaps.length,
      flagged,
      late: late.count,
      strayLapses,
      gates,
      missed,
    }),
  );
  if (!ok) process.exitCode = 1;
}

/** Times in milliseconds would measure the machine, so each gate compares two medians of this run. */
function comparison(ownMs: readonly number[] = [], otherMs: readonly number[] = []): Comparison {
  if (!gated || ownMs.length === 0 || otherMs.length === 0) return 'not compared';
  return quantilesOf(ownMs).p50 < quantilesOf(otherMs).p50 ? 'faster' : 'not faster';
}

function medians(steps: readonly FailoverSteps[]): Record<string, number> {
  return Object.fromEntries(stepNames.map((name) => [name, quantilesOf(steps.map((step) => step[name])).p50]));
}

/** From the signal until the successor was elected. */
function leaderQuantiles(steps: readonly FailoverSteps[]): Quantiles {
  return quantilesOf(steps.map(({ standsMs, electedMs }) => standsMs + electedMs));
}

function textOf(steps: FailoverSteps | undefined): string {
  return stepNames.map((name) => `${name.slice(0, -2)} ${(steps?.[name] ?? Number.NaN).toFixed(0)}`).join(', ');
}

function kill(leader: Replica): number {
  return leader.signal('SIGKILL');
}

function end(leader: Replica): number {
  return leader.signal('SIGTERM');
}

function freeze(leader: Replica): number {
  return leader.signal('SIGSTOP');
}

/** Keeps its connection to the API server: only its lease stops it. */
function isolate({ ordinal }: Replica): number {
  return stage.network.cut(ordinal, 'peers');
}

function readOptions(): Options {
  try {
    const { values } = parseArgs({
      options: {
        rounds: { type: 'string', default: '20' },
        variant: { type: 'string', default: 'crash,sigterm,sigstop,partition' },
        'election-timeout': { type: 'string' },
        storage: { type: 'string', default: 'level' },
        saturate: { type: 'boolean', default: false },
        'dns-lag': { type: 'string' },
        stalls: { type: 'string' },
        json: { type: 'boolean', default: false },
      },
    });
    const { variant, storage, saturate, json, 'election-timeout': timeout, 'dns-lag': lag } = values;
    const rounds = Number(values.rounds);
    if (!Number.isInteger(rounds) || rounds < 1)
      throw new Error(`--rounds ${values.rounds} is not a whole number of at least 1`);
    const variants = variant.split(',').map((name) => {
      if (name in slowMs) return name as Variant;
      throw new Error(`--variant "${name}" is not one of ${Object.keys(slowMs).join(', ')}`);
    });
    const electionTimeoutMs = Number(timeout ?? defaultTimeoutMs);
    if (electionTimeoutMs % 10 !== 0 || electionTimeoutMs < 100 || electionTimeoutMs > 1_000)
      throw new Error(`--election-timeout ${timeout} is not one of 100, 110 … 1000 ms`);
    if (storage !== 'level' && storage !== 'memory') throw new Error(`--storage ${storage} is not level or memory`);
    const dnsLagMs = lag === undefined ? undefined : Number(lag) * 1_000;
    if (dnsLagMs !== undefined && !(dnsLagMs > 0 && dnsLagMs <= 600_000))
      throw new Error(`--dns-lag ${lag} is not a number of seconds from 1 to 600`);
    const stallMs = values.stalls === undefined ? undefined : Number(values.stalls);
    if (stallMs !== undefined && !(stallMs >= 1 && stallMs <= longFaultMs))
      throw new Error(`--stalls ${values.stalls} is not a number of ms from 1 to ${longFaultMs}`);
    const electionMs = timeout === undefined ? 200 : electionTimeoutMs;
    const etcdTimeouts = { heartbeatMs: electionMs / 10, electionMs };
    return { rounds, variants, electionTimeoutMs, etcdTimeouts, storage, saturate, dnsLagMs, stallMs, json };
  } catch (error) {
    console.error(`failover: ${(error as Error).message}`);
    process.exit(2);
  }
}
