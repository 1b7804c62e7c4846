/** A plan shows the hand edits that the operator would revert when it starts. */
import { ConfigMap, Container, Deployment, Volume } from '@k8sop/builders';
import { Operator } from '@k8sop/operator-core';
import { planUpdate } from '@k8sop/operator-tools/testing';
import { HttpKubeClient } from '@k8sop/runtime';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const shop = new Deployment('shop')
  .container(new Container('app', 'shop:1').volumeMount('data', '/data'))
  .volume(Volume.emptyDir('data'));
const release = (isApplying: () => boolean) =>
  Operator.for(ConfigMap)
    .owns(Deployment)
    .reconcile(async (ctx) => {
      if (isApplying()) await ctx.apply(shop);
    });

it('reports the restart that restores an emptyDir in place of a claim', async () => {
  let isApplying = true;
  await using t = await testOperator(release(() => isApplying));
  await t.apply(new ConfigMap('shop'));
  await t.until(Deployment, 'shop');
  await t.idle();
  isApplying = false;
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const credentials = {
    server: t.api.url,
    tls: { ca: t.api.ca },
    headers: { authorization: `Bearer ${t.api.token('tester')}` },
  };
  await using person = new HttpKubeClient({
    auth: { credentials: async () => credentials, refresh: async () => false },
  });
  const options = { fieldManager: 'kubectl-edit', signal: new AbortController().signal };
  await person.mergePatch(
    Deployment,
    { namespace: 'default', name: 'shop' },
    { spec: { template: { spec: { volumes } } } },
    options,
  );
  const next = release(() => true);
  const { findings } = await planUpdate(next, { from: t, for: '1s' });
  const restart = findings.find(({ action }) => action === 'restarts');
  expect(JSON.stringify(restart)).toContain('volumes[data].persistentVolumeClaim removed');
});
