import assert from 'node:assert/strict';
import { Deployment } from '@k8sop/builders';
import { testOperator } from '@k8sop/operator/testing';
import { operator, WebApp } from './operator.ts';

await using t = await testOperator(operator, { within: '30s', serviceAccounts: true });
await t.apply(WebApp.manifest('shop', { spec: { image: 'nginx', replicas: 2 } }));
const deployment = await t.until(Deployment, 'shop');
assert.equal(deployment.spec?.replicas, 2);
assert.deepEqual(t.writes(), ['patch deployments.apps default/shop']);
