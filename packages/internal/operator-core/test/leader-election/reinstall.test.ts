/** A new StatefulSet with empty volumes beside the membership ConfigMap of an installation that had no state. `entrances.e2e.test.ts` has one with a state. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Container, StatefulSet } from '@k8sop/builders';
import { RaftConfig } from '@k8sop/leader-election';
import { expect, it, onTestFinished, vi } from 'vitest';
import { paths } from '../../../../tools/apiserver/test/harness/test-cluster.ts';
import { freePorts } from '../../../../raft-grpc/test/free-ports.ts';
import { webApp } from '../fixtures/web-app.ts';
import { RunningOperator } from '../running-operator.ts';
import { startWithWebApps, webApps } from '../web-apps.ts';

const founder = { id: 1, uuid: 'lost' };
const record = { clusterId: 'earlier', generation: 1, founder, voters: [founder], pendingVoters: null };

it('begins with an empty map, and needs no person', async () => {
  await using cluster = await startWithWebApps();
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-reinstall-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const data = { 'record.json': JSON.stringify(record) };
  await cluster.create(paths.configmaps, { metadata: { name: 'raft-web' }, data });
  const second = (): number => Math.floor(Date.now() / 1000); // the resolution of `creationTimestamp`
  const createdAt = second();
  await vi.waitUntil(() => second() > createdAt, { timeout: 40_000 });
  const set = new StatefulSet('web').serviceName('web').replicas(1).container(new Container('web').image('web:1'));
  await cluster.create('/apis/apps/v1/namespaces/default/statefulsets', set.toJSON());
  await cluster.create(paths.webapps, webApp('shop'));

  const [port] = await freePorts(1);
  const raft = new RaftConfig('web').nodeId(0).namespace('default');
  const read = Promise.withResolvers<Uint8Array | undefined>();
  const operator = webApps(async (ctx) => read.resolve(await ctx.replicated.get('a', ctx))).withLeaderElection(
    raft.peers({ 0: `127.0.0.1:${port}` }).dataDir(join(folder, 'data')),
  );
  await using running = await RunningOperator.start(cluster, operator);
  expect(await read.promise).toBeUndefined();
  expect((await running.probe('/metrics')).text).not.toMatch(/^k8sop_raft_problems_total [1-9]/m);
});
