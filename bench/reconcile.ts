/**
 * How fast an operator reconciles a full cluster, and how soon it reacts to an edit.
 *
 *     npm run bench -- reconcile [--objects 1000,10000] [--concurrency 32] [--rounds 1] [--against ../other-clone]
 *                                [--control-plane] [--restart] [--json]
 *
 * Server, operator and load are processes of their own and speak HTTPS. `ratio` compares with a bare client that sends
 * the same mutations, 32 in flight; so the operator reconciles 32 objects concurrently, each of which has one request
 * in flight (the default of `.queue()` is 10). The operator runs with the options of Node that the start command of
 * `apps/webapp-operator` gives. A lower ratio or a higher `cpuUsPerReconcile` means that the runtime got slower; a
 * higher `peakRssMb`, that the cache got heavier. Figures are medians of the rounds.
 *
 * `--against` also measures another clone, as `before`; it must be built (`node packages/tools/k8sop/build.ts`). A machine's speed changes by the
 * second, so both clones run concurrently on one CPU, each with its own server, and `toBefore` holds the medians of each pair's ratios. They
 * slow each other down: take absolute figures from a run without `--against`. Only Linux pins them to a CPU, with `taskset`.
 *
 * `floor` is a bare program that lists, watches and writes the same objects. `noOpCpuUs` is the CPU time of one reconcile that changes
 * nothing, in a warm process. `serverCpuSeconds` includes etcd, and needs Linux. `cpuToServer` divides the operator's CPU time by it.
 *
 * `--control-plane` uses the `etcd` and `kube-apiserver` on the PATH instead of the embedded server, with 2,000 objects
 * by default and without the bare client. `--restart` also restarts the operator, and measures until it has
 * reconciled each object once. One object is edited before each restart; `editedCpuSeconds` is the operator's CPU time
 * until it has reconciled that object.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { customResource } from '@k8sop/operator';
import { Type } from 'typebox';
import { buildPackage, here, median, startOptions } from './as-installed.ts';
import { nextMessage } from './child-messages.ts';
import { type Access, Load, webappPath } from './reconcile-load.ts';

const restarts = 9;
/** No-op reconciles in one process. The first half warms it up. */
const noOps = 60_000;
/** V8 optimises each process a little differently. */
const warmProcesses = 3;
/** Stands for the floor among the folders of the clones. */
const floor = '';
/** The unit of CPU times in /proc. */
const ticksPerSecond = 100;
const editsPerSecond = 100;
const editSeconds = 5;

/** Numbers by name, in groups. */
interface Figures {
  readonly [name: string]: number | Figures;
}

interface Server extends Access {
  /** The API server, and its etcd. */
  readonly pids: readonly number[];
}

/** A server with its WebApps. */
interface Stage extends AsyncDisposable {
  /** The folder of the clone that uses this server, or `floor`. */
  readonly subject: string;
  readonly objects: number;
  readonly load: Load;
  readonly server: Server;
  readonly kubeconfigFile: string;
}

/** An operator that has reconciled every object, and what that took. */
interface Started extends AsyncDisposable {
  readonly stage: Stage;
  readonly process: ChildProcess;
  readonly figures: Figures;
}

/** One measurement of the subjects that ran concurrently, in their order. */
interface Sample {
  readonly phase: 'first' | 'restart' | 'warm';
  readonly figures: readonly Figures[];
}

/** What the operator reports when it has reconciled every object. */
interface Done {
  readonly type: string;
  readonly cpuUs: number;
  readonly editedCpuUs?: number;
  readonly peakRssMb: number;
  readonly requests: Figures;
}

const crd = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'WebApp',
  spec: Type.Object({ image: Type.String(), replicas: Type.Integer({ minimum: 0 }) }),
}).crd();

const { values: options } = parseArgs({
  options: {
    objects: { type: 'string' },
    concurrency: { type: 'string', default: '32' },
    rounds: { type: 'string', default: '1' },
    against: { type: 'string' },
    'control-plane': { type: 'boolean', default: false },
    restart: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
  },
});

