/** The writes of `k8sop deploy` on a real control plane. It has no pods, so the test skips the waits for them. */
import type { KubeObject } from '@k8sop/builders';
import { CustomResourceDefinition } from '@k8sop/builders/kinds';
import { HttpKubeClient, openClusterAuth, systemClock } from '@k8sop/runtime';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Cluster, keyOf, titleOf } from '../../packages/k8sop/src/commands/deploy/cluster.ts';
import { isCrd, type Release } from '../../packages/k8sop/src/commands/deploy/installation.ts';
import { runSteps } from '../../packages/k8sop/src/commands/deploy/run-steps.ts';
import { applyAll, release, signal, stepsFor } from '../../packages/k8sop/test/deployer.ts';
import { type SharedControlPlane, sharedControlPlane } from '../harness/shared-control-plane.ts';

let plane: SharedControlPlane;
let cluster: Cluster;

beforeAll(async () => {
  plane = await sharedControlPlane();
  cluster = new Cluster(new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig: plane.kubeconfig }) }), signal);
});
afterAll(async () => {
  await cluster.client[Symbol.asyncDispose]();
  await plane[Symbol.asyncDispose]();
});

async function deploy(next: Release): Promise<void> {
  const steps = (await stepsFor(next, cluster)).filter(({ action }) => !/^await-(ready|ca-bundle)/.test(action));
  await runSteps(steps, cluster, { force: false, clock: systemClock, timeoutMs: 60_000, onProgress() {} });
}

it('applies each release, after which a dry run finds no change', async () => {
  const releases = [
    {},
    { VALIDATE: 'true', DEFAULT: 'true', SECRETS: 'true' },
    { ELECTION: 'lease', FIELD: 'comment' },
    { ELECTION: 'raft', VALIDATE: 'true' },
    {},
  ];
  for (const env of releases) {
    const next = await release({ NAME: 'deployed', ...env });
    await deploy(next);
    expect((await stepsFor(next, cluster)).map(({ action, object }) => `${action} ${titleOf(object)}`)).toEqual([
      `await-ready ${titleOf(next.workload)}`,
    ]);
  }
});

it('removes a conversion whose caBundle cert-manager owns', async () => {
  const converting = await release({ NAME: 'injected', STORED: 'v2' });
  const crd = converting.objects.find(isCrd) as KubeObject;
  await applyAll([crd], cluster);
  const caBundle = btoa(plane.access.ca);
  const patch = { spec: { conversion: { webhook: { clientConfig: { caBundle } } } } };
  await cluster.client.mergePatch(CustomResourceDefinition, keyOf(crd), patch, { fieldManager: 'cainjector', signal });
  const next = await release({ NAME: 'injected', VERSION: 'v2' });
  await deploy(next);
  expect(await cluster.get(crd)).toMatchObject({ spec: { conversion: { strategy: 'None' } } });
  expect(await stepsFor(next, cluster)).toHaveLength(1);
  await expect(stepsFor(converting, cluster)).resolves.toContainEqual({ action: 'apply', object: crd });
});
