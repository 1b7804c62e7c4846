import { describe, expect, it } from 'vitest';
import { startApiServer, type StoredChange } from '../src/index.ts';
import { schemaReader } from '../src/internal.ts';
import { ApiClient } from './api-client.ts';

const crd = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'shops.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { kind: 'Shop', plural: 'shops' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: {
            type: 'object',
            properties: {
              spec: {
                type: 'object',
                properties: { size: { type: 'integer', minimum: 1 }, tier: { type: 'string', default: 'free' } },
              },
            },
          },
        },
      },
    ],
  },
};
const shop = {
  apiVersion: 'example.com/v1',
  kind: 'Shop',
  metadata: { name: 'a', namespace: 'default', uid: 'shop-uid', resourceVersion: '7', generation: 4 },
  spec: { size: 0, tier: 'gold' },
};
const serviceOf = (name: string, owner: { readonly apiVersion: string; readonly kind: string; uid: string }) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: {
    name,
    namespace: 'default',
    uid: `${name}-uid`,
    resourceVersion: '900001',
    creationTimestamp: '2021-03-04T05:06:07Z',
    ownerReferences: [{ ...owner, name: 'a' }],
    managedFields: [{ manager: 'old', operation: 'Apply', apiVersion: 'v1', fieldsType: 'FieldsV1', fieldsV1: {} }],
  },
  spec: { clusterIP: '172.20.3.4', ports: [{ port: 80 }] },
  status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } },
});
const owned = serviceOf('owned', { apiVersion: 'example.com/v1', kind: 'Shop', uid: 'shop-uid' });
const foreign = serviceOf('foreign', { apiVersion: 'apps/v1', kind: 'Deployment', uid: 'not-copied' });
const services = '/api/v1/namespaces/default/services';
const shops = '/apis/example.com/v1/namespaces/default/shops';

describe('option objects', () => {
  it('serves copies verbatim, even those that admission would reject, and continues their revisions', async () => {
    await using api = await startApiServer({ objects: [owned, shop, crd] });
    await using client = new ApiClient(api);
    expect((await client.get(`${services}/owned`)).body).toEqual(owned);
    expect((await client.get(`${shops}/a`)).body).toEqual(shop);
    const { body } = await client.merge(`${shops}/a`, { spec: { size: 2 } });
    expect(body.metadata.generation).toBe(5);
    expect(Number(body.metadata.resourceVersion)).toBeGreaterThan(900_001);
  });

  it.each([
    [
      'another range',
      { clusterIP: '172.20.3.4', clusterIPs: ['172.20.3.4'], ipFamilies: ['IPv4'], ipFamilyPolicy: 'SingleStack' },
    ],
    ['IPv6', { clusterIP: 'fd00::7', clusterIPs: ['fd00::7'], ipFamilies: ['IPv6'], ipFamilyPolicy: 'SingleStack' }],
    [
      'both families',
      {
        clusterIP: '172.20.3.4',
        clusterIPs: ['172.20.3.4', 'fd00::7'],
        ipFamilies: ['IPv4', 'IPv6'],
        ipFamilyPolicy: 'RequireDualStack',
      },
    ],
  ])('keeps the addresses and node port of a copied Service with %s when it is updated', async (_, addresses) => {
    const spec = { ...addresses, type: 'NodePort', ports: [{ port: 80, nodePort: 8080 }] };
    await using api = await startApiServer({ objects: [{ ...foreign, spec, status: {} }] });
    await using client = new ApiClient(api);
    const { body } = await client.merge(`${services}/foreign`, { metadata: { labels: { version: '2' } } });
    expect(body).toMatchObject({ metadata: { labels: { version: '2' } }, spec });
  });

  it('collects the dependents of a deleted owner, and keeps those whose owner was not copied', async () => {
    const changes: StoredChange[] = [];
    await using api = await startApiServer({
      objects: [crd, shop, owned, foreign],
      onChange: (change) => changes.push(change),
    });
    await using client = new ApiClient(api);
    await client.delete(`${shops}/a`);
    await expect.poll(async () => (await client.get(`${services}/owned`)).status).toBe(404);
    expect((await client.get(`${services}/foreign`)).body).toEqual(foreign);
    expect(changes.filter(({ after }) => after === undefined).map(({ before }) => before)).toEqual([shop, owned]);
  });

  it.each([
    [[shop], 'option objects has Shop default/a of example.com/v1: add the CRD of that kind'],
    [[owned, owned], 'option objects has Service default/owned twice: remove one of them'],
  ])('rejects objects that it cannot load', async (objects, message) => {
    await expect(startApiServer({ objects })).rejects.toMatchObject({ code: 'APISERVER_OPTION_INVALID', message });
  });
});

describe('schemaReader', () => {
  it('prunes, defaults and validates a stored object', () => {
    expect(schemaReader(crd)({ ...shop, spec: { size: 0, legacy: true } })).toEqual({
      object: { ...shop, spec: { size: 0, tier: 'free' } },
      errors: ['spec.size: Invalid value: 0: spec.size in body should be greater than or equal to 1'],
    });
  });

  it('returns undefined for a version that the CRD does not have', () => {
    expect(schemaReader(crd)({ ...shop, apiVersion: 'example.com/v0' })).toBeUndefined();
  });
});
