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
 * higher `peakRssMb`, that the cache got heavier. Figures are medians of the rounds. `--against` measures another clone
 * in the same rounds, as `before`; it must be built (`node packages/k8sop/build.ts`), and `toBefore` holds the ratios.
 *
 * `floor` is a bare program that lists, watches and writes the same objects. `noOpCpuUs` is the CPU time of one reconcile that changes
 * nothing, in a warm process. `serverCpuSeconds` includes etcd, and needs Linux. `cpuToServer` divides the operator's CPU time by it, which
 * cancels most changes in the machine's speed. For the same reason, the clones take turns at each restart and each resync.
 *
 * `--control-plane` uses the `etcd` and `kube-apiserver` on the PATH instead of the embedded server, with 2,000 objects
 * by default and without the bare client. `--restart` also restarts the operator, and measures until it has
 * reconciled each object once. One object is edited before each restart; `editedCpuSeconds` is the operator's CPU time
 * until it has reconciled that object.
 */
import { type ChildProcess, fork } from 'node:child_process';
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
const noOps = 80_000;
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
interface Stage {
  readonly objects: number;
  readonly load: Load;
  readonly server: Server;
  readonly kubeconfigFile: string;
}

/** An operator that has reconciled every object, and what that took. */
interface Started extends AsyncDisposable {
  readonly process: ChildProcess;
  readonly figures: Figures;
}

