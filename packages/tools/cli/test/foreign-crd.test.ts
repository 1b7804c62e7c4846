import type { KubeObject } from '@k8sop/builders';
import { type AnyKind, customResource, Operator, Type } from '@k8sop/operator';
import { describe, expect, it } from 'vitest';
import { resourceOf } from '../src/commands/installation/cluster.ts';
import { releaseOf } from '../src/commands/installation/installation.ts';
import { applyAll, signal, simulatedCluster, stepsFor } from './deployer.ts';

const kindWith = (fields: Parameters<typeof Type.Object>[0], version = 'v1') =>
  customResource({ group: 'example.org', version, kind: 'Issuer', spec: Type.Object(fields) });
const name = Type.String();
const nested = (item: ReturnType<typeof Type.Object>) => ({ list: Type.Array(item), map: Type.Record(name, item) });
const Whole = kindWith({ name, url: name, ...nested(Type.Object({ name, key: name })) });
const Partial = kindWith({ name, ...nested(Type.Object({ name })) });
const releaseWith = async (kind: typeof Whole, installation = 'shop') =>
  releaseOf(
    await Operator.for(kind)
      .reconcile(async () => {})
      .manifests({ image: 'shop:1', name: installation }),
  );
const loss = /would lose (spec\.(url|list\[\]\.key|map\.\*\.key)(, |\.\n)){3}.*k8sop-manifests types/s;

describe("a deploy over a CRD that is not the installation's", () => {
  it.each(['kubectl', 'kubectl-client-side-apply', 'argocd-controller'])(
    'names the fields that it would take from %s, and does not advise force',
    async (fieldManager) => {
      await using t = await simulatedCluster();
      const crd = Whole.crd().toJSON() as KubeObject;
      await t.cluster.client.apply(resourceOf(crd), crd, { fieldManager, signal });
      const message = await stepsFor(await releaseWith(Partial), t.cluster).catch(String);
      expect(message).toMatch(loss);
      expect(message).not.toContain('--force-conflicts');
    },
  );

  it('is rejected for that of another k8sop operator, unless it loses nothing or is forced', async () => {
    await using t = await simulatedCluster();
    await applyAll((await releaseWith(Whole, 'other')).objects, t.cluster);
    await expect(stepsFor(await releaseWith(Partial), t.cluster)).rejects.toThrow(loss);
    await expect(stepsFor(await releaseWith(kindWith({}, 'v2')), t.cluster)).rejects.toThrow(
      'would lose the version v1.',
    );
    expect(await stepsFor(await releaseWith(Whole), t.cluster)).not.toEqual([]);
    expect(await stepsFor(await releaseWith(Partial), t.cluster, true)).not.toEqual([]);
  });
});

it.each(['first', 'last'])('lets the shard that has deployed %s drop a field', async (shard) => {
  await using t = await simulatedCluster();
  for (const one of ['first', 'last']) await applyAll((await releaseWith(Whole, one)).objects, t.cluster);
  expect(await stepsFor(await releaseWith(Partial, shard), t.cluster)).not.toEqual([]);
});

it("does not take another operator's CRD for its own because an earlier release has watched it", async () => {
  await using t = await simulatedCluster();
  const Site = customResource({ group: 'example.org', version: 'v1', kind: 'Site', spec: Type.Object({}) });
  const watching = async (kind: AnyKind) =>
    releaseOf(
      await Operator.for(Site)
        .reconcile(async () => {})
        .watches(kind, () => [])
        .manifests({ image: 'shop:1' }),
    );
  await applyAll((await releaseWith(Whole, 'other')).objects, t.cluster);
  await applyAll(
    (await watching({ apiVersion: 'example.org/v1', kind: 'Issuer', plural: 'issuers', namespaced: true })).objects,
    t.cluster,
  );
  await expect(stepsFor(await watching(Partial), t.cluster)).rejects.toThrow(loss);
});
