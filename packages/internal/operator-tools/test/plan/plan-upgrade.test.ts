/** What `planUpdate` reports beyond the writes of handlers: the operator's own manifests, the server dry run, and the baseline. */
import { ConfigMap, Container, Job } from '@k8sop/builders';
import { Conditions, customResource } from '@k8sop/builders/crd';
import { Pod, Secret } from '@k8sop/builders/kinds';
import { LeaseElection, RaftConfig } from '@k8sop/leader-election';
import { Operator } from '@k8sop/operator-core';
import { type OperatorTest, type Plan, planUpdate } from '@k8sop/operator-tools/testing';
import type { AnyKind, Context, KubeObject } from '@k8sop/runtime';
import { Converter } from '@k8sop/webhooks/tools';
import { Type } from 'typebox';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const names = { group: 'example.com', kind: 'Site' } as const;
const status = Type.Object({ conditions: Type.Optional(Conditions()) });
const Site = customResource({ ...names, version: 'v1', spec: Type.Object({ domain: Type.String() }), status });
const idle = (kind: AnyKind = Site): Operator<AnyKind, never> => Operator.for(kind).reconcile(async () => {});

const lines = ({ findings }: Plan): readonly string[] =>
  findings.map(({ action, subject, summary }) => `${action} ${subject?.kind} ${subject?.name}: ${summary}`);

/** As the API server stores it after `git` has applied it. */
function stored(object: object, metadata: object = {}): KubeObject {
  const { apiVersion, kind, metadata: own } = object as KubeObject;
  const managedFields = [{ manager: 'git', operation: 'Apply', apiVersion, fieldsType: 'FieldsV1', fieldsV1: {} }];
  return { ...object, apiVersion, kind, metadata: { uid: `${kind}-${own.name}`, managedFields, ...own, ...metadata } };
}

const site = (metadata?: object): KubeObject =>
  stored(Site.manifest('shop', { spec: { domain: 'shop.example' } }), { namespace: 'default', ...metadata });

async function planOf(installed: Operator<AnyKind, never>, next: Operator<AnyKind, never>, ...objects: KubeObject[]) {
  const manifests = (await installed.manifests()).objects.map((object) => stored(object));
  return lines(await planUpdate(next, { from: [...manifests, ...objects], for: '1s' }));
}

describe('an object with the annotation k8sop.dev/paused', () => {
  const paused = site({ annotations: { 'k8sop.dev/paused': 'restoring' } });
  const condition = { type: 'Paused', status: 'True', reason: 'PausedByAnnotation', message: '' };
  const fieldsV1 = {
    'f:status': { 'f:conditions': { 'k:{"type":"Paused"}': { '.': {}, 'f:reason': {}, 'f:type': {} } } },
  };
  const entry = { operation: 'Apply', apiVersion: Site.apiVersion, fieldsType: 'FieldsV1' } as const;
  const managedFields = [{ ...entry, manager: 'sites.example.com', subresource: 'status', fieldsV1 }];
  const shown = {
    ...paused,
    metadata: { ...paused.metadata, managedFields },
    status: { conditions: [{ ...condition, lastTransitionTime: '2026-01-01T00:00:00Z' }] },
  };

  it.each([
    { release: 'without .pausable()', next: idle(), object: paused, resumes: true },
    { release: 'with .pausable()', next: idle().pausable(), object: paused, resumes: false },
    { release: 'without .pausable(), if its status shows the pause', next: idle(), object: shown, resumes: false },
    { release: 'with .pausable(false)', next: idle().pausable(false), object: shown, resumes: true },
  ])('resumes in a release $release: $resumes, also beside a baseline', async ({ next, object, resumes }) => {
    const manifests = (await next.manifests()).objects.map((one) => stored(one));
    const plan = await planUpdate(next, { from: [...manifests, object], baseline: next, for: '1s' });
    const isReported = lines(plan).some((line) => /^resumes Site shop: .*call \.pausable\(\)/.test(line));
    expect([isReported, plan.disruptive]).toEqual([resumes, resumes]);
  });
});

