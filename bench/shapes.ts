/**
 * `npm run bench -- shapes [PATTERN]`: runs each shape of load whose name matches, at a usual size and at ten times that size, on the
 * embedded API server. Prints the growth of the operator's CPU time, the heap that a reconcile holds, and the longest block of the event
 * loop. The last line is JSON.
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
  return user.patch(`/apis/${object.apiVersion}${scope}/${plural}/${name}?fieldManager=user`, object, 'apply');
}

/** The usage of each step. */
async function run(shape: Shape, size: number): Promise<readonly Usage[]> {
  await using resources = new AsyncDisposableStack();
  const api = resources.use(await startApiServer({ controllers: 'none', traceSize: 0 }));
  const user = resources.use(new ApiClient({ url: api.url, ca: api.ca, token: api.token() }));
  for (const kind of [Owner, Part]) await apply(user, JSON.parse(JSON.stringify(kind.crd())));
  const directory = await mkdtemp(join(tmpdir(), 'k8sop-bench-'));
  resources.defer(() => rm(directory, { recursive: true }));
  const kubeconfig = join(directory, 'kubeconfig');
  await writeFile(kubeconfig, api.kubeconfig(), { mode: 0o600 });

  const start = { type: 'start', shape: shape.name, size, kubeconfig } as const;
  for (const manifest of await call<KubeObject[]>(start)) await apply(user, manifest);
  const usages: Usage[] = [];
  for (const { applies, reconciles } of shape.steps) {
    if (applies === undefined) await call({ type: 'stop' });
    await call({ type: 'begin', reconciles: reconciles?.(size) ?? 1 });
    if (applies === undefined) await call(start);
    for (const [kind, object] of applies?.(size) ?? []) await apply(user, object, kind.plural);
    usages.push(await call({ type: 'end' }));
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
operator.disconnect();
const overLimit = results.filter(({ growth }) => growth > maxGrowth).map(({ shape, step }) => `${shape} ${step}`);
console.log(JSON.stringify({ maxGrowth, overLimit, results }));
