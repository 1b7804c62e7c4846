/** What `k8sop uninstall` removes and keeps, and when it stops. The deploy model kills and disturbs it. */
import { ConfigMap, type KubeObject, Namespace } from '@k8sop/builders';
import { CustomResourceDefinition, Deployment, PersistentVolumeClaim, Pod } from '@k8sop/builders/kinds';
import { expect, it } from 'vitest';
import { titleOf } from '../src/commands/installation/cluster.ts';
import type { Release } from '../src/commands/installation/installation.ts';
import { inventoryLabel } from '../src/commands/installation/inventory.ts';
import { uninstall } from '../../../../e2e/models/deploy/commands.ts';
import { applyAll, release, signal, type SimulatedCluster, simulatedCluster } from './deployer.ts';

const shops = { apiVersion: 'shop.example.com/v1', kind: 'Shop', plural: 'shops', namespaced: true };
const finalizer = 'shop.shop.example.com/finalizer';
const finalizing = { FINALIZER: 'true' };

async function createShop(t: SimulatedCluster, finalizers: string[]): Promise<void> {
  const shop = {
    apiVersion: shops.apiVersion,
    kind: 'Shop',
    metadata: { name: 'main', namespace: 'default', finalizers },
    spec: {},
  };
  await t.cluster.client.create(shops, shop, { signal });
}

async function existing(t: SimulatedCluster, objects: readonly KubeObject[]): Promise<string[]> {
  return (await Promise.all(objects.map((object) => t.cluster.get(object))))
    .filter((one) => one !== undefined)
    .map(titleOf);
}

/** The objects as k8sop 0.3 applied them: with the inventory label, and without annotations of k8sop. */
function ofVersion03({ objects }: Release): KubeObject[] {
  return objects.map((object) => ({ ...object, metadata: { ...object.metadata, annotations: {} } }));
}

const kept = ['Namespace shop', 'CustomResourceDefinition shops.shop.example.com'];

it('removes the webhooks before the pods, the pods before their permissions, and keeps the CRD, the namespace and the volumes', async () => {
  await using t = await simulatedCluster();
  const installed = await release({ ELECTION: 'raft', VALIDATE: 'true' });
  await t.deploy(installed);
  t.api.trace.clear();
  await t.uninstall();
  const deleted = t.api.trace.requests().filter(({ method, path }) => /^DELETE (?!.*leases)/.test(`${method} ${path}`));
  const order = deleted.slice(deleted.length / 2).map(({ path }) => path.split('/').at(-2)); // after as many dry runs
  expect(order.slice(0, 2)).toEqual(['validatingwebhookconfigurations', 'statefulsets']);
  expect(await existing(t, installed.objects)).toEqual(kept);
  expect([await t.cluster.list(Pod), (await t.cluster.list(PersistentVolumeClaim)).length]).toEqual([[], 3]);
  expect(t.lines).toContain('StatefulSet shop/shop');
});

it('updates and uninstalls an installation of k8sop 0.3, and keeps a copy of its label', async () => {
  await using t = await simulatedCluster();
  const [first, next] = [await release({ ELECTION: 'raft', VALIDATE: 'true' }), await release({ ELECTION: 'lease' })];
  const copy = new ConfigMap('shop').namespace('shop').label(inventoryLabel, 'shop.shop').toJSON() as KubeObject;
  await applyAll([...ofVersion03(first), copy], t.cluster);
  await t.deploy(next);
  expect(await existing(t, first.objects)).toEqual(
    first.objects.map(titleOf).filter((title) => next.objects.map(titleOf).includes(title)),
  );
  expect(t.lines.at(-1)).toMatch(/^ready 2 of 2/);
  await applyAll(ofVersion03(next), t.cluster);
  await t.uninstall();
  expect(await existing(t, [...next.objects, copy])).toEqual([...kept, 'ConfigMap shop/shop']);
  expect(t.lines).toContain('ConfigMap shop/shop, which no release applied');
});

it.each([
  ['this version', (next: Release) => next.objects, finalizer],
  ['k8sop 0.3', ofVersion03, 'example.com/custom'],
])('stops while an object has the finalizer of an installation of %s', async (_, objectsOf, name) => {
  await using t = await simulatedCluster();
  const installed = await release(finalizing);
  await applyAll(objectsOf(installed), t.cluster);
  await createShop(t, [name]);
  await expect(t.uninstall()).rejects.toMatchObject({
    code: 'UNINSTALL_BLOCKED',
    message: expect.stringContaining(`nothing would remove the finalizer ${name} from Shop default/main`),
  });
  expect(await existing(t, installed.objects)).toEqual(installed.objects.map(titleOf));
});

it('stops if the rollout that gives another installation the namespace has failed', async () => {
  await using t = await simulatedCluster();
  const store = { ...finalizing, DEPLOY_AS: 'store', ELECTION: 'lease' };
  await applyAll((await release(finalizing)).objects, t.cluster);
  await t.deploy(await release({ ...store, WATCH: 'shop' }));
  t.api.simulate({ image: 'shop:2' }, { pullFails: true });
  await expect(t.deploy(await release(store, { image: 'shop:2' }))).rejects.toThrow('ImagePullBackOff');
  await createShop(t, [finalizer]);
  await expect(t.uninstall()).rejects.toMatchObject({ code: 'UNINSTALL_BLOCKED' });
});

