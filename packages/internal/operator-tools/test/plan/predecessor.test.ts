/** The plan of an operator that replaces another program, and has imported that program's CRD. */
import { startApiServer } from '@k8sop/apiserver';
import { Container, Deployment, type KubeObject, Selector } from '@k8sop/builders';
import { ConfigMap, kindWithCrd } from '@k8sop/builders/kinds';
import { Operator } from '@k8sop/operator-core';
import { planUpdate } from '@k8sop/operator-tools/testing';
import { describe, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const service = { namespace: 'old', name: 'hooks' };
const conversion = { strategy: 'Webhook', webhook: { conversionReviewVersions: ['v1'], clientConfig: { service } } };
const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
const version = (name: string, served = true) => ({
  name,
  served,
  storage: name === 'v2',
  schema,
  subresources: { status: {} },
});
const crdOf = (spec: object = {}): KubeObject =>
  ({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'sites.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { kind: 'Site', listKind: 'SiteList', plural: 'sites', singular: 'site' },
      versions: [version('v1'), version('v2')],
      ...spec,
    },
  }) as KubeObject;
const operatorOf = (crd: object) => Operator.for(kindWithCrd(crd, 'v2')).reconcile(async () => {});
const site = { apiVersion: 'example.com/v2', kind: 'Site', metadata: { name: 'main', namespace: 'default' }, spec: {} };

async function findingsOf(wanted: object, ...installed: KubeObject[]): Promise<string[]> {
  await using api = await startApiServer({ objects: [...installed, site] });
  const { findings } = await planUpdate(operatorOf(wanted), { from: { api }, for: '1s' });
  return findings.map(({ action, summary }) => `${action}: ${summary}`);
}

