/**
 * Durable commits per second of three processes on raft-core, raft-grpc and raft-level, beside three etcd processes.
 *
 *     npm run bench -- commits [--clients 1,64,512] [--rounds 5] [--seconds 5] [--warm 20] [--against DIR] [--profile DIR] [--json]
 *
 * One client program sends the same gRPC requests to each system's leader. The systems alternate within each round, and the figures are
 * medians of the rounds. `--against` adds another clone, with its packages installed. `--profile` writes the CPU profiles of this clone's
 * members. The benchmark needs Linux, and a `TMPDIR` on a disk. A failed request exits with code 1.
 */
import { readFileSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { endOfExperiment } from '../e2e/harness/end-of-experiment.ts';
import { usePrograms } from '../e2e/harness/kubernetes-programs.ts';
import { type MeasuredCluster, startMembers } from './commits-cluster.ts';
import { sendPuts } from './commits-load.ts';
import { EtcdCluster, etcdVersion } from './failover-etcd.ts';

type Figures = Record<'commitsPerSecond' | 'cpuMsPerCommit' | 'p50Ms' | 'p99Ms' | 'failures', number>;
type Sample = Figures & { readonly system: string; readonly clients: number };

/** The defaults of etcd. */
const timeouts = { heartbeatMs: 100, electionMs: 1_000 };
const tmpfsType = 0x01021994;
/** The unit of CPU time in `/proc`. */
const clockTickMs = 10;

const options = readOptions();
if (statfsSync(tmpdir()).type === tmpfsType) {
  throw new Error(`${tmpdir()} is in memory, where fsync is free; set TMPDIR to a folder on a disk`);
}
usePrograms(['etcd']);
const signal = endOfExperiment();
report(await measureAll());

async function measureAll(): Promise<readonly Sample[]> {
  const { against, profile } = options;
  await using opened = new AsyncDisposableStack();
  const clusters = new Map<string, MeasuredCluster>();
  clusters.set('etcd', opened.use(await EtcdCluster.start(timeouts, signal)));
  const checkout = resolve(import.meta.dirname, '..');
  clusters.set('k8sop', opened.use(await startMembers({ checkout, timeouts, profile })));
  if (against !== undefined)
    clusters.set('against', opened.use(await startMembers({ checkout: resolve(against), timeouts })));

  // Until V8 has compiled the hot code, Node needs much more CPU time.
  for (const cluster of clusters.values()) {
    for (const clients of [64, 2]) await measure(cluster, clients, options.warm / 2);
  }
  const samples: Sample[] = [];
  for (let round = 1; round <= options.rounds; round++) {
    const order = round % 2 === 1 ? [...clusters] : [...clusters].reverse();
    for (const clients of options.clients) {
      for (const [system, cluster] of order) {
        const figures = await measure(cluster, clients, options.seconds);
        console.error(
          `round ${round}, ${clients} clients, ${system}: ${Math.round(figures.commitsPerSecond)} commits/s`,
        );
        samples.push({ system, clients, ...figures });
      }
    }
  }
  return samples;
}

async function measure(cluster: MeasuredCluster, clients: number, seconds: number): Promise<Figures> {
  const url = await cluster.leaderUrl();
  const cpuBeforeMs = cpuMsOf(cluster);
  const { latenciesMs, failures, tookMs } = await sendPuts({ url, clients, seconds, signal });
  signal.throwIfAborted();
  return {
    commitsPerSecond: (1_000 * latenciesMs.length) / tookMs,
    cpuMsPerCommit: (cpuMsOf(cluster) - cpuBeforeMs) / latenciesMs.length,
    p50Ms: quantile(latenciesMs, 0.5),
    p99Ms: quantile(latenciesMs, 0.99),
    failures,
  };
}

/** User and system time of all three members. */
function cpuMsOf({ processes }: MeasuredCluster): number {
  let ticks = 0;
  for (const { pid } of processes) {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
    ticks += Number(fields[11]) + Number(fields[12]);
  }
  return ticks * clockTickMs;
}

function report(samples: readonly Sample[]): void {
  const groups = Map.groupBy(samples, ({ clients, system }) => `${clients} ${system}`);
  const medians = [...groups.values()].map(medianOf);
  const rows = medians.map((row) => {
    const etcd = medians.find(({ system, clients }) => system === 'etcd' && clients === row.clients) as Sample;
    return { ...row, timesEtcd: Number((row.commitsPerSecond / etcd.commitsPerSecond).toFixed(2)) };
  });
  if (!options.json) console.table(rows);
  console.log(JSON.stringify({ bench: 'commits', etcd: etcdVersion(), rounds: options.rounds, rows }));
  if (rows.some(({ failures }) => failures > 0)) process.exitCode = 1;
}

function medianOf(rounds: readonly Sample[]): Sample {
  const median = (figure: keyof Figures): number => {
    const values = rounds.map((round) => round[figure]);
    return Number(quantile(values, 0.5).toPrecision(3));
  };
  return {
    ...(rounds[0] as Sample),
    commitsPerSecond: median('commitsPerSecond'),
    cpuMsPerCommit: median('cpuMsPerCommit'),
    p50Ms: median('p50Ms'),
    p99Ms: median('p99Ms'),
    failures: rounds.reduce((sum, { failures }) => sum + failures, 0),
  };
}

function quantile(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * share)] ?? Number.NaN;
}

function readOptions() {
  const { values } = parseArgs({
    options: {
      clients: { type: 'string', default: '1,64,512' },
      rounds: { type: 'string', default: '5' },
      seconds: { type: 'string', default: '5' },
      warm: { type: 'string', default: '20' },
      against: { type: 'string' },
      profile: { type: 'string' },
      json: { type: 'boolean', default: false },
    },
  });
  return {
    ...values,
    clients: values.clients.split(',').map((value) => wholeNumber('clients', value)),
    rounds: wholeNumber('rounds', values.rounds),
    seconds: wholeNumber('seconds', values.seconds),
    warm: wholeNumber('warm', values.warm),
  };
}

function wholeNumber(flag: string, value: string): number {
  if (!/^[1-9]\d{0,4}$/.test(value)) throw new Error(`--${flag} ${value} is not a whole number from 1 to 99999`);
  return Number(value);
}