buildPackage();
const clones = [here, ...(options.against === undefined ? [] : [resolve(options.against)])];
const isReal = options['control-plane'];
const pinning = clones.length > 1 && process.platform === 'linux' ? ['taskset', '--cpu-list', await allowedCpu()] : [];
const runs: object[] = [];
for (const objects of (options.objects ?? (isReal ? '2000' : '1000,10000')).split(',').map(Number)) {
  const ceilings: number[] = [];
  const ofFloor: Sample[] = [];
  const ofClones: Sample[] = [];
  for (let round = 0; round < Number(options.rounds); round++) {
    if (!isReal) ceilings.push(await measureCeiling(objects));
    ofFloor.push(...(await measureRound(objects, [floor])));
    ofClones.push(...(await measureRound(objects, clones)));
  }
  const ceilingSeconds = round(median(ceilings));
  const withRatio = (figures: Figures): Figures =>
    isReal ? figures : { ...figures, ratio: round(ceilingSeconds / Number(figures['seconds'])) };
  const run = {
    objects,
    ...withRatio(summary(ofClones, ([now = {}]) => now)),
    ...(!isReal && { ceilingSeconds }),
    floor: withRatio(summary(ofFloor, ([only = {}]) => only)),
    ...(clones.length > 1 && {
      before: withRatio(summary(ofClones, ([, before = {}]) => before)),
      toBefore: summary(ofClones, ratiosOf),
    }),
  };
  runs.push(run);
  if (!options.json) console.dir(run, { depth: null });
}
console.log(
  JSON.stringify({ bench: 'reconcile', controlPlane: isReal, concurrency: Number(options.concurrency), runs }),
);

/** Combines the numbers that have the same name; a missing one is 0. */
function combine(all: readonly Figures[], into: (values: number[]) => number): Figures {
  const names = new Set(all.flatMap((figures) => Object.keys(figures)));
  const entries = [...names].map((name) => {
    const values = all.map((figures) => figures[name] ?? 0);
    const isGroup = values.some((value) => typeof value === 'object');
    return [name, isGroup ? combine(values as Figures[], into) : into(values as number[])];
  });
  return Object.fromEntries(entries) as Figures;
}

/** The medians of what `select` takes from each sample. */
function summary(samples: readonly Sample[], select: (figures: readonly Figures[]) => Figures): Figures {
  const mediansOf = (wanted: Sample['phase']): Figures => {
    const selected = samples.filter(({ phase }) => phase === wanted).map(({ figures }) => select(figures));
    return combine(selected, median);
  };
  return { ...mediansOf('first'), ...mediansOf('warm'), ...(options.restart && { restart: mediansOf('restart') }) };
}

function ratiosOf(pair: readonly Figures[]): Figures {
  return combine(pair, ([dividend = 0, divisor = 0]) => round(dividend / divisor));
}

async function allowedCpu(): Promise<string> {
  const status = await readFile('/proc/self/status', 'utf8');
  return /^Cpus_allowed_list:\s*(\d+)/m.exec(status)?.[1] ?? '0';
}

