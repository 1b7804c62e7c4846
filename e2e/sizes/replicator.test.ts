/** The manual's replicator at an ordinary size, against a real kube-apiserver, in the heap that the generated memory limit allows. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { ControlPlane } from '../harness/control-plane.ts';
import { nodeArguments } from '../harness/package-sources.ts';
import { loadExample } from '../models/recovery/load-example.ts';

const namespaceCount = 1_000;
const sourcePath = '/api/v1/namespaces/platform/secrets';
const mirrorPath = '/apis/example.com/v1/namespaces/platform/mirrors';
const teams = Array.from({ length: namespaceCount }, (_, index) => `team-${String(index).padStart(4, '0')}`);
const bundleOf = (fill: string): string => Buffer.alloc(200_000, fill).toString('base64');
const eventually = { timeout: 240_000, interval: 1_000 };

function startReplicator(kubeconfig: string) {
  const program = join(import.meta.dirname, 'replicator-main.ts');
  const child = spawn(process.execPath, [...nodeArguments, '--max-old-space-size=256', program], {
    env: { ...process.env, KUBECONFIG: kubeconfig, NODE_ENV: 'production' },
  });
  const log: string[] = [];
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', (line) => log.push(line));
  const exited = once(child, 'exit');
  return {
    lines: (pattern: RegExp): string[] => log.filter((line) => pattern.test(line)),
    async [Symbol.asyncDispose](): Promise<void> {
      child.kill('SIGKILL');
      await exited;
    },
  };
}

it('copies 200 kB to 1,000 namespaces as Secrets, and continues a change after SIGKILL, without losing its Lease', async ({
  signal,
}) => {
  await using plane = await ControlPlane.start(signal, { controllers: false });
  await using api = new ApiClient(plane.access, signal);
  const createNamespace = (name: string): Promise<unknown> =>
    api.create('/api/v1/namespaces', { metadata: { name, labels: { 'example.com/team': name } } });
  const has = async (namespace: string | undefined, fill: string): Promise<boolean> => {
    const copy = await api.get(`/api/v1/namespaces/${namespace}/secrets/trust`);
    return (copy?.['data'] as { bundle: string } | undefined)?.bundle === bundleOf(fill);
  };
  const { Mirror } = await loadExample({ file: 'docs/how-to/run-time-kinds.md', marker: 'Operator.for(Mirror)' });
  await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', Mirror.crd());
  for (const name of ['platform', 'terminating', ...teams]) await createNamespace(name);
  await api.delete('/api/v1/namespaces/terminating');
  await api.create(sourcePath, { metadata: { name: 'trust' }, data: { bundle: bundleOf('a') } });
  const source = { apiVersion: 'v1', kind: 'Secret', name: 'trust' };
  await api.create(mirrorPath, Mirror.manifest('trust', { spec: { source } }));
  const problems = /"level":"(warn|error)"|FATAL/;

  await using first = startReplicator(plane.kubeconfig);
  await expect.poll(() => has(teams.at(-1), 'a'), eventually).toBe(true);
  await api.patch(`${sourcePath}/trust`, { data: { bundle: bundleOf('b') } });
  await expect.poll(() => has(teams[namespaceCount / 2], 'b'), eventually).toBe(true);
  await first[Symbol.asyncDispose]();

  await using second = startReplicator(plane.kubeconfig);
  await expect.poll(() => second.lines(/controller leads/), eventually).not.toEqual([]);
  await expect.poll(() => has(teams.at(-1), 'b'), eventually).toBe(true);
  await createNamespace('zone'); // the last one of a reconcile that skips all other applies
  await expect.poll(() => has('zone', 'b'), eventually).toBe(true);

  for (const team of teams) expect({ team, isCurrent: await has(team, 'b') }).toEqual({ team, isCurrent: true });
  expect([first, second].map(({ lines }) => lines(problems))).toEqual([[], []]);
  expect([first, second].map(({ lines }) => lines(/controller leads/).length)).toEqual([1, 1]);
}, 900_000);
