import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { KubeObject } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { Deployment, Node } from '@k8sop/builders/kinds';
import { HttpKubeClient, openClusterAuth } from '@k8sop/runtime';
import { Type } from 'typebox';
import { expect, it } from 'vitest';
import { DevCluster } from '../src/commands/dev/dev-cluster.ts';

const thing = { group: 'example.com', version: 'v1', kind: 'Thing', spec: Type.Object({}) } as const;
const crdOf = (change: object): KubeObject => JSON.parse(JSON.stringify(customResource({ ...thing, ...change }).crd()));

it.each([
  { edit: 'a new field', change: { spec: Type.Object({ size: Type.Optional(Type.Integer()) }) }, left: 1 },
  { edit: 'another kind', change: { kind: 'Shop' }, left: 0 },
  { edit: 'another version', change: { version: 'v2' }, left: 0 },
  { edit: 'another scope', change: { scope: 'Cluster' }, left: 0 },
])('after $edit, k8sop dev keeps $left objects, despite a finalizer and a dead webhook', async ({ change, left }) => {
  await using cluster = await DevCluster.start();
  await using webhook = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(webhook, 'listening');
  const restart = async (crd: KubeObject): Promise<void> => {
    await cluster.removeReplacedKinds([crd]);
    await cluster.prepare([crd]);
  };
  await restart(crdOf({}));
  const metadata = { name: 'a', finalizers: ['example.com/finalizer'] };
  await cluster.apply({ apiVersion: 'example.com/v1', kind: 'Thing', metadata, spec: {} } as KubeObject);
  const hook = {
    name: 'things.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: { url: `https://127.0.0.1:${(webhook.address() as AddressInfo).port}` },
    rules: [{ apiGroups: ['example.com'], apiVersions: ['v1'], resources: ['things'], operations: ['*'] }],
  };
  const type = { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' };
  await cluster.apply({ ...type, metadata: { name: 'things' }, webhooks: [hook] } as KubeObject);

  await restart(crdOf(change));

  expect(await cluster.customResources()).toHaveLength(left);
});

it('names the kind of each forbidden request, and .owns() only for a request that an apply sends', async () => {
  await using cluster = await DevCluster.start();
  await using client = new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig: cluster.operatorKubeconfig }) });
  const { signal } = new AbortController();
  const manifest = Deployment.manifest('a', { metadata: { namespace: 'default' } });
  await expect(client.apply(Deployment, manifest, { fieldManager: 'a', signal })).rejects.toThrow('forbidden');
  await expect(client.listPage(Node, { signal })).rejects.toThrow('forbidden');

  expect(cluster.missingPermissions()).toEqual([
    "patch deployments.apps: it needs .owns(Deployment) if it applies such children, or else .uses(Deployment, ['patch', 'create'])",
    "list nodes: it needs .uses(Node, ['list'])",
  ]);
});