/** Receives one measurement of a clone or of the floor. */
type Recorder = (subject: string, phase: 'first' | 'restart' | 'warm', figures: Figures) => void;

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
const runs: object[] = [];
for (const objects of (options.objects ?? (isReal ? '2000' : '1000,10000')).split(',').map(Number)) {
  const ceilings: number[] = [];
  const samples: { readonly subject: string; readonly phase: string; readonly figures: Figures }[] = [];
  for (let round = 0; round < Number(options.rounds); round++) {
    if (!isReal) ceilings.push(await withServer(objects, ({ load }) => load.ceiling(objects)));
    await measureRound(objects, inTurn(round), (subject, phase, figures) => samples.push({ subject, phase, figures }));
  }
  const ceilingSeconds = round(median(ceilings));
  const [ofFloor, now = {}, before] = [floor, ...clones].map((subject): Figures => {
    const of = (phase: string): Figures =>
      mediansOf(samples.filter((one) => one.subject === subject && one.phase === phase).map(({ figures }) => figures));
    const ratio = round(ceilingSeconds / Number(of('first')['seconds']));
    return {
      ...of('first'),
      ...of('warm'),
      ...(options.restart && { restart: of('restart') }),
      ...(!isReal && { ratio }),
    };
  });
  const compared = before === undefined ? {} : { before, toBefore: ratiosOf(now, before) };
  const run = { objects, ...now, ...(isReal ? {} : { ceilingSeconds }), floor: ofFloor, ...compared };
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

function mediansOf(figures: readonly Figures[]): Figures {
  return combine(figures, median);
}

function ratiosOf(now: Figures, before: Figures): Figures {
  return combine([now, before], ([dividend = 0, divisor = 0]) => round(dividend / divisor));
}

/** Starts a file of this folder. */
function launch(
  file: string,
  options: { readonly args?: string[]; readonly env?: object; readonly node: string[] },
): ChildProcess {
  const { PATH = '', HOME = '' } = process.env;
  return fork(fileURLToPath(new URL(file, import.meta.url)), options.args ?? [], {
    execArgv: options.node,
    env: { PATH, HOME, NODE_ENV: 'production', K8SOP_LOG_LEVEL: 'warn', ...options.env },
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
}

/** A fresh server with `objects` WebApps. */
async function withServer<T>(objects: number, body: (stage: Stage) => Promise<T>): Promise<T> {
  const server = launch('./reconcile-server.ts', {
    args: isReal ? ['control-plane'] : [],
    node: ['--conditions=@k8sop/source'],
  });
  const access = await nextMessage<Server>(server, () => true);
  const load = new Load(access);
  const directory = await mkdtemp(join(tmpdir(), 'k8sop-bench-'));
  const kubeconfigFile = join(directory, 'kubeconfig');
  try {
    await writeFile(kubeconfigFile, access.kubeconfig);
    await load.install(crd.toJSON());
    await load.createWebApps(objects);
    return await body({ objects, load, server: access, kubeconfigFile });
  } finally {
    await rm(directory, { recursive: true });
    await load.close();
    server.disconnect();
    await once(server, 'exit');
  }
}

/** The clones, so that none is always first. */
function inTurn(turn: number): readonly string[] {
  return turn % 2 === 0 ? clones : clones.toReversed();
}

/** Each first convergence needs a fresh server. The last of them serves the other measurements. */
async function measureRound(objects: number, order: readonly string[], record: Recorder): Promise<void> {
  for (const subject of [floor, ...order]) {
    await withServer(objects, async (stage) => {
      record(subject, 'first', await measureConvergence(stage, subject));
      if (subject !== order.at(-1)) return;
      if (options.restart) await measureRestarts(stage, record);
      await measureNoOps(stage, record);
    });
  }
}

async function measureConvergence(stage: Stage, subject: string): Promise<Figures> {
  await using operator = await start(stage, subject);
  if (subject === floor) return operator.figures;
  const latencies = await editLatencies(stage.objects, stage.load, operator.process);
  return { ...operator.figures, startP50Ms: percentile(latencies, 0.5), startP99Ms: percentile(latencies, 0.99) };
}

async function measureRestarts(stage: Stage, record: Recorder): Promise<void> {
  const { objects, load } = stage;
  const names = Array.from({ length: objects }, (_, i) => `app-${i}`).sort();
  for (let turn = 0; turn < restarts; turn++) {
    const edited = names[Math.floor(((turn + 0.5) * objects) / restarts)] ?? ''; // spread evenly over the order of a list
    for (const [index, subject] of [floor, ...inTurn(turn)].entries()) {
      const body = { spec: { replicas: 4 + index } };
      await load.call({ method: 'PATCH', path: `${webappPath}/${edited}`, type: 'application/merge-patch+json', body });
      await using operator = await start(stage, subject, edited);
      record(subject, 'restart', operator.figures);
    }
  }
}

async function measureNoOps(stage: Stage, record: Recorder): Promise<void> {
  await using running = new AsyncDisposableStack();
  const operators = new Map<string, ChildProcess>();
  for (const clone of clones) operators.set(clone, running.use(await start(stage, clone)).process);
  const resyncs = Math.max(4, noOps / stage.objects);
  for (let turn = 0; turn < resyncs; turn++) {
    for (const [clone, operator] of operators) {
      operator.send('resync');
      const { cpuUs } = await nextMessage<Done>(operator, ({ type }) => type === 'done');
      if (turn >= resyncs / 2) record(clone, 'warm', { noOpCpuUs: round(cpuUs / stage.objects) });
    }
  }
}

/** Starts the operator of a clone, or the floor, and waits until it has reconciled every object. */
async function start({ objects, server, kubeconfigFile }: Stage, subject: string, edited = ''): Promise<Started> {
  const env = {
    KUBECONFIG: kubeconfigFile,
    ACCESS: JSON.stringify(server),
    CONCURRENCY: options.concurrency,
    OBJECTS: String(objects),
  };
  const file = subject === floor ? './reconcile-floor.mjs' : './reconcile-operator.mjs';
  const node = await startOptions(subject === floor ? here : subject);
  const serverCpuBefore = await cpuSeconds(server.pids);
  const startedMs = performance.now();
  const operator = launch(file, { args: [subject, edited], env, node });
  const exited = once(operator, 'exit');
  const { cpuUs, editedCpuUs, peakRssMb, requests } = await nextMessage<Done>(operator, ({ type }) => type === 'done');
  const seconds = (performance.now() - startedMs) / 1000;
  const serverCpuSeconds = (await cpuSeconds(server.pids)) - serverCpuBefore;
  return {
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
