/** The operator in this process, with the replicated state in memory. */
import { Deployment, Service } from '@k8sop/builders';
import { Operator, RaftConfig, ReplicatedStore } from '@k8sop/operator';
import { checkRecovery, type OperatorTest, testOperator } from '@k8sop/operator/testing';
import { expect, it } from 'vitest';
import { operator } from '../src/operator.ts';
import { releasePort } from '../src/ports.ts';
import { reconcile } from '../src/reconcile.ts';
import { WebApp } from '../src/web-app.ts';

const options = { within: '30s', rights: 'manifests' } as const;
const app = (name: string, image = 'nginx:1') => WebApp.manifest(name, { spec: { image, replicas: 1 } });

/** Applies a WebApp, and returns the port that its status reports for that image. */
async function deploy(t: OperatorTest, name: string, image = 'nginx:1'): Promise<number | undefined> {
  await t.apply(app(name, image));
  const { status } = await t.until(WebApp, name, (now) => now.status?.image === image);
  return status?.port;
}

async function remove(t: OperatorTest, name: string): Promise<void> {
  await t.delete(WebApp, name);
  await t.untilGone(WebApp, name);
}

/** Starts an operator with the sample's handlers. `table` returns their store, after the first reconcile. */
async function startWithTable() {
  let owners: ReplicatedStore<string>;
  const exposing = new Operator(WebApp)
    .reconcile((ctx) => {
      owners = new ReplicatedStore({ replicated: ctx.replicated, signal: new AbortController().signal }, 'ports');
      return reconcile(ctx);
    })
    .onDelete(releasePort)
    .owns(Deployment, Service)
    .adoptExisting(false)
    .withLeaderElection(new RaftConfig('test').serviceName('test-peers').certificates('managed'));
  return Object.assign(await testOperator(exposing, options), { table: () => owners });
}

async function restore(table: ReplicatedStore<string>, backup: ReadonlyMap<string, string>): Promise<void> {
  for (const port of (await table.list()).keys()) await table.delete(port);
  for (const [port, owner] of backup) await table.set(port, owner);
}

it('turns a WebApp into a Deployment and a Service on the port in its status', async () => {
  await using t = await testOperator(operator, options);
  expect(await deploy(t, 'shop')).toBe(20_000);
  await t.until(Deployment, 'shop');
  const { spec } = await t.until(Service, 'shop');
  expect(spec?.ports).toMatchObject([{ port: 20_000, targetPort: 80 }]);
});

it('gives concurrent WebApps different ports', async () => {
  await using t = await testOperator(operator, options);
  const ports = await Promise.all(['a', 'b', 'c', 'd', 'e'].map((name) => deploy(t, name)));
  expect(new Set(ports)).toEqual(new Set([20_000, 20_001, 20_002, 20_003, 20_004]));
});

it('releases the port of a deleted WebApp, and reuses it', async () => {
  await using t = await startWithTable();
  await deploy(t, 'shop');
  await deploy(t, 'blog');
  await remove(t, 'shop');
  expect([...(await t.table().list()).keys()]).toEqual(['20001']);
  expect(await deploy(t, 'wiki')).toBe(20_000);
});

it('neither moves, repeats nor leaks a port after an older table is restored', async () => {
  await using t = await startWithTable();
  await deploy(t, 'old-a');
  await deploy(t, 'old-b');
  const backup = await t.table().list();
  await remove(t, 'old-b');
  expect([await deploy(t, 'shop'), await deploy(t, 'blog')]).toEqual([20_001, 20_002]);
  await remove(t, 'old-a');
  await t.idle();

  await restore(t.table(), backup);

  // The new WebApps are reconciled before the others have claimed their ports again.
  expect([await deploy(t, 'wiki'), await deploy(t, 'chat')]).toEqual([20_000, 20_003]);
  expect([await deploy(t, 'shop', 'nginx:2'), await deploy(t, 'blog', 'nginx:2')]).toEqual([20_001, 20_002]);
  const owners = (await t.list(WebApp)).map(({ metadata, status }) => [`${status?.port}`, metadata.uid] as const);
  expect(await t.table().list()).toEqual(new Map(owners));
});

// Runs the scenario once for each crash, failed request, outage and race. Every run must end as the run without a fault does.
it('recovers from faults while a WebApp is created', { timeout: 300_000 }, async () => {
  await checkRecovery(operator, async (t) => void (await t.apply(app('shop'))), { within: options.within });
});
