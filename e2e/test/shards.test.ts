/** Two shards of one operator, split by a namespace selector, each with its own Lease. */
import { ConfigMap, Namespace } from '@k8sop/builders';
import { LeaseElection } from '@k8sop/operator';
import { expect, it } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { WebApp } from '../../packages/internal/operator-core/test/fixtures/web-app.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { paths, TestCluster } from '../../packages/tools/apiserver/test/harness/test-cluster.ts';
import { webApps } from '../../packages/internal/operator-core/test/web-apps.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const apps = '/apis/example.com/v1/namespaces/moving/webapps';
const children = '/api/v1/namespaces/moving/configmaps';
const names = Array.from({ length: 10 }, (_, i) => `app-${i}`);

/** Moves a namespace back and forth between the shards while its objects are edited, then deletes them. */
async function moveUnderLoad(api: ApiClient, kubeconfig: string) {
  await api.create(paths.crds, WebApp.crd().toJSON());
  await api.until(paths.crds, (crds) => JSON.stringify([...crds.values()]).includes('"Established"'));
  await api.create('/api/v1/namespaces', new Namespace('moving').label('shard', 'a').toJSON());
  const finalized: string[] = [];
  const launch = (shard: string): RunningOperator =>
    RunningOperator.launch(
      kubeconfig,
      webApps(async (ctx) => {
        await ctx.apply(new ConfigMap(ctx.name).data('state', `${ctx.resource.spec.image} by ${shard}`));
        await ctx.prune(ConfigMap);
      })
        .onDelete(async ({ name }) => void finalized.push(name))
        .owns({ kind: ConfigMap, deletable: true })
        .namespaceSelector(`shard=${shard}`)
        .withLeaderElection(new LeaseElection(`webapp-${shard}`)),
    );
  await using a = launch('a');
  await using b = launch('b');
  await Promise.all([a.leads(), b.leads()]);

  const settled = async (state: string): Promise<unknown[]> => {
    const has = (child: unknown): boolean => JSON.stringify(child ?? null).includes(`"${state}"`);
    const found = await api.until(children, (all) => names.every((name) => has(all.get(name))));
    return names.map((name) => found.get(name)?.metadata.uid);
  };
  const edit = (image: string) => Promise.all(names.map((name) => api.patch(`${apps}/${name}`, { spec: { image } })));
  for (const name of names) await api.create(apps, WebApp.manifest(name, { spec: { image: 'first', replicas: 1 } }));
  const before = await settled('first by a');
  let withoutFinalizer = 0;
  for (const [round, shard] of ['b', 'a', 'b', 'a', 'b'].entries()) {
    const move = api.patch('/api/v1/namespaces/moving', { metadata: { labels: { shard } } });
    const edited = [...(await edit(`during-${round}`)), ...(await edit(`after-${round}`))];
    withoutFinalizer += edited.filter(({ metadata }) => metadata.finalizers?.length !== 1).length;
    await move;
  }
  const after = await settled('after-4 by b');

  for (const name of names) await api.delete(`${apps}/${name}`);
  await api.until(apps, (all) => all.size === 0);
  const errors = [...a.log.lines, ...b.log.lines].filter(({ level }) => level === 'error');
  const replaced = after.filter((uid, i) => uid !== before[i]).length;
  return { withoutFinalizer, replaced, errors, finalized: [...new Set(finalized)].sort() };
}

const intact = { withoutFinalizer: 0, replaced: 0, errors: [], finalized: names };

it('a namespace that moves under load keeps its finalizers and children, and the new shard reconciles it', async () => {
  await using cluster = await TestCluster.start();
  expect(await moveUnderLoad(cluster, cluster.kubeconfig)).toEqual(intact);
});

it('also on a real control plane', async ({ signal }) => {
  await using plane = await sharedControlPlane();
  await using api = new ApiClient(plane.access, signal);
  expect(await moveUnderLoad(api, plane.kubeconfig)).toEqual(intact);
}, 180_000);
