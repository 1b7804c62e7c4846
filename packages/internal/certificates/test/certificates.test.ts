/** The renewal of the webhooks' Secret over the years. `e2e/test/webhooks.test.ts` rotates them in a cluster. */
import { KeyObject, X509Certificate } from 'node:crypto';
import { HttpKubeClient, openClusterAuth } from '@k8sop/runtime';
import { noMetrics, silentLogger, systemClock } from '@k8sop/runtime/internal';
import { describe, expect, it, vi } from 'vitest';
import { CertificateKeeper } from '../src/certificate-keeper.ts';
import { type Certificates, expiryOf, parseCertificates, renew, secretDataOf } from '../src/renewal.ts';
import { issueCa, issueLeaf, type KeyPair } from '../src/issue-certificate.ts';
import { TestCluster } from '../../../tools/apiserver/test/harness/test-cluster.ts';

const dayMs = 86_400_000;
const startMs = Date.parse('2030-01-01T00:00:00Z');
const hosts = ['shop-webhooks.shop.svc'];
const at = (day: number, isSettled = true) => ({ hosts, nowMs: startMs + day * dayMs, isSettled });
const first = await renew(undefined, undefined, at(0));

async function selfSigned(): Promise<KeyPair> {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const keys = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const { X509CertificateGenerator: generator } = await import('@peculiar/x509');
  const certificate = await generator.createSelfSigned({
    name: 'CN=another issuer',
    keys,
    signingAlgorithm: algorithm,
  });
  const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString();
  return { certificate: certificate.toString('pem'), key };
}

function trusts({ ca, retiring }: Certificates, { leaf }: Certificates): boolean {
  const certificate = new X509Certificate(leaf.certificate);
  return [ca.certificate, ...retiring].some((issuer) => certificate.verify(new X509Certificate(issuer).publicKey));
}

it('renews the leaf 30 days before it expires, and keeps the CA', async () => {
  expect(await renew(first, first, at(59))).toBe(first);
  const renewed = await renew(first, first, at(61));
  expect(expiryOf(renewed.leaf.certificate)).toBe(at(151).nowMs);
  expect(secretDataOf(renewed)['ca.crt']).toBe(secretDataOf(first)['ca.crt']);
});

it('rotates the CA in its last year, in settled steps that each trust the leaf before and after', async () => {
  const old = await renew(first, first, at(3280));
  const both = await renew(old, old, at(3290));
  expect(await renew(both, both, at(3290, false))).toBe(both);
  const switched = await renew(both, both, at(3290));
  expect(await renew(switched, switched, at(3290, false))).toBe(switched);
  const done = await renew(switched, switched, at(3290));
  expect([both, switched, done].map(({ retiring }) => retiring.length)).toEqual([1, 1, 0]);
  expect([trusts(old, both), trusts(both, switched), trusts(switched, both), trusts(done, switched)]).not.toContain(
    false,
  );
  expect(trusts(done, old)).toBe(false);
});

it('replaces a leaf for another host immediately, and everything once the CA has expired', async () => {
  const moved = await renew(first, undefined, { ...at(1, false), hosts: ['other.svc'] });
  expect(new X509Certificate(moved.leaf.certificate).checkHost('other.svc')).toBe('other.svc');
  const late = await renew(first, undefined, at(4000, false));
  expect([trusts(late, late), trusts(late, first)]).toEqual([true, false]);
});

it.each([
  ['10.0.0.1', '10.0.0.2'],
  ['fd00::1', 'fd00::2'],
  ['10.0.0.1', 'node-2.example.com'],
  ['*.old.shop.svc', '*.new.shop.svc'],
])('replicas at %s and %s agree on one certificate, also after a renewal', async (...addresses) => {
  let stored = first;
  for (const day of [1, 70]) {
    const views = addresses.map((address) => ({ ...at(day), hosts: [...hosts, address] }));
    for (const view of [...views, ...views]) stored = await renew(stored, stored, view);
    for (const view of views) expect(await renew(stored, stored, view)).toBe(stored);
  }
});

it('reads what it wrote, and nothing that is incomplete or does not fit together', () => {
  const data = secretDataOf(first);
  expect(parseCertificates(data)).toEqual(first);
  expect(parseCertificates({ ...data, 'ca.key': data['tls.key'] as string })).toBeUndefined();
  expect(parseCertificates({ ...data, 'tls.crt': btoa('garbage') })).toBeUndefined();
  expect(parseCertificates(undefined)).toBeUndefined();
});