describe("the operator's own manifests", () => {
  const lease = (name: string): Operator<AnyKind, never> =>
    idle().deployAs('site-operator').withLeaderElection(new LeaseElection(name));
  const validating = lease('site-operator').validate(() => undefined);
  const both =
    /^fails Deployment site-operator: the leader election changes.* run kubectl delete deployment site-operator/;

  it.each<[string, Operator<AnyKind, never>, Operator<AnyKind, never>, readonly RegExp[]]>([
    ['nothing for the same release', validating, validating, []],
    [
      'a webhook configuration that no pod will serve',
      validating,
      lease('site-operator'),
      [
        /^fails ValidatingWebhookConfiguration site-operator: no pod .* sites.example.com fail; .* kubectl delete validatingw/,
      ],
    ],
    ['nothing for a first leader election that keeps the default Lease', idle(), lease('site-operator'), []],
    ['a first leader election with another Lease', idle(), lease('other'), [both]],
    ['a renamed Lease', lease('a'), lease('b'), [both]],
    [
      'a switch to Raft',
      lease('site-operator'),
      idle().withLeaderElection(new RaftConfig('site-operator').serviceName('peers')),
      [both],
    ],
    ['nothing for a removed leader election, which stops the old pods first', lease('site-operator'), idle(), []],
  ])('reports %s', async (_, installed, next, expected) => {
    expect(await planOf(installed, next, site())).toEqual(expected.map((line) => expect.stringMatching(line)));
  });

  it('reports webhooks for other kinds as unknown, also with a baseline, unless the project lists them', async () => {
    const injector = Operator.for(Pod).mutate(Pod, { on: ['CREATE'], failurePolicy: 'Ignore' }, () => {});
    const options = { from: [], for: '1s' } as const;
    expect(lines(await planUpdate(injector, { ...options, baseline: injector }))).toEqual([
      expect.stringMatching(
        /^unknown MutatingWebhookConfiguration pod-operator: .* requests for Pods are not simulated/,
      ),
    ]);
    expect(
      lines(await planUpdate(injector, { ...options, harmless: ['MutatingWebhookConfiguration:webhooks'] })),
    ).toEqual([]);
  });

  it('reports a finalizer that the new release no longer removes', async () => {
    const fieldsV1 = { 'f:metadata': { 'f:finalizers': { 'v:"site.example.com/finalizer"': {} } } };
    const managedFields = [
      { manager: 'sites.example.com', operation: 'Update', apiVersion: Site.apiVersion, fieldsV1 },
    ];
    const held = site({ finalizers: ['site.example.com/finalizer', 'example.org/backup'], managedFields });
    expect(await planOf(idle().withFinalizer(), idle(), held)).toEqual([
      expect.stringMatching(
        /^fails Site shop: nothing removes the finalizer site.example.com\/finalizer, .*\.adoptFrom/,
      ),
    ]);
  });

  it('reports no change in a workload that Kubernetes 1.33 or older has stored', async () => {
    const job = new Job('shop').container(new Container('app', 'shop:1')).toJSON();
    const labelled = (version: string) => ({
      ...job,
      metadata: { name: 'shop', labels: { 'app.kubernetes.io/version': version } },
    });
    const release = (version: string) =>
      Operator.for<AnyKind>(Site)
        .owns(Job)
        .reconcile(async (ctx) => void (await ctx.apply(labelled(version))));
    await using t = await testOperator(release('1'));
    const shop = await t.apply(Site.manifest('shop', { spec: { domain: 'shop.example' } }));
    const old = Object(structuredClone(await t.until(Job, 'shop')));
    old.spec.template.metadata.creationTimestamp = null;
    delete old.spec.podReplacementPolicy;
    expect(
      lines(await planUpdate(release('2'), { from: [stored(Site.crd().toJSON()), shop, old], for: '1s' })),
    ).toEqual(['changes Job shop: label app.kubernetes.io/version: 1 → 2']);
  });

  it('applies .defaults() before it calls .validate() for a stored object', async () => {
    const labels: Readonly<Record<string, Record<string, string>>> = { shop: { team: 'web' }, blog: {} };
    const problems = { web: [], undefined: [{ field: 'metadata.labels', message: 'needs a team' }] };
    const defaulting = lease('site-operator')
      .defaults(({ object }) => ({ metadata: { labels: { ...labels[String(object.metadata.name)] } } }))
      .validate(({ object }) => problems[object.metadata.labels?.['team'] as 'web']);
    expect(await planOf(defaulting, defaulting, site(), site({ name: 'blog', uid: 'blog' }))).toEqual([
      expect.stringMatching(/^rejects Site blog: .validate\(\) denies its next edit: metadata.labels: needs a team/),
    ]);
  });
});