/** Starts a file of this folder. `node` is the command up to that file. */
function launch(
  file: string,
  options: { readonly args: string[]; readonly env?: object; readonly node: string[] },
): ChildProcess {
  const { PATH = '', HOME = '' } = process.env;
  const [program = '', ...flags] = options.node;
  return spawn(program, [...flags, fileURLToPath(new URL(file, import.meta.url)), ...options.args], {
    env: { PATH, HOME, NODE_ENV: 'production', K8SOP_LOG_LEVEL: 'warn', ...options.env },
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
}

/** A fresh server with `objects` WebApps. */
async function openStage(objects: number, subject: string): Promise<Stage> {
  await using opening = new AsyncDisposableStack();
  const child = launch('./reconcile-server.ts', {
    args: isReal ? ['control-plane'] : [],
    node: [process.execPath, '--conditions=@k8sop/source'],
  });
  const server = await nextMessage<Server>(child, () => true);
  opening.defer(async () => {
    child.disconnect();
    await once(child, 'exit');
  });
  const load = new Load(server);
  opening.defer(() => load.close());
  const directory = await mkdtemp(join(tmpdir(), 'k8sop-bench-'));
  opening.defer(() => rm(directory, { recursive: true }));
  const kubeconfigFile = join(directory, 'kubeconfig');
  await writeFile(kubeconfigFile, server.kubeconfig);
  await load.install(crd.toJSON());
  await load.createWebApps(objects);
  return Object.assign(opening.move(), { subject, objects, load, server, kubeconfigFile });
}

async function measureCeiling(objects: number): Promise<number> {
  await using stage = await openStage(objects, floor);
  return await stage.load.ceiling(objects);
}

/** The subjects take each step concurrently, except for the latencies. */
async function measureRound(objects: number, subjects: readonly string[]): Promise<Sample[]> {
  await using open = new AsyncDisposableStack();
  const stages: Stage[] = [];
  for (const subject of subjects) stages.push(open.use(await openStage(objects, subject)));
  const samples: Sample[] = [{ phase: 'first', figures: await measureConvergence(stages) }];
  for (let turn = 0; options.restart && turn < restarts; turn++) {
    samples.push({ phase: 'restart', figures: await Promise.all(stages.map((stage) => measureRestart(stage, turn))) });
  }
  if (subjects.includes(floor)) return samples;
  for (let turn = 0; turn < warmProcesses; turn++) {
    samples.push({ phase: 'warm', figures: await measureNoOps(objects, stages) });
  }
  return samples;
}

async function measureConvergence(stages: readonly Stage[]): Promise<Figures[]> {
  await using running = new AsyncDisposableStack();
  const operators = await Promise.all(stages.map(async (stage) => running.use(await start(stage))));
  const all: Figures[] = [];
  for (const operator of operators) all.push({ ...operator.figures, ...(await measureLatency(operator)) });
  return all;
}

async function measureLatency({ stage, process: operator }: Started): Promise<Figures> {
  if (stage.subject === floor) return {};
  const latencies = await editLatencies(stage.objects, stage.load, operator);
  return { startP50Ms: percentile(latencies, 0.5), startP99Ms: percentile(latencies, 0.99) };
}

async function measureRestart(stage: Stage, turn: number): Promise<Figures> {
  const { objects, load } = stage;
  const names = Array.from({ length: objects }, (_, i) => `app-${i}`).sort();
  const edited = names[Math.floor(((turn + 0.5) * objects) / restarts)] ?? ''; // spread evenly over the order of a list
  const body = { spec: { replicas: 4 } };
  await load.call({ method: 'PATCH', path: `${webappPath}/${edited}`, type: 'application/merge-patch+json', body });
  await using operator = await start(stage, edited);
  return operator.figures;
}

async function measureNoOps(objects: number, stages: readonly Stage[]): Promise<Figures[]> {
  await using running = new AsyncDisposableStack();
  const operators = await Promise.all(stages.map(async (stage) => running.use(await start(stage))));
  const resyncs = Math.ceil(noOps / 2 / objects);
  const resyncAll = (): Promise<number[]> => Promise.all(operators.map((operator) => resync(operator, resyncs)));
  await resyncAll();
  return (await resyncAll()).map((cpuUs) => ({ noOpCpuUs: round(cpuUs / resyncs / objects) }));
}

/** Reconciles every object that often, and returns the CPU time in microseconds. */
async function resync({ process: operator }: Started, times: number): Promise<number> {
  let totalUs = 0;
  for (let turn = 0; turn < times; turn++) {
    operator.send('resync');
    const { cpuUs } = await nextMessage<Done>(operator, ({ type }) => type === 'done');
    totalUs += cpuUs;
  }
  return totalUs;
}

/** Starts the operator of a clone, or the floor, and waits until it has reconciled every object. */
async function start(stage: Stage, edited = ''): Promise<Started> {
  const { subject, objects, server, kubeconfigFile } = stage;
  const env = {
    KUBECONFIG: kubeconfigFile,
    ACCESS: JSON.stringify(server),
    CONCURRENCY: options.concurrency,
    OBJECTS: String(objects),
  };
  const file = subject === floor ? './reconcile-floor.mjs' : './reconcile-operator.mjs';
  const node = [...pinning, process.execPath, ...(await startOptions(subject === floor ? here : subject))];
  const serverCpuBefore = await cpuSeconds(server.pids);
  const startedMs = performance.now();
  const operator = launch(file, { args: [subject, edited], env, node });
  const exited = once(operator, 'exit');
  const { cpuUs, editedCpuUs, peakRssMb, requests } = await nextMessage<Done>(operator, ({ type }) => type === 'done');
  const seconds = (performance.now() - startedMs) / 1000;
  const serverCpuSeconds = (await cpuSeconds(server.pids)) - serverCpuBefore;
  return {
    stage,
    process: operator,
    figures: {
      seconds: round(seconds),
      reconcilesPerS: Math.round(objects / seconds),
      cpuUsPerReconcile: Math.round(cpuUs / objects),
      ...(editedCpuUs === undefined ? {} : { editedCpuSeconds: round(editedCpuUs / 1e6) }),
      serverCpuSeconds: round(serverCpuSeconds),
      cpuToServer: round(cpuUs / 1e6 / serverCpuSeconds),
      peakRssMb: Math.round(peakRssMb),
      requests,
    },
    async [Symbol.asyncDispose]() {
      if (operator.connected) operator.send('stop');
      await exited;
    },
  };
}

/** User and system time of the processes together; NaN without /proc. */
async function cpuSeconds(pids: readonly number[]): Promise<number> {
  let ticks = 0;
  for (const pid of pids) {
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '');
    const [user, system] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(12);
    ticks += Number(user) + Number(system);
  }
  return ticks / ticksPerSecond;
}

/** Milliseconds from sending an edit to the start of the reconcile that it triggers. */
async function editLatencies(objects: number, load: Load, operator: ChildProcess): Promise<number[]> {
  const sentMs = new Map<string, number>();
  const latencies: number[] = [];
  operator.on('message', (message: { type: string; name: string; atMs: number }) => {
    const at = sentMs.get(message.name);
    if (message.type !== 'start' || at === undefined) return;
    sentMs.delete(message.name);
    latencies.push(message.atMs - at);
  });
  // Waits for the reply: a busy operator may read an edit's event before a message that was sent earlier.
  const reporting = nextMessage<{ type: string }>(operator, ({ type }) => type === 'reporting');
  operator.send('report starts');
  await reporting;
  const edits = Math.min(objects, editsPerSecond * editSeconds);
  const beganMs = performance.now();
  const pending: Promise<unknown>[] = [];
  for (let i = 0; i < edits; i++) {
    await delay(Math.max(0, beganMs + (i * 1000) / editsPerSecond - performance.now()));
    const name = `app-${i}`;
    sentMs.set(name, performance.timeOrigin + performance.now());
    const body = { spec: { replicas: 3 } };
    pending.push(
      load.call({ method: 'PATCH', path: `${webappPath}/${name}`, type: 'application/merge-patch+json', body }),
    );
  }
  await Promise.all(pending);
  for (let i = 0; sentMs.size > 0 && i < 3_000; i++) await delay(20);
  if (sentMs.size > 0) {
    throw new Error(`${sentMs.size} of ${edits} edits never started a run: ${[...sentMs.keys()].join(', ')}`);
  }
  return latencies;
}

function percentile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return round(sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN);
}

function round(value: number): number {
  return Math.round(value * 1000) / 1000;
}
