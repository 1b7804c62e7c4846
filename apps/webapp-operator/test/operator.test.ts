import { Deployment, Service } from '@k8sop/builders';
import { checkRecovery, checkSpecs, testOperator } from '@k8sop/operator/testing';
import { expect, it } from 'vitest';
import { operator, WebApp } from '../src/operator.ts';

const shop = (replicas: number) => WebApp.manifest('shop', { spec: { image: 'nginx:1', replicas } });
// The operator gets only the RBAC permissions of its manifests. Pods become ready on a simulated node.
// Each namespace has the ServiceAccount `default`, as in a real cluster.
const options = { within: '10s', rights: 'manifests', workloads: true, serviceAccounts: true } as const;

it('turns a WebApp into a Deployment and a Service, and applies its edits', async () => {
  await using t = await testOperator(operator, options);
  await t.apply(shop(2));
  await t.until(Deployment, 'shop', ({ spec }) => spec?.replicas === 2);
  await t.until(Service, 'shop');
  const { status } = await t.until(WebApp, 'shop', (app) => app.status?.conditions?.[0]?.status === 'True');
  expect(status).toMatchObject({ image: 'nginx:1', conditions: [{ type: 'Ready', reason: 'RolledOut' }] });
  await t.apply(shop(5));
  await t.until(Deployment, 'shop', ({ spec }) => spec?.replicas === 5);
});

it('recreates a deleted Deployment, and finalizes a deleted WebApp', async () => {
  await using t = await testOperator(operator, options);
  await t.apply(shop(2));
  const { metadata } = await t.until(Deployment, 'shop');
  await t.delete(Deployment, 'shop');
  const replaced = await t.until(Deployment, 'shop', (now) => now.metadata.uid !== metadata.uid);
  expect(replaced.spec?.replicas).toBe(2);
  await t.delete(WebApp, 'shop');
  await t.untilGone(WebApp, 'shop');
  await t.untilGone(Deployment, 'shop');
});

// Runs the scenario once for each crash, failed request, outage and race. Every run must end as the run without a fault does.
it('recovers from faults while a WebApp is created and scaled', { timeout: 300_000 }, async () => {
  await checkRecovery(
    operator,
    async (t) => {
      await t.apply(shop(2));
      await t.apply(shop(1));
    },
    { serviceAccounts: true },
  );
});

// Changes each field in turn. A changed WebApp must end as a new one with the same spec does.
it('applies every change of the spec', async () => {
  const { fieldsWithoutEffect } = await checkSpecs(operator, shop(2), options);
  expect(fieldsWithoutEffect).toEqual([]);
});
