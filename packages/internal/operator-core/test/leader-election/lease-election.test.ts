import { ConfigMap } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { LeaseElection } from '@k8sop/leader-election';
import { Operator } from '@k8sop/operator-core';
import { Action, type Context } from '@k8sop/runtime';
import { Type } from 'typebox';
import { describe, expect, it } from 'vitest';
import { RunningOperator } from '../running-operator.ts';
import { Tally } from '../tally.ts';
import { paths, TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';

const Thing = customResource({ group: 'example.com', version: 'v1', kind: 'Thing', spec: Type.Object({}) });
const leasesPath = '/apis/coordination.k8s.io/v1/namespaces/default/leases';

const thingsPath = '/apis/example.com/v1/namespaces/default/things';

async function launch(
  cluster: TestCluster,
  reconcile: (ctx: Context<typeof Thing>) => Promise<void> = async () => {},
): Promise<RunningOperator> {
  const operator = Operator.for(Thing)
    .reconcile(reconcile)
    .probes({ port: 0 })
    .withLeaderElection(new LeaseElection('things').namespace('default'));
  return RunningOperator.launch(cluster.kubeconfig, operator);
}

describe('two replicas and one Lease', () => {
  it('never lead concurrently, and transfer leadership when the leader stops', async () => {
    await using cluster = await TestCluster.start();
    await cluster.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', Thing.crd().toJSON());
    await using first = await launch(cluster);
    await first.leads();
    await using second = await launch(cluster);
    const { holder } = await second.log.logged(({ msg }) => msg === 'lease: another replica holds it');
    const [before] = (await cluster.until(leasesPath, (byName) => byName.has('things'))).values();
    expect(before?.['spec']).toMatchObject({ leaseTransitions: 1, leaseDurationSeconds: 15, holderIdentity: holder });
    expect(second.log.lines.some(({ msg }) => msg === 'controller leads')).toBe(false);
    await first.stop();
    expect(first.log.lines).toContainEqual(expect.objectContaining({ msg: 'lease: released', released: true }));
    await second.leads();
    const after = await cluster.get(`${leasesPath}/things`);
    expect(after?.['spec']).toMatchObject({ leaseTransitions: 2 });
  });

  it('release the Lease before they flush the counts of event series', async () => {
    await using cluster = await TestCluster.start();
    await cluster.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', Thing.crd().toJSON());
    const reconciles = new Tally<string>();
    await using leader = await launch(cluster, async (ctx) => {
      for (let i = 0; i < 5; i++) await ctx.event('Same', 'again and again');
      reconciles.add(ctx.name);
    });
    await leader.leads();
    await cluster.create(thingsPath, Thing.manifest('a', { spec: {} }));
    await reconciles.atLeast(1);
    await leader.stop();
    expect(await cluster.list(paths.events)).toMatchObject([{ reason: 'Same', series: { count: 5 } }]);
    const written = cluster.api.trace.requests().filter(({ method }) => ['PATCH', 'PUT'].includes(method));
    expect(written.slice(-2).map(({ resource }) => resource)).toEqual([
      'leases.coordination.k8s.io',
      'events.events.k8s.io',
    ]);
  });
});

it.each([
  ['create', []],
  ['patch', [{ metadata: { name: 'things' }, spec: { leaseDurationSeconds: 1 } }]],
])('a %s of the Lease that the API server rejects as invalid is logged, and is no lost race', async (verb, leases) => {
  await using cluster = await TestCluster.start();
  await cluster.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', Thing.crd().toJSON());
  for (const lease of leases) await cluster.create(leasesPath, lease);
  cluster.api.inject({ verb, resource: 'leases.coordination.k8s.io' }, { status: 422 });
  await using replica = await launch(cluster);
  const line = await replica.log.logged(({ msg }) => msg === 'lease: request failed; retrying', 15_000);
  expect(line.level).toBe('warn');
});

describe('a leader whose reconciles use every request slot', () => {
  it('still renews its Lease', async () => {
    await using cluster = await TestCluster.start();
    await cluster.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', Thing.crd().toJSON());
    await cluster.create(thingsPath, Thing.manifest('a', { spec: {} }));
    const slow = cluster.api.inject({ resource: 'configmaps', verb: 'patch' }, { delayMs: 60_000 });
    const operator = Operator.for(Thing)
      .owns(ConfigMap)
      .reconcile(async (ctx) => {
        await Promise.all(Array.from({ length: 40 }, (_, i) => ctx.apply(new ConfigMap(`c${i}`))));
      })
      .probes(false)
      .drainTimeout('1ms')
      .withLeaderElection(new LeaseElection('things').namespace('default').duration('6s'));
    await using leader = await RunningOperator.start(cluster, operator);
    await expect.poll(() => slow.hits, { timeout: 20_000 }).toBeGreaterThanOrEqual(32);
    const renewals = (): number =>
      cluster.api.trace.requests({ resource: 'leases.coordination.k8s.io', verb: 'patch' }).length;
    const before = renewals();
    await expect.poll(renewals, { timeout: 20_000 }).toBeGreaterThanOrEqual(before + 2);
    expect(leader.log.lines.filter(({ msg }) => msg === 'controller leads')).toHaveLength(1);
  });
});

describe('a leader that sees a higher fencing token on a child', () => {
  it('writes nothing until its Lease is renewed', async () => {
    await using cluster = await TestCluster.start();
    await cluster.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', Thing.crd().toJSON());
    await cluster.create(thingsPath, Thing.manifest('a', { spec: {} }));
    const writes = new Tally<string>();
    const operator = Operator.for(Thing)
      .reconcile(async (ctx) => {
        await ctx.apply(new ConfigMap('child').data('count', `${writes.seen.length}`));
        writes.add(ctx.name);
        return Action.requeue('20ms');
      })
      .owns(ConfigMap)
      .probes(false)
      .withLeaderElection(new LeaseElection('things').namespace('default').duration('1h'));
    await using _leader = await RunningOperator.start(cluster, operator);
    await writes.atLeast(1);
    const path = `${paths.configmaps}/child`;
    const before = await cluster.get(path);
    const stamp = before?.metadata.annotations?.['k8sop.dev/fence']?.replace(/1$/, '9');
    const outage = cluster.api.inject({ resource: 'leases.coordination.k8s.io' }, { status: 503 });
    await cluster.create(paths.configmaps, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'of-successor', annotations: { 'k8sop.dev/fence': stamp } },
    });
    // No renewal is due for minutes, so each of these requests tries to confirm the Lease.
    const untilRequests = (times: number): Promise<void> =>
      expect.poll(() => outage.hits, { timeout: 20_000 }).toBeGreaterThanOrEqual(times);
    await untilRequests(2);
    const paused = await cluster.get(path);
    await untilRequests(outage.hits + 2);
    expect(await cluster.get(path)).toEqual(paused);
    outage.remove();
    await expect.poll(() => cluster.get(path), { timeout: 20_000 }).not.toEqual(paused);
  });
});
