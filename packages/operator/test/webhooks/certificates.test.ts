/** The renewal of the webhooks' Secret over the years. `e2e/test/webhooks.test.ts` rotates them in a cluster. */
import { X509Certificate } from 'node:crypto';
import { HttpKubeClient, noMetrics, openClusterAuth, silentLogger, systemClock } from '@k8sop/runtime';
import { expect, it, vi } from 'vitest';
import { CertificateKeeper } from '../../src/certificates/certificate-keeper.ts';
import { type Certificates, expiryOf, parseCertificates, renew, secretDataOf } from '../../src/certificates/renewal.ts';
import { TestCluster } from '../test-cluster.ts';

const dayMs = 86_400_000;
const startMs = Date.parse('2030-01-01T00:00:00Z');
const hosts = ['shop-webhooks.shop.svc'];
const at = (day: number, isSettled = true) => ({ hosts, nowMs: startMs + day * dayMs, isSettled });
const first = await renew(undefined, undefined, at(0));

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
