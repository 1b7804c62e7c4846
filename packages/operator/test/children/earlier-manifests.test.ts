/** Invariant `last-manifest`, for the cases that need another writer or `onImmutable`. `e2e/models/history` has the others. */
import { Container, Deployment, Job, Service } from '@k8sop/builders';
import type { ApplyOptions, KubeObject, Manifestable } from '@k8sop/runtime';
import { CapturedLog } from '@k8sop/operator-core/test-support';
import { describe, expect, it } from 'vitest';
import { after, options, site, sites } from './child-fixtures.ts';
import { testOperator } from '../test-operator.ts';

/** It applies the manifest for the Site's first page, or for none. */
const applying = (manifestFor: (page: string | undefined) => Manifestable<KubeObject>, how: ApplyOptions = {}) =>
  sites(async (ctx) => void (await ctx.apply(manifestFor(ctx.resource.spec.pages[0]), how)));

describe('a service account', { timeout: 60_000 }, () => {
  const app = new Container('app', 'app:1');
  const web = (account: string | undefined) => new Deployment('web').container(app).serviceAccount(account);
  const withPod = (spec: object) => ({
    apiVersion: 'apps/v1' as const,
    kind: 'Deployment' as const,
    metadata: { name: 'web' },
    spec: { template: { spec } },
  });

  it.each(['serviceAccountName', 'serviceAccount'])(
    'stays if another manager has applied it as %s too',
    async (field) => {
      await using t = await testOperator(applying(web).owns(Deployment), options);
      await after(t, site('shared'));
      await after(t, withPod({ [field]: 'shared' }));
      await after(t, site());
      expect((await t.get(Deployment, 'web'))?.spec?.template.spec?.serviceAccountName).toBe('shared');
    },
  );

  it.each([
    ['serviceAccountName', '', undefined],
    ['serviceAccount', 'own', 'own'],
  ])('is reverted after a hand edit if the manifest has %s: %j', async (field, value, wanted) => {
    const manifest = () => web(undefined).merge(withPod({ [field]: value }));
    await using t = await testOperator(applying(manifest).owns(Deployment), options);
    await after(t, site());
    await after(t, withPod({ serviceAccountName: 'admin', serviceAccount: 'admin' }));
    expect((await t.get(Deployment, 'web'))?.spec?.template.spec?.serviceAccountName).toBe(wanted);
  });

  it('is removed although only the metadata of the workload is cached', async () => {
    await using t = await testOperator(applying(web).owns({ kind: Deployment, metadataOnly: true }), options);
    await after(t, site('powerful'));
    await after(t, site());
    expect((await t.get(Deployment, 'web'))?.spec?.template.spec).not.toHaveProperty('serviceAccountName');
  });

  it('replaces a Job when it is emptied', async () => {
    const job = (account = '') => new Job('run').container(app).set('spec.template.spec.serviceAccountName', account);
    const operator = applying(job, { onImmutable: 'replace' }).owns({ kind: Job, deletable: true });
    await using t = await testOperator(operator, options);
    await after(t, site('powerful'));
    const { uid } = (await t.until(Job, 'run')).metadata;
    await after(t, site());
    const { spec } = await t.until(Job, 'run', ({ metadata }) => metadata.uid !== uid);
    expect(spec?.template.spec).not.toHaveProperty('serviceAccountName');
  });
});

describe('a Service that drops clusterIP: None', { timeout: 60_000 }, () => {
  const service = (clusterIP: string | undefined) => new Service('db').port(80).set('spec.clusterIP', clusterIP);

  it.each([false, true])('fails as an immutable field does, with metadataOnly: %s', async (metadataOnly) => {
    const log = new CapturedLog();
    const operator = applying(service).owns({ kind: Service, metadataOnly });
    await using t = await testOperator(operator.logger(log.logger()), options);
    await after(t, site('None'));
    await t.apply(site());
    expect((await log.logged(({ level }) => level === 'error'))['err']).toMatchObject({
      code: 422,
      message: expect.stringContaining('spec.clusterIP: may not change once set'),
    });
  });

  it("gets an address with onImmutable: 'replace'", async () => {
    const operator = applying(service, { onImmutable: 'replace' }).owns({ kind: Service, deletable: true });
    await using t = await testOperator(operator, options);
    await after(t, site('None'));
    const { uid } = (await t.until(Service, 'db')).metadata;
    await after(t, site());
    const { spec } = await t.until(Service, 'db', ({ metadata }) => metadata.uid !== uid);
    expect(spec?.clusterIP).toMatch(/^\d/);
  });

  it('stays as it is if another manager has set the address too, also after a restart', async () => {
    const operator = applying(service, { onImmutable: 'replace' }).owns({ kind: Service, deletable: true });
    await using t = await testOperator(operator, options);
    await after(t, site('None'));
    const { uid } = (await t.apply(Service.manifest('db', { spec: { clusterIP: 'None' } }))).metadata;
    await after(t, site());
    await t.restart();
    await t.idle();
    expect(await t.get(Service, 'db')).toMatchObject({ metadata: { uid }, spec: { clusterIP: 'None' } });
  });
});