describe('versions', () => {
  const v2 = (more: Type.TProperties) =>
    ({ ...names, version: 'v2', spec: Type.Object({ host: Type.String(), ...more }), status }) as const;
  const v1 = {
    spec: Type.Object({ domain: Type.String() }),
    status,
    up: ({ spec }: { spec: { domain: string } }) => ({ spec: { host: spec.domain } }),
    down: ({ spec }: { spec: { host: string } }) => ({ spec: { domain: spec.host } }),
  };
  const keepDays = (maximum: number) => ({ keepDays: Type.Optional(Type.Integer({ maximum })) });
  const overV1 = (more: Type.TProperties) => customResource({ ...v2(more), stored: 'v1', versions: { v1 } } as never);
  const inV2 = { ...site(), apiVersion: 'example.com/v2', spec: { host: 'shop.example', keepDays: 90 } };
  const inV1 = new Converter(overV1(keepDays(365))).convert(inV2, 'example.com/v1');

  it.each<[string, AnyKind, RegExp]>([
    ['rejects', overV1(keepDays(30)), /^rejects Site shop: spec.keepDays must be ≤ 30 \(is 90\)$/],
    [
      'lacks',
      overV1({}),
      /^drops Site shop: spec.keepDays removed in example.com\/v2, from the conversion annotation$/,
    ],
    ['has no version for', Site, /^drops Site shop: fields that only v2 has, .* keep v2 and its conversion/],
  ])('reports a field in the conversion annotation that the new CRD %s', async (_, next, line) => {
    const found = await planOf(idle(overV1(keepDays(365))), idle(next), inV1);
    expect(found.filter((one) => /^(rejects|drops)/.test(one))).toEqual([expect.stringMatching(line)]);
  });

  it('calls .validate() for an object whose fields are in the conversion annotation', async () => {
    const installed = idle(overV1(keepDays(365)));
    const next = installed.validate(({ object }) => ({
      field: 'spec.keepDays',
      message: `${Object(object).spec.keepDays}`,
    }));
    expect(await planOf(installed, next, inV1)).toContainEqual(
      expect.stringContaining('denies its next edit: spec.keepDays: 90'),
    );
  });

  it('reports managedFields and owner references that name a removed version', async () => {
    const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Site', name: 'shop', uid: 'Site-shop' }];
    const child = stored(new ConfigMap('shop').toJSON(), { namespace: 'default', ownerReferences });
    const installed = idle(
      customResource({ ...v2(keepDays(365)), versions: { v1: { ...v1, served: false } } } as never),
    );
    const found = await planOf(installed, idle(customResource(v2(keepDays(365)))).owns(ConfigMap), inV2, child);
    expect(found).toContainEqual(
      expect.stringMatching(/^rejects Site shop: its managedFields name v1, .*k8sop migrate/),
    );
    expect(found).toContainEqual(
      expect.stringMatching(/^fails ConfigMap shop: its owner reference names v1, .*k8sop migrate/),
    );
  });

  it('reports only the objects that are written in a version that is no longer served', async () => {
    const release = (served: boolean) =>
      idle(customResource({ ...v2({}), versions: { v1: { ...v1, served } } } as never));
    const ofV1 = { ...inV2, spec: { host: 'shop.example' } };
    const ofV2 = stored({ ...ofV1, metadata: { name: 'blog', namespace: 'default' } });
    expect((await planOf(release(true), release(false), ofV1, ofV2)).map((line) => line.split(':')[0])).toEqual([
      'unknown CustomResourceDefinition sites.example.com',
      'unknown Site shop',
    ]);
  });

  it('reports a field that the new schema prunes from the items of a list without keys', async () => {
    const withRules = (item: Type.TProperties): AnyKind =>
      customResource({ ...names, version: 'v1', spec: Type.Object({ rules: Type.Array(Type.Object(item)) }) });
    const [installed, next] = [withRules({ a: Type.String(), b: Type.String() }), withRules({ a: Type.String() })];
    const object = { ...site(), spec: { rules: [{ a: '1', b: '2' }] } };
    expect(await planOf(idle(installed), idle(next), object)).toContain(
      'drops Site shop: spec.rules changed on the next write',
    );
  });
});

it('reports no Degraded condition for a failure that only the plan caused', async () => {
  const next = Operator.for(Site)
    .degradedCondition()
    .withFinalizer()
    .reconcile(async (ctx) => void (await ctx.replicated.get('key', ctx)));
  expect(await planOf(idle(), next, site())).toEqual([
    'changes Site shop: finalizer site.example.com/finalizer added',
    'unknown Site shop: uses replicated state',
  ]);
});