describe('the plan', () => {
  it.each([
    [
      'example.com',
      'sites',
      'Fail',
      [
        /^unknown: once the Service old\/hooks stops, writes to Sites fail; .*kubectl delete validatingwebhookconfiguration old$/,
      ],
    ],
    ['example.com', 'sites/status', 'Ignore', [/writes to Sites skip it/]],
    ['example.com', 'shops', 'Fail', []],
    ['*', '*', 'Fail', []],
  ])(
    'judges a webhook on the group %s and the resource %s with failurePolicy %s',
    async (group, resource, failurePolicy, expected) => {
      const rules = [{ apiGroups: [group], apiVersions: ['*'], operations: ['UPDATE'], resources: [resource] }];
      const webhooks = [
        {
          name: 'a.example.com',
          admissionReviewVersions: ['v1'],
          sideEffects: 'None',
          failurePolicy,
          clientConfig: { service },
          rules,
        },
      ];
      const type = { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' };
      const configuration = { ...type, metadata: { name: 'old' }, webhooks };
      expect(await findingsOf(crdOf(), crdOf(), configuration)).toEqual(
        expected.map((text) => expect.stringMatching(text) as string),
      );
    },
  );

  it.each([
    [
      'keeps a conversion',
      { conversion },
      { conversion },
      /^unknown: once the Service old\/hooks stops, .*kubectl patch crd sites/,
    ],
    ['removes a conversion', { conversion }, {}, /^drops: the release overwrites spec.conversion/],
    ['brings a removed conversion back', {}, { conversion }, /^unknown: the release adds a conversion/],
    ['stops serving a version', {}, { versions: [version('v1', false), version('v2')] }, /^unknown: .*served/],
    ['removes a served version', {}, { versions: [version('v2')] }, /^unknown: .*v1/],
  ])('needs consent to a release that %s', async (_, installed, wanted, expected) => {
    expect(await findingsOf(crdOf(wanted), crdOf(installed))).toContainEqual(expect.stringMatching(expected));
  });

  it('names the immutable field of a replacement first', async () => {
    const release = (role: string, labels: Record<string, string>) =>
      Operator.for(kindWithCrd(crdOf(), 'v2'))
        .owns({ kind: Deployment, deletable: true })
        .reconcile(async (ctx) => {
          const web = new Deployment(ctx.name).labels(labels).selector(new Selector().insert('role', role));
          await ctx.apply(web.container(new Container('app', 'site:1')), { onImmutable: 'replace' });
        });
    await using t = await testOperator(release('a', {}));
    await t.apply(site);
    await t.until(Deployment, 'main');
    const { findings } = await planUpdate(release('b', { team: 'x' }), { from: t, for: '1s' });
    expect(findings.find(({ action }) => action === 'replaces')?.fields?.[0]?.path).toMatch(/^spec\.selector/);
  });
});

describe('the manifests', () => {
  it('have the imported CRD with its spec unchanged, and the permission for its status', async () => {
    const crd = crdOf({ conversion }) as KubeObject & { spec: object };
    const { objects } = await operatorOf(crd).manifests();
    expect(objects.filter(({ kind }) => kind === crd.kind)).toEqual([
      { ...crd, metadata: expect.anything() as object },
    ]);
    expect(JSON.stringify(objects)).toContain('sites/status');
  });

  it('name --own if they lack the CRD of a reconciled kind, and allow its Degraded condition', async () => {
    const warnings: string[] = [];
    const kind = { apiVersion: 'example.com/v2', kind: 'Site', plural: 'sites', namespaced: true };
    const operator = Operator.for(kind)
      .reconcile(async () => {})
      .degradedCondition();
    const { objects } = await operator.manifests({ onWarning: (message) => warnings.push(message) });
    expect(warnings).toEqual([expect.stringMatching(/lack the CRD sites.example.com; .* --own$/)]);
    expect(JSON.stringify(objects)).toContain('sites/status');
  });

  it.each([
    ['Equivalent', ['v2'], { conversion }],
    ['Exact', ['v1', 'v2'], {}],
  ])('send .validate() the requests of matchPolicy %s in %j', async (matchPolicy, apiVersions, spec) => {
    const { objects } = await operatorOf(crdOf(spec))
      .validate(() => undefined)
      .manifests();
    expect(objects.find(({ kind }) => kind === 'ValidatingWebhookConfiguration')).toMatchObject({
      webhooks: [{ matchPolicy, rules: [{ apiVersions }] }],
    });
  });
});

it('removes the conditions that .adoptFrom() names, and keeps the others', async () => {
  const Site = kindWithCrd<KubeObject & { status?: { conditions?: { type: string }[] } }>(crdOf({ conversion }), 'v2');
  const operator = Operator.for(Site)
    .reconcile(async () => {})
    .adoptFrom({ conditions: ['Available'] });
  await using t = await testOperator(operator, { rights: 'manifests' });
  await t.apply(site);
  const condition = (type: string) => ({
    type,
    status: 'True',
    reason: 'Old',
    message: '',
    lastTransitionTime: '2020-01-01T00:00:00Z',
  });
  await t.setStatus(Site, 'main', { conditions: ['Available', 'Billed'].map(condition) });
  await t.restart();
  const { status } = await t.until(Site, 'main', (one) => one.status?.conditions?.length === 1);
  expect(status?.conditions).toMatchObject([{ type: 'Billed' }]);
});

it('accepts a finalizer without a slash only for a custom resource', () => {
  expect(() => operatorOf(crdOf()).withFinalizer('cleanup.example.com')).not.toThrow();
  expect(() => operatorOf(crdOf()).withFinalizer('siteFinalizer')).not.toThrow();
  expect(() => Operator.for(ConfigMap).withFinalizer('cleanup.example.com')).toThrow('must be a domain and a name');
});

it('names the missing status subresource of an imported CRD when RBAC forbids setStatus', async () => {
  const Site = kindWithCrd<KubeObject & { status?: object }>(
    crdOf({ versions: [{ ...version('v2'), subresources: {} }] }),
    'v2',
  );
  const operator = Operator.for(Site).reconcile((ctx) => ctx.setStatus({ phase: 'Ready' }));
  await using api = await startApiServer({ objects: [Site.crd().toJSON() as KubeObject, site] });
  const { findings } = await planUpdate(operator, { from: { api }, for: '1s' });
  expect(findings.map(({ summary }) => summary)).toEqual([expect.stringContaining('Site has no status subresource')]);
});

it('the plan reports a child without an owner reference until adoption is on', async () => {
  const child = ConfigMap.manifest('main', { metadata: { namespace: 'default' }, data: { a: '1' } });
  const operator = Operator.for(kindWithCrd(crdOf(), 'v2'))
    .owns(ConfigMap)
    .reconcile(async (ctx) => {
      await ctx.apply(child);
    });
  await using api = await startApiServer({ objects: [crdOf(), site, child] });
  const failures = async (adopts: boolean): Promise<string[]> => {
    const { findings } = await planUpdate(operator.adoptExisting(adopts), { from: { api }, for: '1s' });
    return findings.filter(({ action }) => action === 'fails').map(({ summary }) => summary);
  };
  expect(await failures(false)).toEqual([expect.stringContaining('adoption is off')]);
  expect(await failures(true)).toEqual([]);
});
