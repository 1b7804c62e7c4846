import { Service } from '@k8sop/builders';
import { LeaseElection } from '@k8sop/leader-election';
import { PrometheusMetrics } from '@k8sop/runtime/internal';
import { expect, it } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { RunningOperator } from '../running-operator.ts';
import { startWithWebApps, webApps } from '../web-apps.ts';

it('a new operator exports its version, its election, and its counters at 0', async () => {
  await using cluster = await startWithWebApps();
  await using running = await RunningOperator.start(
    cluster,
    webApps(async () => {})
      .owns(Service)
      .withLeaderElection(new LeaseElection('web')),
  );
  const lines = (await running.probe('/metrics')).text.split('\n');
  expect(lines).toEqual(
    expect.arrayContaining([
      `k8sop_build_info{version="${manifest.version}",node_version="${process.versions.node}"} 1`,
      'k8sop_election_leader{election="web"} 1',
      'leader_election_master_status{name="k8sop"} 1',
      'k8sop_watches{kind="WebApp",state="denied"} 0',
      expect.stringMatching(/^process_resident_memory_bytes [1-9]/),
    ]),
  );
  const counters = lines.flatMap((line) => line.match(/(?<=^# TYPE )\w+(?= counter$)/g)).filter(Boolean);
  const withoutSeries = counters.filter((name) => !lines.some((line) => line.startsWith(`${name}`)));
  expect(counters.length).toBeGreaterThan(15);
  expect(withoutSeries).toEqual([]);
});

it("keeps a process series that the user's registry already has", async () => {
  await using cluster = await startWithWebApps();
  const own = new PrometheusMetrics();
  own.gauge({ name: 'process_resident_memory_bytes', help: 'Mine.', labels: [] }).set(42);
  await using running = await RunningOperator.start(cluster, webApps(async () => {}).metrics(own.registry));
  expect((await running.probe('/metrics')).text).toContain('\nprocess_resident_memory_bytes 42\n');
});
