/** A plan for a cluster that raises small CPU requests. Invariant `no-false-all-clear`. */
import { ConfigMap, Container, Deployment, Resources } from '@k8sop/builders';
import { Operator } from '@k8sop/operator-core';
import { type OperatorTest, planUpdate } from '@k8sop/operator-tools/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const shop = (cpu: string, image = 'shop:1') =>
  new Deployment('shop').replicas(2).container(new Container('app', image).resources(new Resources().cpuRequest(cpu)));
const release = (...manifests: ReturnType<typeof shop>[]) =>
  Operator.for(ConfigMap)
    .owns(Deployment)
    .reconcile(async (ctx) => {
      for (const manifest of manifests) await ctx.apply(manifest);
    });

async function clusterOf(operator: ReturnType<typeof release>): Promise<OperatorTest> {
  const cluster = await testOperator(operator, { within: '30s', workloads: true });
  const apiVersion = 'admissionregistration.k8s.io/v1';
  const rule = {
    apiGroups: ['apps'],
    apiVersions: ['v1'],
    operations: ['CREATE', 'UPDATE'],
    resources: ['deployments'],
  };
  const expression =
    "[JSONPatch{op: 'replace', path: '/spec/template/spec/containers/0/resources/requests/cpu', value: '250m'}]";
  const mutations = [{ patchType: 'JSONPatch', jsonPatch: { expression } }];
  for (const [kind, spec] of Object.entries({
    MutatingAdmissionPolicy: { matchConstraints: { resourceRules: [rule] }, mutations, reinvocationPolicy: 'Never' },
    MutatingAdmissionPolicyBinding: { policyName: 'minimum' },
  }))
    await cluster.apply({ apiVersion, kind, metadata: { name: 'minimum' }, spec });
  await cluster.apply(new ConfigMap('shop'));
  await cluster.until(Deployment, 'shop', ({ status }) => status?.readyReplicas === 2);
  await cluster.idle();
  return cluster;
}

async function actionsOf(next: ReturnType<typeof release>, from: OperatorTest, serverDryRun = true): Promise<string[]> {
  const { findings } = await planUpdate(next, { from, for: '1s', serverDryRun });
  return findings
    .filter(({ subject }) => subject?.kind === 'Deployment' && subject.name === 'shop')
    .map(({ action }) => action);
}

let t: OperatorTest;
beforeAll(async () => void (t = await clusterOf(release(shop('10m')))));
afterAll(() => t[Symbol.asyncDispose]());

it.each([
  ['nothing for the installed release', [shop('10m')], []],
  ['only the change for more replicas', [shop('10m').replicas(3)], ['changes']],
  ['a scale-down', [shop('10m').replicas(1)], ['scales-down']],
  ['an annotation that is not known to be harmless', [shop('10m').annotation('team', 'a')], ['unknown']],
  ['a restart for another image', [shop('10m', 'shop:2')], ['restarts']],
  ['a restart if a second write follows', [shop('10m'), shop('10m', 'shop:2')], ['restarts']],
])('with a server dry run, reports %s', async (_name, manifests, actions) => {
  expect(await actionsOf(release(...manifests), t)).toEqual(actions);
});

it('reports a restart without a dry run', async () => {
  expect(await actionsOf(release(shop('10m')), t, false)).toEqual(['restarts']);
});

it("does not believe a dry run that the installed release's mutator may have changed", async () => {
  const pinning = release(shop('10m', 'shop:2')).mutate(
    Deployment,
    { on: ['CREATE', 'UPDATE'], failurePolicy: 'Ignore' },
    ({ object }) => {
      Object(object).spec.template.spec.containers[0].image = 'shop:1';
    },
  );
  await using pinned = await clusterOf(pinning);
  expect(await actionsOf(release(shop('10m', 'shop:2')), pinned)).toContain('restarts');
});
