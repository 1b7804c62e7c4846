/** ServiceAccounts: the defaults of each namespace, and their tokens. */
import { createPublicKey, verify } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import { manualClock } from '../src/index.ts';
import type { ApiResponse } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const clock = manualClock();
const { api, client } = await serveTests({ serviceAccounts: true, auth: 'rbac', clock });
const core = '/api/v1/namespaces/team';
const container = { name: 'c', image: 'i' };

beforeAll(async () => {
  await client.create('/api/v1/namespaces', { metadata: { name: 'team' } });
});

describe('each namespace', () => {
  it('has a default ServiceAccount and kube-root-ca.crt, which are restored when they are deleted or changed', async () => {
    const has = async (): Promise<unknown[]> => [
      (await client.get(`${core}/serviceaccounts/default`)).status,
      (await client.get(`${core}/configmaps/kube-root-ca.crt`)).body.data,
    ];
    const both = [200, { 'ca.crt': api.ca }];
    await expect.poll(has, { interval: 5 }).toEqual(both);
    const [listed] = (await client.get(`${core}/serviceaccounts`)).body.items;
    expect(Object.keys(listed)).toEqual(['metadata']); // list items have no apiVersion and kind
    await client.delete(`${core}/serviceaccounts/default`);
    await client.merge(`${core}/configmaps/kube-root-ca.crt`, { data: { 'ca.crt': 'other' } });
    await expect.poll(has, { interval: 5 }).toEqual(both);
  });

  it('can be deleted with them', async () => {
    await client.create('/api/v1/namespaces', { metadata: { name: 'short' } });
    await client.delete('/api/v1/namespaces/short');
    await expect.poll(async () => (await client.get('/api/v1/namespaces/short')).status, { interval: 5 }).toBe(404);
  });

  it('rejects pods whose ServiceAccount does not exist', async () => {
    const spec = { serviceAccountName: 'nobody', containers: [container] };
    const { status, body } = await client.create(`${core}/pods`, { metadata: { name: 'p' }, spec });
    expect([status, body.message]).toEqual([
      403,
      'pods "p" is forbidden: error looking up service account team/nobody: serviceaccount "nobody" not found',
    ]);
  });
});

describe('tokens', () => {
  const token = `${core}/serviceaccounts/worker/token`;
  const whoIs = (text: string, spec: object = {}): Promise<ApiResponse> =>
    client.create('/apis/authentication.k8s.io/v1/tokenreviews', { spec: { token: text, ...spec } });
  beforeAll(async () => {
    await client.create(`${core}/serviceaccounts`, { metadata: { name: 'worker' } });
  });

  it('have the RBAC permissions of their ServiceAccount', async () => {
    const { body } = await client.create(token, {});
    const rbac = '/apis/rbac.authorization.k8s.io/v1/namespaces/team/rolebindings';
    const pods = (): Promise<ApiResponse> => client.get(`${core}/pods`, { token: body.status.token });
    expect((await pods()).body.message).toContain('User "system:serviceaccount:team:worker" cannot list');
    await client.create(rbac, {
      metadata: { name: 'worker' },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
      subjects: [{ kind: 'ServiceAccount', name: 'worker' }],
    });
    expect((await pods()).status).toBe(200);
  });

  it('are in the kubeconfig of a ServiceAccount', () => {
    const user = 'system:serviceaccount:team:worker';
    expect(api.kubeconfig(user)).toMatch(/token: eyJ[^]*namespace: team/);
    expect(() => api.token(`${user}s`)).toThrow('no token belongs to user');
  });

  it('expire after expirationSeconds', async () => {
    const { body } = await client.create(token, { spec: { expirationSeconds: 600 } });
    const isGood = async (): Promise<boolean> => (await whoIs(body.status.token)).body.status.authenticated === true;
    expect(await isGood()).toBe(true);
    await clock.advance('599s');
    expect(await isGood()).toBe(true);
    await clock.advance('1s');
    expect(await isGood()).toBe(false);
  });

  it('need a valid expirationSeconds', async () => {
    expect(await client.create(token, { spec: { expirationSeconds: '1h' } })).toMatchObject({ status: 400 });
    expect(await client.create(token, { spec: { expirationSeconds: 60 } })).toMatchObject({ status: 422 });
  });

  it('are invalidated with their ServiceAccount, even if it is recreated under the same name', async () => {
    const account = { metadata: { name: 'brief' } };
    await client.create(`${core}/serviceaccounts`, account);
    const { body } = await client.create(`${core}/serviceaccounts/brief/token`, {});
    await client.delete(`${core}/serviceaccounts/brief`);
    await client.create(`${core}/serviceaccounts`, account);
    expect((await client.get('/api', { token: body.status.token })).status).toBe(401);
  });

  it('are invalidated with the pod that they are bound to', async () => {
    const spec = { serviceAccountName: 'worker', containers: [container] };
    await client.create(`${core}/pods`, { metadata: { name: 'bound' }, spec });
    const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name: 'bound' };
    const { body } = await client.create(token, { spec: { boundObjectRef } });
    const { extra } = (await whoIs(body.status.token)).body.status.user;
    expect(extra['authentication.kubernetes.io/pod-name']).toEqual(['bound']);
    await client.delete(`${core}/pods/bound`);
    expect((await whoIs(body.status.token)).body.status.authenticated).toBeUndefined();
  });

  it('populate legacy token Secrets, and are invalidated with them', async () => {
    const annotations = { 'kubernetes.io/service-account.name': 'worker' };
    const secret = { metadata: { name: 'old', annotations }, type: 'kubernetes.io/service-account-token' };
    await client.create(`${core}/secrets`, secret);
    const read = async (): Promise<string | undefined> => (await client.get(`${core}/secrets/old`)).body.data?.token;
    await expect.poll(read, { interval: 5 }).toBeDefined();
    const text = Buffer.from(String(await read()), 'base64').toString();
    expect((await whoIs(text)).body.status.user.username).toBe('system:serviceaccount:team:worker');
    await client.delete(`${core}/secrets/old`);
    expect((await whoIs(text)).body.status.authenticated).toBeUndefined();
  });

  it('for another audience are rejected here, and can be verified with the published key', async () => {
    const { body } = await client.create(token, { spec: { audiences: ['vault'] } });
    const text: string = body.status.token;
    expect((await client.get('/api', { token: text })).status).toBe(401);
    expect((await whoIs(text, { audiences: ['vault', 'x'] })).body.status.audiences).toEqual(['vault']);
    const [header = '', payload = '', signature = ''] = text.split('.');
    const { keys } = JSON.parse((await client.get('/openid/v1/jwks')).body);
    const key = { key: createPublicKey({ key: keys[0], format: 'jwk' }), dsaEncoding: 'ieee-p1363' } as const;
    const signed = Buffer.from(`${header}.${payload}`);
    expect(verify('sha256', signed, key, Buffer.from(signature, 'base64url'))).toBe(true);
    const forged = `${header}.${payload.slice(0, -2)}.${signature}`;
    expect((await whoIs(forged, { audiences: ['vault'] })).body.status).toEqual({
      user: {},
      error: 'invalid bearer token',
    });
  });
});
