/** A webhook chooses the status code of its denial, so the code says nothing about the object. */
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { ConfigMap, Container, Job } from '@k8sop/builders';
import type { KubeObject } from '@k8sop/operator';
import { CapturedLog, webApp, WebApp, webApps } from '@k8sop/operator-core/test-support';
import type { OperatorTest } from '@k8sop/operator/testing';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const operator = webApps(async (ctx) => {
  await ctx.apply(new ConfigMap('far').namespace('other'));
  await ctx.apply(new Job('load').container(new Container('a', ctx.resource.spec.image)), { onImmutable: 'replace' });
})
  .withFinalizer()
  .owns(ConfigMap, Job);

/** Denies creating Jobs and deleting ConfigMaps. */
async function startWebhook(t: OperatorTest, status: object): Promise<Disposable> {
  const { certificate: cert = '', key = '' } = (await t.api.authority?.issueServing('127.0.0.1')) ?? {};
  const server = createServer({ cert, key }, (request, response) => {
    void json(request).then((review) => {
      const { uid } = (review as { request: { uid: string } }).request;
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify({ ...(review as object), response: { uid, allowed: false, status } }));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const clientConfig = {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    caBundle: btoa(t.api.ca),
  };
  const rules = [
    { apiGroups: ['batch'], apiVersions: ['v1'], resources: ['jobs'], operations: ['CREATE'] },
    { apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'], operations: ['DELETE'] },
  ];
  const webhooks = [
    { name: 'backup.example.com', admissionReviewVersions: ['v1'], sideEffects: 'None', clientConfig, rules },
  ];
  const kind = { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' };
  await t.apply({ ...kind, metadata: { name: 'backup' }, webhooks });
  return { [Symbol.dispose]: () => server.close().closeAllConnections() };
}

it.each([
  { code: 409, reason: 'Conflict' },
  { code: 409, reason: 'AlreadyExists' },
  { code: 404, reason: 'NotFound', details: { name: 'far' } },
  { code: 504, reason: 'Timeout' },
])(
  'a denial with $code $reason is reported, and neither the Job nor the owner is deleted',
  async (status) => {
    const log = new CapturedLog();
    await using t = await testOperator(operator.logger(log.logger()));
    await t.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'other' } });
    await t.apply(webApp('a') as KubeObject);
    const job = await t.until(Job, 'load');
    using _webhook = await startWebhook(t, { ...status, message: 'in use by a backup' });

    await t.apply(webApp('a', 'nginx:2') as KubeObject);
    const { err, remedy } = await log.logged(({ level }) => level === 'error');
    expect(err).toMatchObject({ code: status.code, message: expect.stringContaining('in use by a backup') });
    expect(remedy).toBeUndefined();
    expect(await t.get(Job, 'load')).toEqual(job);

    await t.delete(WebApp, 'a');
    await expect
      .poll(() => t.api.trace.requests({ verb: 'delete', user: 'operator' }), { timeout: 30_000 })
      .not.toEqual([]);
    await t.idle();
    expect((await t.get(WebApp, 'a'))?.metadata.finalizers).toHaveLength(1);
  },
  60_000,
);
