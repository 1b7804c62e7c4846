/**
 * How long an edit needs to reach one child in each of many namespaces, with a loop of `ctx.apply` and with `ctx.applyAll`.
 *
 *     npm run bench -- namespaces [--namespaces 1000] [--delay 4] [--rounds 5] [--json]
 *
 * One operator with a Lease reaches a real control plane without controllers through a relay, which adds `--delay` ms to each round trip.
 * The two forms alternate. During each edit, a second object is edited again and again, and the Lease is read. Exits with 1 if
 * `ctx.applyAll` misses a guarantee.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ControlPlane } from '../e2e/harness/control-plane.ts';
import { endOfExperiment } from '../e2e/harness/end-of-experiment.ts';
import { kubeconfigText } from '../e2e/harness/kubeconfig-text.ts';
import { quantilesOf } from '../e2e/harness/quantiles.ts';
import { ApiClient } from '../packages/tools/apiserver/test/harness/api-client.ts';
import { nextMessage } from './child-messages.ts';
import { type Form, Mirror, type Reconciled } from './namespaces-mirror.ts';

const { values: options } = parseArgs({
  options: {
    namespaces: { type: 'string', default: '1000' },
    delay: { type: 'string', default: '4' },
    rounds: { type: 'string', default: '5' },
    json: { type: 'boolean', default: false },
  },
});
const count = Number(options.namespaces);
const mirrors = `/apis/${Mirror.apiVersion}/mirrors`;
const lease = '/apis/coordination.k8s.io/v1/namespaces/default/leases/mirrors';
/** Between two edits of the second object. */
const pauseMs = 200;
const limits = { share: 0.4, otherMs: 1_000, leaseAgeMs: 5_000 };

const signal = endOfExperiment();
await using plane = await ControlPlane.start(signal, { controllers: false });
await using api = new ApiClient(plane.access, signal);
await using directory = await mkdtempDisposable(join(tmpdir(), 'k8sop-bench-'));
await using relay = await openRelay(new URL(plane.access.url), Number(options.delay) / 2);
await using processes = new AsyncDisposableStack();

await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', Mirror.crd());
for (let index = 0; index < count; index++)
  await api.create('/api/v1/namespaces', { metadata: { name: `team-${index}` } });
await api.until(mirrors, () => true);
const kubeconfig = join(directory.path, 'kubeconfig');
const server = `https://127.0.0.1:${(relay.address() as AddressInfo).port}`;
const cluster = { server, 'certificate-authority-data': Buffer.from(plane.access.ca).toString('base64') };
await writeFile(kubeconfig, kubeconfigText(cluster, plane.access.token), { mode: 0o600 });
const operator = fork(new URL('./namespaces-operator.ts', import.meta.url), [kubeconfig], {
  env: { ...process.env, NODE_ENV: 'production' },
});
processes.defer(() => void operator.kill('SIGKILL'));

let edits = 0;
await edit('other', 'loop', 1);
await edit('wide', 'applyAll', count); // creates the children
const rounds: Record<Form, Awaited<ReturnType<typeof measure>>[]> = { loop: [], applyAll: [] };
for (let round = 0; round < Number(options.rounds); round++)
  for (const form of ['loop', 'applyAll'] as const) rounds[form].push(await measure(form));

const [loop, applyAll] = [summaryOf('loop'), summaryOf('applyAll')];
const share = Math.round((100 * applyAll.editMs) / loop.editMs) / 100;
const guarantees = {
  [`at most ${limits.share} of the loop's time`]: share <= limits.share,
  [`another object waits under ${limits.otherMs} ms`]: applyAll.otherMaxMs < limits.otherMs,
  [`the Lease is renewed within ${limits.leaseAgeMs} ms`]: applyAll.leaseAgeMaxMs < limits.leaseAgeMs,
};
if (options.json) console.log(JSON.stringify({ namespaces: count, loop, applyAll, share, guarantees }));
else
  for (const table of [
    { loop, applyAll },
    { share, ...guarantees },
  ])
    console.table(table);
if (Object.values(guarantees).includes(false)) process.exitCode = 1;

/** Returns the milliseconds until the reconcile of the edit has written all children. */
async function edit(name: string, form: Form, namespaces: number): Promise<number> {
  const value = String(++edits);
  const beganMs = performance.now();
  await Promise.all([
    nextMessage<Reconciled>(operator, (reconciled) => reconciled.value === value),
    api.patch(
      `${mirrors}/${name}?fieldManager=user`,
      Mirror.manifest(name, { spec: { form, namespaces, value } }),
      'apply',
    ),
  ]);
  return performance.now() - beganMs;
}

async function measure(form: Form) {
  const otherMs: number[] = [];
  const leaseAgeMs: number[] = [];
  const editing = edit('wide', form, count);
  const value = String(edits);
  while (await Promise.race([editing.then(() => false), delay(pauseMs, true)])) {
    otherMs.push(await edit('other', 'loop', 1));
    const { spec } = (await api.get(lease)) as unknown as { readonly spec: { readonly renewTime: string } };
    leaseAgeMs.push(Date.now() - Date.parse(spec.renewTime));
  }
  const { length } = await api.list(`/api/v1/configmaps?labelSelector=value%3D${value}`);
  if (length !== count) throw new Error(`${form} has changed ${length} of ${count} children`);
  return { editMs: await editing, otherMs, leaseAgeMs };
}

function summaryOf(form: Form) {
  const other = quantilesOf(rounds[form].flatMap(({ otherMs }) => otherMs));
  return {
    editMs: quantilesOf(rounds[form].map(({ editMs }) => editMs)).p50,
    otherMs: other.p50,
    otherMaxMs: other.max,
    leaseAgeMaxMs: quantilesOf(rounds[form].flatMap(({ leaseAgeMs }) => leaseAgeMs)).max,
  };
}

/** Forwards each connection to `target`, and delays its bytes by `oneWayMs` in both directions. */
async function openRelay(target: URL, oneWayMs: number): Promise<Server> {
  const forward = (from: Socket, to: Socket): void => {
    from.on('data', (bytes) => setTimeout(() => to.write(bytes), oneWayMs));
    from.on('close', () => setTimeout(() => to.destroy(), oneWayMs));
    from.on('error', () => {}); // `close` follows
  };
  const listener = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: target.hostname, port: Number(target.port), noDelay: true });
    forward(client, upstream);
    forward(upstream, client);
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  return listener;
}
