/**
 * `npm run bench -- shapes [PATTERN]`: runs each shape of load whose name matches, at a usual size and at ten times that size, on the
 * embedded API server. Prints the growth of the operator's CPU time, the heap that a reconcile holds, and the longest block of the event
 * loop. The shapes `list-*` run at three sizes, and also print the heap, the requests and the reconciles. The last line is JSON.
 */
import { fork } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startApiServer } from '@k8sop/apiserver';
import type { KubeObject } from '@k8sop/operator';
import { ApiClient } from '../packages/tools/apiserver/test/harness/api-client.ts';
import { nextMessage } from './child-messages.ts';
import type { Command, Usage } from './shapes-operator.ts';
import { changeCount, listShapes, readerCounts } from './shapes-lists.ts';
import { Owner, Part, type Shape, shapes } from './shapes-table.ts';

const maxGrowth = 15;
const { positionals } = parseArgs({ options: { json: { type: 'boolean' } }, allowPositionals: true });
const pattern = new RegExp(positionals[0] ?? '');

const operator = fork(new URL('./shapes-operator.ts', import.meta.url), {
  execArgv: [...process.execArgv, '--expose-gc'],
  env: { ...process.env, NODE_ENV: 'production' },
});
await nextMessage(operator, () => true);

async function call<T>(command: Command): Promise<T> {
  operator.send(command);
  return (await nextMessage<{ result: T }>(operator, () => true)).result;
}

function apply(user: ApiClient, object: KubeObject, plural = `${object.kind.toLowerCase()}s`): Promise<unknown> {
  const { namespace, name } = object.metadata;
  const scope = namespace === undefined ? '' : `/namespaces/${namespace}`;
  const root = object.apiVersion === 'v1' ? 'api' : 'apis';
  return user.patch(`/${root}/${object.apiVersion}${scope}/${plural}/${name}?fieldManager=user`, object, 'apply');
}

/** `requests` are the operator's, and are counted only for a shape with `objects`. */
type StepUsage = Usage & { readonly requests: number };

/** The usage of each step. */
async function run(shape: Shape, size: number): Promise<readonly StepUsage[]> {
  await using resources = new AsyncDisposableStack();
  const crds = [Owner, Part].map((kind) => JSON.parse(JSON.stringify(kind.crd())) as KubeObject);
  const objects = [...crds, ...(shape.objects?.(size) ?? [])];
  const traceSize = shape.objects === undefined ? 0 : 10 * size;
  const api = resources.use(await startApiServer({ controllers: 'none', traceSize, objects }));
  const user = resources.use(new ApiClient({ url: api.url, ca: api.ca, token: api.token() }));
  const directory = await mkdtemp(join(tmpdir(), 'k8sop-bench-'));
  resources.defer(() => rm(directory, { recursive: true }));
  const kubeconfig = join(directory, 'kubeconfig');
  await writeFile(kubeconfig, api.kubeconfig(), { mode: 0o600 });

  const start = { type: 'start', shape: shape.name, size, kubeconfig } as const;
  if (shape.objects === undefined) for (const manifest of await call<KubeObject[]>(start)) await apply(user, manifest);
  const usages: StepUsage[] = [];
  for (const { applies, reconciles } of shape.steps) {
    if (applies === undefined) await call({ type: 'stop' });
    await call({ type: 'begin', reconciles: reconciles?.(size) ?? 1 });
    if (applies === undefined) await call(start);
    for (const [kind, object] of applies?.(size) ?? []) await apply(user, object, kind.plural);
    const usage = await call<Usage>({ type: 'end' });
    const requests = api.trace.requests().filter(({ query }) => !query.includes('fieldManager=user')).length;
    api.trace.clear();
    usages.push({ ...usage, requests });
  }
  await call({ type: 'stop' });
  return usages;
}

async function measure(shape: Shape) {
  await run(shape, shape.usualSize); // compiling would otherwise count only for the usual size, and hide some growth
  const usual = await run(shape, shape.usualSize);
  const large = await run(shape, 10 * shape.usualSize);
  return shape.steps.map(({ name }, index) => {
    const [before, after] = [usual[index], large[index]] as [Usage, Usage];
    const growth = Math.round((10 * after.cpuMs) / Math.max(1, before.cpuMs)) / 10;
    return { shape: shape.name, step: name, usualSize: shape.usualSize, usual: before, large: after, growth };
  });
}

const results = [];
for (const shape of shapes.filter(({ name }) => pattern.test(name))) {
  for (const result of await measure(shape)) {
    const { step, usual, large, growth } = result;
    const pair = (figure: keyof Usage): string => `${figure} ${usual[figure]} → ${large[figure]}`.padEnd(22);
    console.log(
      `${shape.name} ${step}`.padEnd(26),
      `×${growth}`.padEnd(7),
      pair('cpuMs'),
      pair('heldMb'),
      pair('blockMs'),
    );
    results.push(result);
  }
}
const lists = [];
for (const shape of listShapes.filter(({ name }) => pattern.test(name))) {
  for (let round = 0; round < 3; round++) await run(shape, shape.usualSize); // as in `measure`
  for (const readers of readerCounts) {
    const [start, change] = (await run(shape, readers)) as [StepUsage, StepUsage];
    const counts = ({ requests, reconciles }: StepUsage): string => `${requests} requests, ${reconciles} reconciles`;
    console.log(
      `${shape.name} ${readers}`.padEnd(26),
      `cpuMs per change ${change.cpuMs / changeCount}`.padEnd(24),
      `heapMb ${change.heapMb}`.padEnd(12),
      `start: ${start.cpuMs} cpuMs, ${counts(start)}; ${changeCount} changes: ${counts(change)}`,
    );
    lists.push({ shape: shape.name, readers, start, change });
  }
}
operator.disconnect();
const overLimit = results.filter(({ growth }) => growth > maxGrowth).map(({ shape, step }) => `${shape} ${step}`);
console.log(JSON.stringify({ maxGrowth, overLimit, results, lists }));