it('stops if no shard selects the namespace of an object with the finalizer', async () => {
  await using t = await simulatedCluster({ workloads: false });
  await applyAll((await release({ ...finalizing, SHARD: 'b' })).objects, t.cluster);
  await createShop(t, [finalizer]);
  await expect(t.uninstall()).rejects.toMatchObject({ code: 'UNINSTALL_BLOCKED' });
});

it('stops if the user may not list the roles of an operator with a finalizer, and warns for another operator', async () => {
  await using t = await simulatedCluster();
  t.api.inject({ verb: 'list', resource: 'clusterroles.rbac.authorization.k8s.io' }, { status: 403 });
  await applyAll((await release(finalizing)).objects, t.cluster);
  await expect(t.uninstall()).rejects.toThrow('cannot list ClusterRoles in all namespaces (forbidden)');
  await applyAll((await release({})).objects, t.cluster);
  await t.uninstall();
  expect(t.lines).toContain('warning: cannot list ClusterRoles in all namespaces (forbidden), so some may stay');
});

it('warns about an object that gets the finalizer while the pods stop', async () => {
  await using t = await simulatedCluster();
  t.api.simulate({}, { stopsAfter: '20s' });
  await t.deploy(await release(finalizing));
  const command = t.scheduler.start((process) => uninstall('shop', process, (line) => t.lines.push(line)));
  const created = new Promise((resolve) =>
    command.at({ writes: 1, seconds: 0 }, () => resolve(createShop(t, [finalizer]))),
  );
  await Promise.all([t.finish(command), created]);
  expect(t.lines.at(-1)).toContain(`remove the finalizer ${finalizer} from Shop default/main with kubectl edit`);
});

it("continues if the only finalizer is somebody else's", async () => {
  await using t = await simulatedCluster();
  await applyAll((await release(finalizing)).objects, t.cluster);
  await createShop(t, ['example.com/backup']);
  await t.uninstall();
  expect(await t.cluster.list(shops)).toHaveLength(1);
});

it.each([
  ['has no finalizer', {}],
  ['watches another namespace', { ...finalizing, WATCH: 'other' }],
  ['selects other namespaces', { ...finalizing, SHARD: 'b' }],
])('stops although another installation reconciles the kind, if that %s', async (_, env) => {
  await using t = await simulatedCluster();
  await applyAll([new Namespace('other').toJSON() as KubeObject, ...(await release(finalizing)).objects], t.cluster);
  await t.deploy(await release({ ...env, DEPLOY_AS: 'store' }));
  await createShop(t, [finalizer]);
  await expect(t.uninstall()).rejects.toMatchObject({ code: 'UNINSTALL_BLOCKED' });
});

it('removes the installation from before a rename, as the deploy advises', async () => {
  await using t = await simulatedCluster();
  const old = await release({ ...finalizing, VALIDATE: 'true' });
  await t.deploy(await release(finalizing));
  await createShop(t, [finalizer]);
  await t.deploy(old);
  await t.deploy(await release({ ...finalizing, DEPLOY_AS: 'store' }));
  expect(t.lines.at(-1)).toMatch(
    /^warning: ValidatingWebhookConfiguration shop .* k8sop uninstall --name shop --namespace shop$/,
  );
  await t.uninstall();
  expect(await existing(t, old.objects)).toEqual(kept);
  expect(await t.cluster.list(shops)).toHaveLength(1);
});

it('stops while objects need the conversion', async () => {
  await using t = await simulatedCluster();
  await t.deploy(await release({}));
  await createShop(t, []);
  await applyAll((await release({ STORED: 'v1' })).objects, t.cluster);
  await expect(t.uninstall()).rejects.toThrow('the operator converts Shop default/main, so nothing was removed');
});

it('leaves no conversion without pods, and the next deploy restores it', async () => {
  await using t = await simulatedCluster();
  const converting = await release({ STORED: 'v2' });
  const served = async (): Promise<unknown> =>
    (await t.cluster.list(CustomResourceDefinition)).map(({ spec }) => [
      spec.conversion?.strategy,
      ...spec.versions
        .filter((one) => one.served)
        .map(({ name }) => name)
        .sort(),
    ]);
  await t.deploy(converting);
  await t.uninstall();
  expect(await served()).toEqual([['None', 'v2']]);
  await t.deploy(converting);
  expect(await served()).toEqual([['Webhook', 'v1', 'v2']]);
});

it('lists the installations of the cluster if it finds none of the name', async () => {
  await using t = await simulatedCluster();
  await applyAll((await release({}, { namespace: 'default' })).objects, t.cluster);
  await expect(t.uninstall()).rejects.toThrow(
    'found no installation shop in the namespace shop; the cluster has:\n  --name shop --namespace default',
  );
});

it('leaves an installation of Helm to Helm', async () => {
  await using t = await simulatedCluster();
  await applyAll((await release({})).objects, t.cluster);
  const metadata = { annotations: { 'meta.helm.sh/release-name': 'shop' } };
  await t.cluster.client.mergePatch(Deployment, { namespace: 'shop', name: 'shop' }, { metadata }, { signal });
  await expect(t.uninstall()).rejects.toThrow('Helm manages Deployment shop/shop; uninstall with Helm');
});
