/** How a cluster treats empty lists and maps, and status that is written without some of its fields. */
import { expect, it } from 'vitest';
import type { ApiResponse } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const { client } = await serveTests();
const core = '/api/v1/namespaces/default';

function apply(path: string, body: object): Promise<ApiResponse> {
  const headers = { 'content-type': 'application/apply-patch+yaml' };
  return client.send('PATCH', `${path}?fieldManager=test`, { body, headers });
}

it('a NetworkPolicy with an empty list changes with every write', async () => {
  const path = '/apis/networking.k8s.io/v1/namespaces/default/networkpolicies/closed';
  const policy = (spec: object): object => ({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'closed' },
    spec: { podSelector: {}, policyTypes: ['Ingress'], ...spec },
  });
  const generations = [];
  for (const spec of [{ ingress: [] }, { ingress: [] }, { podSelector: { matchLabels: {} } }, {}]) {
    generations.push((await apply(path, policy(spec))).body.metadata.generation);
  }
  expect(generations).toEqual([1, 2, 3, 3]);
  expect((await client.merge(path, { spec: { ingress: [] } })).body.metadata.generation).toBe(4);
});

it('an immutable Secret without data rejects empty data', async () => {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'fixed' }, immutable: true };
  expect((await apply(`${core}/secrets/fixed`, { ...secret, data: {} })).status).toBe(201);
  const rejected = await apply(`${core}/secrets/fixed`, { ...secret, data: {} });
  expect(rejected.body.message).toContain('data: Forbidden: field is immutable');
  expect((await apply(`${core}/secrets/fixed`, secret)).status).toBe(200);
});

it('a PUT to the status of a missing Service creates it, without a cluster IP', async () => {
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'back' }, spec: { ports: [{ port: 80 }] } };
  const created = await client.put(`${core}/services/back/status`, service);
  expect([created.status, created.body.spec.clusterIP]).toEqual([201, undefined]);
});

it('a replaced status keeps the fields that the server sets', async () => {
  const pod = { metadata: { name: 'a' }, spec: { containers: [{ name: 'a', image: 'a' }] } };
  await client.create(`${core}/pods`, pod);
  const running = await client.put(`${core}/pods/a/status`, { ...pod, status: { phase: 'Running' } });
  expect(running.body.status).toEqual({ phase: 'Running', qosClass: 'BestEffort' });
  const namespace = await client.put('/api/v1/namespaces/default/status', { metadata: { name: 'default' } });
  expect(namespace.body.status).toEqual({ phase: 'Active' });
});

it('deleting a claim returns the object', async () => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  await client.create(`${core}/persistentvolumeclaims`, { metadata: { name: 'disk' }, spec });
  expect((await client.delete(`${core}/persistentvolumeclaims/disk`)).body.kind).toBe('PersistentVolumeClaim');
});
