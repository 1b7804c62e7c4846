/**
 * CertificateSigningRequests (`kubectl certificate approve`): who may approve, and what the issued certificate allows.
 */
import { webcrypto } from 'node:crypto';
import 'reflect-metadata';
import { Pkcs10CertificateRequestGenerator } from '@peculiar/x509';
import { Agent, request } from 'undici';
import { beforeAll, expect, it } from 'vitest';
import type { ApiResponse } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const { api, client } = await serveTests({
  auth: 'rbac',
  tokens: { admin: { name: 'admin', groups: ['system:masters'] }, ann: { name: 'ann' } },
});
const requests = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
const approved = { status: { conditions: [{ type: 'Approved', status: 'True', reason: 'Known', message: '' }] } };
const signerName = 'kubernetes.io/kube-apiserver-client';
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);

beforeAll(async () => {
  const subject = 'CN=carol, O=devs';
  const asked = await Pkcs10CertificateRequestGenerator.create({ name: subject, keys, signingAlgorithm: algorithm });
  const spec = { request: Buffer.from(asked.toString('pem')).toString('base64'), signerName, usages: ['client auth'] };
  await client.create(requests, { metadata: { name: 'carol' }, spec: { ...spec, username: 'mallory' } });
});

it('the server sets username and groups to those of the requester', async () => {
  const { spec } = (await client.get(`${requests}/carol`)).body;
  expect([spec.username, spec.groups]).toEqual(['admin', ['system:masters', 'system:authenticated']]);
});

it('approving also requires the approve permission on the signer', async () => {
  const rbac = '/apis/rbac.authorization.k8s.io/v1';
  const rules = [
    { apiGroups: ['certificates.k8s.io'], resources: ['certificatesigningrequests/approval'], verbs: ['patch'] },
  ];
  await client.create(`${rbac}/clusterroles`, { metadata: { name: 'decide' }, rules });
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'decide' };
  const subjects = [{ kind: 'User', name: 'ann' }];
  await client.create(`${rbac}/clusterrolebindings`, { metadata: { name: 'decide' }, roleRef, subjects });
  const { status, body } = await client.merge(`${requests}/carol/approval`, approved, { token: 'ann' });
  expect(status).toBe(403);
  expect(body.message).toContain(`user not permitted to approve requests with signerName "${signerName}"`);
});

it('an approved request is signed, and its certificate authenticates its subject, taking precedence over a token', async () => {
  expect((await client.merge(`${requests}/carol/approval`, approved)).status).toBe(200);
  const read = (): Promise<ApiResponse> => client.get(`${requests}/carol`);
  await expect.poll(async () => (await read()).body.status.certificate, { interval: 5, timeout: 10_000 }).toBeDefined();
  const cert = Buffer.from((await read()).body.status.certificate, 'base64').toString();
  const pkcs8 = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey)).toString('base64');
  const key = `-----BEGIN PRIVATE KEY-----\n${pkcs8}\n-----END PRIVATE KEY-----\n`;
  const dispatcher = new Agent({ connect: { ca: api.ca, cert, key } });
  const response = await request(`${api.url}/apis/authentication.k8s.io/v1/selfsubjectreviews`, {
    method: 'POST',
    dispatcher,
    headers: { 'content-type': 'application/json', authorization: `Bearer ${api.token('admin')}` },
    body: '{}',
  });
  const { status } = (await response.body.json()) as { status: object };
  await dispatcher.destroy();
  expect(status).toEqual({ userInfo: { username: 'carol', groups: ['devs', 'system:authenticated'] } });
});