describe('with a running cluster', () => {
  const scheduler = (more?: (ctx: Context<typeof Site>) => Promise<unknown>): Operator<typeof Site, never> =>
    Operator.for(Site)
      .owns({ kind: Job, deletable: true }, ConfigMap, Secret)
      .reconcile(async (ctx) => {
        const createdMs = Date.parse(ctx.resource.metadata.creationTimestamp);
        const period = Math.floor((ctx.now().getTime() - createdMs) / 300_000);
        await ctx.apply(new Job(`report-${period}`).container(new Container('report', 'report:1')));
        await ctx.prune(Job);
        await more?.(ctx);
        return ctx.requeueAt(new Date(createdMs + (period + 1) * 300_000));
      });
  const secret = (name: string): KubeObject => ({ apiVersion: 'v1', kind: 'Secret', metadata: { name } });
  let t: OperatorTest;

  beforeAll(async () => {
    t = await testOperator(scheduler());
    await t.apply(Site.manifest('shop', { spec: { domain: 'shop.example' } }));
    await t.until(Job, 'report-0');
    const apiVersion = 'admissionregistration.k8s.io/v1';
    const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }];
    const validations = [{ expression: "object.data.mode != 'unsafe'", message: 'must be safe' }];
    const mutations = [
      {
        patchType: 'JSONPatch',
        jsonPatch: { expression: "[JSONPatch{op: 'add', path: '/data/by', value: 'policy'}]" },
      },
    ];
    const matchConstraints = { resourceRules };
    for (const [kind, spec] of Object.entries({
      ValidatingAdmissionPolicy: { matchConstraints, validations },
      ValidatingAdmissionPolicyBinding: { policyName: 'modes', validationActions: ['Deny'] },
      MutatingAdmissionPolicy: { matchConstraints, mutations, reinvocationPolicy: 'Never' },
      MutatingAdmissionPolicyBinding: { policyName: 'modes' },
    })) {
      await t.apply({ apiVersion, kind, metadata: { name: 'modes' }, spec });
    }
    await t.apply({
      apiVersion: 'v1',
      kind: 'ResourceQuota',
      metadata: { name: 'few' },
      spec: { hard: { secrets: '1' } },
    });
    await t.idle();
  });
  afterAll(() => t[Symbol.asyncDispose]());

  it('reports what the server denies or changes in a dry run, and stores nothing', async () => {
    const next = scheduler(async (ctx) => {
      for (const mode of ['safe', 'unsafe']) await ctx.apply(new ConfigMap(mode).data('mode', mode));
      for (const mode of ['first', 'unsafe']) await ctx.apply(new ConfigMap('twice').data('mode', mode));
      for (const name of ['a', 'b']) await ctx.apply(secret(name));
    });
    const plan = await planUpdate(next, { from: t, for: '1s', serverDryRun: true });
    const depends = 'it depends on an earlier write, which a dry run does not store';
    expect(lines(plan).filter((line) => /^\w+ (ConfigMap|Secret)/.test(line))).toEqual([
      expect.stringMatching(/^fails ConfigMap unsafe: .*must be safe$/),
      'creates ConfigMap safe: ',
      `unknown ConfigMap twice: may create; MutatingAdmissionPolicy modes may change or deny it; ${depends}`,
      `unknown Secret a: may create; ResourceQuota few may deny it; ${depends}`,
      `unknown Secret b: may create; ResourceQuota few may deny it; ${depends}`,
    ]);
    expect(plan.findings.find(({ action }) => action === 'creates')?.object).toMatchObject({ data: { by: 'policy' } });
    expect([...(await t.list(Secret)), await t.get(ConfigMap, 'safe')]).toEqual([undefined]);
  });

  it('leaves out the routine work of the baseline, but not what it cannot predict', async () => {
    const blind = (ctx: Context<typeof Site>): Promise<unknown> => ctx.replicated.get('key', ctx);
    const options = { from: t, for: '6m' } as const;
    expect(await planUpdate(scheduler(), { ...options, baseline: scheduler() })).toMatchObject({
      findings: [],
      inBaseline: 2,
    });
    expect(lines(await planUpdate(scheduler(blind), { from: t, for: '1s', baseline: scheduler(blind) }))).toEqual([
      'unknown Site shop: uses replicated state',
    ]);
  });

  it('ignores a baseline whose CRD is not the installed one', async () => {
    const next = idle(customResource({ ...names, version: 'v1', spec: Type.Object({}), status }));
    const found = lines(await planUpdate(next, { from: t, for: '1s', baseline: next }));
    expect(found[0]).toMatch(/^drops Site shop/);
    expect(found.at(-1)).toMatch(/^unknown CustomResourceDefinition .* pass the installed release$/);
  });
});