it('waits for a Secret that another program manages, presents each of its certificates, and writes nothing', async () => {
  await using cluster = await TestCluster.start();
  await using client = new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig: cluster.kubeconfig }) });
  const presented: string[] = [];
  const secret = { namespace: 'default', name: 'tls' };
  await using keeper = new CertificateKeeper(
    {
      secret,
      hosts,
      targets: [],
      isExternal: true,
      isOurs: () => true,
      present: (leaf) => presented.push(leaf.certificate),
    },
    { client, clock: systemClock, logger: silentLogger, metrics: noMetrics },
  );
  keeper.start();
  const eventually = (check: () => void): Promise<void> => vi.waitFor(check, { timeout: 30_000 });
  await eventually(() => expect(keeper.waitsFor).toMatch(/Secret default\/tls has no valid tls.crt/));
  const path = '/api/v1/namespaces/default/secrets';
  await cluster.create(path, { metadata: secret, data: secretDataOf(first) });
  await eventually(() => expect(keeper.waitsFor).toBeUndefined());
  const renewed = await renew(first, first, at(61));
  const { metadata } = await cluster.patch(`${path}/tls`, { data: secretDataOf(renewed) });
  await eventually(() => expect(presented).toEqual([first.leaf.certificate, renewed.leaf.certificate]));
  expect((await cluster.get(`${path}/tls`))?.metadata).toEqual(metadata);
});

describe('a Secret that exists before the operator starts', async () => {
  const nowMs = Date.now();
  const otherCa = await issueCa(nowMs, 'peer');
  const foreign = async (names: readonly string[]) =>
    secretDataOf({ ca: otherCa, retiring: [], leaf: await issueLeaf(otherCa, names, nowMs) });

  /** Resolves once the keeper has presented a certificate, or has found a problem. */
  async function startedWith(data: Readonly<Record<string, string>>, manager = 'pki', annotations = {}) {
    await using cluster = await TestCluster.start();
    await using client = new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig: cluster.kubeconfig }) });
    const secret = { namespace: 'default', name: 'tls' };
    const metadata = { ...secret, annotations };
    await cluster.create(`/api/v1/namespaces/default/secrets?fieldManager=${manager}`, { metadata, data });
    await using keeper = new CertificateKeeper(
      { secret, hosts, targets: [], isExternal: false, isOurs: () => true, present: () => {} },
      { client, clock: systemClock, logger: silentLogger, metrics: noMetrics },
    );
    keeper.start();
    await vi.waitUntil(() => keeper.waitsFor !== 'the Secret was not read yet', { timeout: 30_000 });
    const stored = (await cluster.get('/api/v1/namespaces/default/secrets/tls'))?.['data'];
    return { problem: keeper.waitsFor, isKept: JSON.stringify(stored) === JSON.stringify(data) };
  }

  it('is served and kept if another program created it, even with the key of its CA', async () => {
    expect(await startedWith(await foreign(hosts))).toEqual({ problem: undefined, isKept: true });
  });

  it.each([
    [{ password: btoa('a') }, /was not created by k8sop, and has no valid tls.crt/],
    [await foreign(['other.svc']), /tls.crt is not for shop-webhooks.shop.svc; correct or delete it/],
  ])(
    'is kept, and keeps the pod unready, if another program created it for another purpose: %#',
    async (data, problem) => {
      expect(await startedWith(data)).toEqual({ problem: expect.stringMatching(problem), isKept: true });
    },
  );

  it.each([
    ['an empty ca.crt', { 'ca.crt': '' }, /has no valid tls.crt, tls.key and ca.crt/],
    ['the CA of k8sop', {}, /has a tls.crt of another issuer beside the ca.crt of k8sop/],
  ])('keeps the key pair that another issuer has put into a Secret of k8sop, beside %s', async (_, ca, problem) => {
    const data = { ...secretDataOf({ ...first, leaf: await selfSigned() }), ...ca };
    const result = await startedWith(data, 'pki', { 'k8sop.dev/managed-certificates': 'true' });
    expect(result).toEqual({ problem: expect.stringMatching(problem), isKept: true });
  });

  it.each([
    [
      'restored from a backup',
      secretDataOf(await renew(undefined, undefined, { hosts, nowMs: nowMs - 80 * dayMs, isSettled: true })),
      'restore',
    ],
    ['corrupt', { 'tls.key': btoa('garbage') }, 'k8sop-webhooks'],
  ])('is renewed if k8sop 0.3.0 created it, and it is %s', async (_, data, manager) => {
    expect(await startedWith(data, manager)).toEqual({ problem: undefined, isKept: false });
  });
});
