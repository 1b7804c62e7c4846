/** How `k8sop deploy` treats a change of Raft's volumes, and the pods of a deleted StatefulSet. */
import { PersistentVolumeClaim, Pod, StatefulSet } from '@k8sop/builders/kinds';
import { expect, it } from 'vitest';
import { release, signal, type SimulatedCluster, simulatedCluster, stepsFor } from './deployer.ts';

const raft = { ELECTION: 'raft' };
const key = { namespace: 'shop', name: 'shop' };

async function orphanPods({ cluster }: SimulatedCluster): Promise<void> {
  await cluster.client.delete(StatefulSet, key, { propagationPolicy: 'Orphan', signal });
  await expect.poll(() => cluster.list(StatefulSet)).toEqual([]);
}

async function podsAndClaims({ cluster }: SimulatedCluster): Promise<unknown[]> {
  const objects = [...(await cluster.list(Pod)), ...(await cluster.list(PersistentVolumeClaim))];
  return objects.map(({ metadata }) => metadata.uid);
}

it.each([
  [{ volumeSize: '2Gi' }, {}, "size: 2Gi → 1Gi; to keep it, set volumeSize: '2Gi'"],
  [{}, { storageClass: 'fast' }, 'class: the default → fast; to keep it, omit storageClass'],
])(
  'changes the volumes from %j to %j only in a new StatefulSet, which keeps pods and claims',
  async (from, to, message) => {
    await using t = await simulatedCluster();
    await t.deploy(await release(raft, from));
    const before = await podsAndClaims(t);
    const next = await release(raft, to);
    await expect(stepsFor(next, t.cluster)).rejects.toThrow(message);
    await orphanPods(t);
    await t.deploy(next);
    expect(await podsAndClaims(t)).toEqual(before);
  },
);

it('accepts the installed volumeSize in another unit', async () => {
  await using t = await simulatedCluster();
  await t.deploy(await release(raft));
  await expect(t.deploy(await release(raft, { volumeSize: '1024Mi' }))).resolves.toBeUndefined();
});

it('names the image of the adopted pods as the way back', async () => {
  await using t = await simulatedCluster();
  await t.deploy(await release(raft));
  await orphanPods(t);
  t.api.simulate({ image: 'shop:2' }, { pullFails: true });
  await expect(t.deploy(await release(raft, { image: 'shop:2' }))).rejects.toThrow('k8sop deploy --image shop:1');
});

it('does not adopt the pods of another Raft cluster', async () => {
  await using t = await simulatedCluster();
  await t.deploy(await release(raft));
  await orphanPods(t);
  const other = await release({ ...raft, NAME: 'cart', DEPLOY_AS: 'shop' });
  await expect(t.deploy(other)).rejects.toThrow('kubectl delete pod shop-0 --namespace shop');
  expect(await t.cluster.list(StatefulSet)).toEqual([]);
});

it('does not name the image of orphans that never ran as the way back', async () => {
  await using t = await simulatedCluster();
  const storageClass = 'absent';
  await expect(t.deploy(await release(raft, { storageClass }))).rejects.toThrow('shop-0 is pending');
  await orphanPods(t);
  await expect(t.deploy(await release(raft, { storageClass, image: 'shop:2' }))).rejects.toThrow('No earlier release');
});

it('warns of kept claims that differ from the settings', async () => {
  await using t = await simulatedCluster();
  await t.deploy(await release(raft));
  expect(t.lines.join()).not.toContain('data-shop-0');
  await t.uninstall();
  await t.deploy(await release(raft, { storageClass: 'fast', volumeSize: '5Gi' }));
  expect(t.lines.join()).toContain('data-shop-0 (1Gi, class standard)');
});
