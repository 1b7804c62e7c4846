/**
 * `npm run bench -- kinds [--owners 1000] [--foreign 10000] [--json]`: the requests, CPU time and heap of one operator, with its kinds
 * declared by name and with `kindsIn`, on the embedded API server. Each owner has five children of two kinds. Exits with 1 if `kindsIn`
 * misses a guarantee.
 */
import { fork } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startApiServer } from '@k8sop/apiserver';
import { ConfigMap, Namespace } from '@k8sop/builders/kinds';
import { ApiClient } from '../packages/tools/apiserver/test/harness/api-client.ts';
import { Bundle, bundle, Gadget, manifestOf } from '../packages/operator/test/bundles.ts';
import { nextMessage } from './child-messages.ts';
import type { Usage } from './kinds-operator.ts';

const { values } = parseArgs({
  options: {
    owners: { type: 'string', default: '1000' },
    foreign: { type: 'string', default: '10000' },
    json: { type: 'boolean', default: false },
  },
});
const namespaceCount = 20;
const childKinds = [ConfigMap, ConfigMap, ConfigMap, Gadget, Gadget];
const childResources = ['configmaps', 'gadgets.gadgets.example.com'];
const namespaceOf = (index: number): string => `team-${index % namespaceCount}`;
const bundlesOf = (index: number): string => `/apis/${Bundle.apiVersion}/namespaces/${namespaceOf(index)}/bundles`;

async function times(count: number | string, send: (index: number) => Promise<unknown>): Promise<void> {
  for (let index = 0; index < Number(count); index++) await send(index);
}

async function createOwners(user: ApiClient): Promise<void> {
  for (const kind of [Bundle, Gadget])
    await user.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', kind.crd());
  await user.until(bundlesOf(0), () => true);
  await times(namespaceCount, (index) => user.create('/api/v1/namespaces', manifestOf(Namespace, namespaceOf(index))));
  await times(values.owners, (index) => {
    const children = childKinds.map((kind, number) => manifestOf(kind, `child-${index}-${number}`));
    return user.create(bundlesOf(index), bundle(`owner-${index}`, children));
  });
}

async function measure(form: 'byName' | 'kindsIn') {
  await using resources = new AsyncDisposableStack();
  const tokens = { user: { name: 'user' }, operator: { name: 'operator' } };
  const api = resources.use(await startApiServer({ controllers: 'none', traceSize: 1_000_000, tokens }));
  const user = resources.use(new ApiClient({ url: api.url, ca: api.ca, token: api.token('user') }));
  await createOwners(user);

  const directory = await mkdtemp(join(tmpdir(), 'k8sop-bench-'));
  resources.defer(() => rm(directory, { recursive: true }));
  const kubeconfig = join(directory, 'kubeconfig');
  await writeFile(kubeconfig, api.kubeconfig('operator'), { mode: 0o600 });
  const operator = fork(new URL('./kinds-operator.ts', import.meta.url), [form, kubeconfig], {
    execArgv: [...process.execArgv, '--expose-gc'],
    env: { ...process.env, NODE_ENV: 'production' },
  });
  resources.defer(() => void operator.kill('SIGKILL'));

  const phase = async (message?: 'resync' | 'report') => {
    if (message !== undefined) operator.send(message);
    const usage = await nextMessage<Usage>(operator, () => true);
    const requests = api.trace.requests({ user: 'operator' });
    api.trace.clear();
    const writes = requests.filter(({ method }) => method !== 'GET').length;
    // Closing counts the open watches. The operator resumes them.
    const childWatches = childResources.reduce((sum, resource) => sum + api.closeWatches({ resource }), 0);
    return { ...usage, reads: requests.filter(({ verb }) => verb !== 'watch').length - writes, writes, childWatches };
  };
  const created = await phase();
  const atRest = await phase('resync');
  await times(values.foreign, (index) =>
    user.create(`/api/v1/namespaces/${namespaceOf(index)}/configmaps`, manifestOf(ConfigMap, `foreign-${index}`)),
  );
  const withForeign = await phase('report');
  await times(values.owners, (index) => user.delete(`${bundlesOf(index)}/owner-${index}`));
  return { created, atRest, withForeign, withoutOwners: await phase('report') };
}

const results = { byName: await measure('byName'), kindsIn: await measure('kindsIn') };
const { atRest, withForeign, withoutOwners } = results.kindsIn;
const guarantees = {
  'no write at rest': atRest.writes === 0,
  'no read at rest': atRest.reads === 0,
  'one watch per kind': atRest.childWatches === childResources.length,
  'foreign objects add under 1 MB of heap': withForeign.heapMb - atRest.heapMb < 1,
  'no watch without owners': withoutOwners.childWatches === 0,
};
if (values.json) console.log(JSON.stringify({ ...results, guarantees }));
else {
  for (const [title, table] of Object.entries({ ...results, guarantees })) {
    console.log(title);
    console.table(table);
  }
}
if (Object.values(guarantees).includes(false)) process.exitCode = 1;
