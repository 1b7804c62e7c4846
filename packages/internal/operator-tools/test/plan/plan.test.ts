/** `planUpdate` against a running `testOperator`, which simulates the cluster with the installed version. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startApiServer } from '@k8sop/apiserver';
import { ConfigMap, Container, Deployment, Job, Secret, Service } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { CustomResourceDefinition, ValidatingWebhookConfiguration } from '@k8sop/builders/kinds';
import { Manager, Operator } from '@k8sop/operator-core';
import { type OperatorTest, type Plan, planUpdate } from '@k8sop/operator-tools/testing';
import { Action, type Context, type KubeObject } from '@k8sop/runtime';
import { Type } from 'typebox';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { testOperator } from '../test-operator.ts';

const names = { group: 'example.com', version: 'v1', kind: 'Shop' } as const;
const status = Type.Object({ count: Type.Optional(Type.Integer()) });
const Shop = customResource({
  ...names,
  spec: Type.Object({ replicas: Type.Integer(), legacy: Type.Optional(Type.Boolean()) }),
  status,
});
type Ctx = Context<typeof Shop>;

const deployment = (ctx: Ctx, container = new Container('app', 'shop:1')): Deployment<never> =>
  new Deployment(ctx.name).replicas(ctx.resource.spec.replicas).container(container);
const service = (ctx: Ctx): Service<never> => new Service(ctx.name).port(80, 80).selector({ app: ctx.name });
const job = (ctx: Ctx, image: string): Job<never> =>
  new Job(`${ctx.name}-migrate`).container(new Container('migrate', image));

/** The installed version. */
async function installed(ctx: Ctx): Promise<void> {
  await ctx.apply(deployment(ctx));
  await ctx.apply(service(ctx).label('app.kubernetes.io/version', '1.4'));
  await ctx.apply(job(ctx, 'migrate:1'));
  await ctx.apply(new Secret(ctx.name).stringData('password', `hunter2-of-${ctx.name}`));
}

const version = (reconcile: (ctx: Ctx) => Promise<Action | void>): Operator<typeof Shop, never> =>
  Operator.for(Shop)
    .reconcile(reconcile)
    .owns(Deployment, { kind: Service, deletable: true }, { kind: Job, deletable: true }, Secret, ConfigMap);

/** One line for each finding. */
const lines = ({ findings }: Plan): readonly string[] =>
  findings.map(({ action, subject, summary }) =>
    [action, subject?.kind, subject?.name, summary].join(' ').replaceAll(/ +/g, ' ').trim(),
  );

let t: OperatorTest;
beforeAll(async () => {
  t = await testOperator(version(installed), { workloads: true });
  await t.apply(Shop.manifest('a', { spec: { replicas: 2 } }));
  await t.apply(Shop.manifest('b', { spec: { replicas: 0, legacy: true } }));
  for (const name of ['a', 'b']) await t.until(Job, `${name}-migrate`, (one) => one.status?.completionTime);
  await t.until(Deployment, 'a', (one) => one.status?.readyReplicas === 2);
  await t.until(Secret, 'b');
  await t.idle();
});
afterAll(() => t[Symbol.asyncDispose]());

/** A version that treats only `a` differently. */
const versionForA: typeof version = (reconcile) =>
  version((ctx) => (ctx.name === 'a' ? reconcile(ctx) : installed(ctx)));

async function planForA(reconcile: (ctx: Ctx) => Promise<Action | void>): Promise<readonly string[]> {
  return lines(await planUpdate(versionForA(reconcile), { from: t }));
}

async function inThreeSteps(ctx: Ctx): Promise<void> {
  const { metadata, status } = await ctx.apply(deployment(ctx, new Container('app', 'shop:2')));
  if (status?.observedGeneration !== metadata.generation || status?.updatedReplicas !== 2) return;
  const migration = await ctx.apply(new Job('a-after').container(new Container('migrate', 'migrate:2')));
  if (migration.status?.succeeded === 1) await ctx.apply(service(ctx).label('app.kubernetes.io/version', '2'));
}

async function anHourAfterCreation(ctx: Ctx): Promise<Action> {
  const dueMs = Date.parse(ctx.resource.metadata.creationTimestamp) + 3_600_000;
  if (ctx.now().getTime() < dueMs) return ctx.requeueAt(new Date(dueMs));
  await ctx.setStatus({ count: 1 });
  return ctx.done();
}

async function countForever(ctx: Ctx): Promise<Action> {
  await ctx.setStatus({ count: (ctx.resource.status?.count ?? 0) + 1 });
  return Action.requeue('0s');
}

async function dependOnSecret(ctx: Ctx): Promise<void> {
  await ctx.apply(service(ctx).label('app.kubernetes.io/version', '1.5'));
  const secret = await ctx.get(Secret, ctx.name);
  await ctx.apply(deployment(ctx, new Container('app', secret === undefined ? 'setup:1' : 'shop:1')));
}

async function leakPassword(ctx: Ctx): Promise<void> {
  const encoded = (await ctx.get(Secret, ctx.name))?.data?.['password'] ?? '';
  const url = `postgres://shop:${atob(encoded)}@db`;
  await ctx.apply(new Secret(`${ctx.name}-token`).stringData('token', 'generated-in-the-plan'));
  await ctx.apply(new ConfigMap(ctx.name).data('url', url).data('encoded', encoded).data('auth', btoa(url)));
  throw new Error(`cannot log in to ${url} with generated-in-the-plan`);
}

describe('objects', () => {
  it('finds nothing for the installed version, and only reads the cluster', async () => {
    t.api.trace.clear();
    expect(await planUpdate(version(installed), { from: t })).toEqual({
      source: 'the test cluster',
      read: { primaries: { Shop: 2 }, children: 8, others: 1 },
      horizonMs: 600_000,
      disruptive: false,
      unknown: false,
      findings: [],
    });
    expect(new Set(t.api.trace.requests().map(({ method }) => method))).toEqual(new Set(['GET']));
  });

  it('shows handlers the objects verbatim, and that they are planning', async () => {
    const seen: unknown[] = [];
    await planForA(async (ctx) => {
      seen.push({ planning: ctx.planning, service: await ctx.get(Service, 'a', { from: 'live' }) });
      return ctx.done();
    });
    expect(seen).toEqual([{ planning: true, service: await t.get(Service, 'a') }]);
  });

  it('reports a new pod template as a restart, or as unknown if the workload has no pods', async () => {
    const container = new Container('app', 'shop:1').env('REGISTRY_URL', 'registry.example.com');
    const plan = await planUpdate(
      version(async (ctx) => void (await ctx.apply(deployment(ctx, container)))),
      { from: t },
    );
    expect(lines(plan)).toEqual([
      'restarts Deployment a env REGISTRY_URL added',
      'unknown Deployment b not known to be harmless: env REGISTRY_URL added',
    ]);
    expect(plan.findings[0]?.fields).toEqual([
      {
        path: 'spec.template.spec.containers[app].env[REGISTRY_URL]',
        after: { name: 'REGISTRY_URL', value: 'registry.example.com' },
      },
    ]);
    expect(plan.disruptive).toBe(true);
  });

  it.each<[string, (ctx: Ctx) => Promise<unknown>]>([
    [
      'changes Service a label app.kubernetes.io/version: 1.4 → 1.5',
      (ctx) => ctx.apply(service(ctx).label('app.kubernetes.io/version', '1.5')),
    ],
    [
      'unknown Service a not known to be harmless: label app.kubernetes.io/version removed',
      (ctx) => ctx.apply(service(ctx)),
    ],
    ['creates ConfigMap a', (ctx) => ctx.apply(new ConfigMap(ctx.name).data('mode', 'fast'))],
    ['deletes Service a', (ctx) => ctx.prune(Service)],
    ['scales-down Deployment a spec.replicas: 2 → 1', (ctx) => ctx.apply(deployment(ctx).replicas(1))],
    [
      'replaces Job a-migrate image: migrate:1 → migrate:2',
      (ctx) => ctx.apply(job(ctx, 'migrate:2'), { onImmutable: 'replace' }),
    ],
    ['status Shop a status.count added', (ctx) => ctx.setStatus({ count: 1 })],
    ['fails Shop a no such plan', () => Promise.reject(new Error('no such plan'))],
    ['unknown Shop a uses replicated state', (ctx) => ctx.replicated.get('key', ctx)],
  ])('reports: %s', async (line, reconcile) => {
    expect(await planForA(async (ctx) => void (await reconcile(ctx)))).toEqual([line]);
  });

  it('reports a change that the operator reverts', async () => {
    const found = await planForA(async (ctx) => {
      for (const app of ['maintenance', ctx.name])
        await ctx.apply(service(ctx).selector({ app }).label('app.kubernetes.io/version', '1.4'));
    });
    expect(found).toEqual([
      'unknown Service a not known to be harmless: spec.selector.app: a → maintenance, at least for a while',
    ]);
  });

  it('gives handlers only the RBAC permissions of the new manifests', async () => {
    expect(await planForA((ctx) => ctx.delete(Deployment, 'a'))).toEqual([
      expect.stringMatching(/^fails Shop a .*cannot delete resource "deployments"/),
    ]);
  });

  it('reads a large kind in pages', async () => {
    const maps = Array.from({ length: 1_001 }, (_, n) => new ConfigMap(`map-${n}`).namespace('default').toJSON());
    await using api = await startApiServer({ objects: maps });
    const plan = await planUpdate(
      Operator.for(ConfigMap).reconcile(async () => {}),
      { from: { api }, for: '1s' },
    );
    expect(plan.read.primaries).toEqual({ ConfigMap: 1_001 });
    expect(api.trace.requests({ resource: 'configmaps' })).toHaveLength(3);
  });

  it('respects a namespace selector, and starts no source', async () => {
    const calls: string[] = [];
    const selecting = (selector: string): Operator<typeof Shop, never> =>
      version(async (ctx) => void calls.push(`${selector} ${ctx.name}`))
        .namespaceSelector(`kubernetes.io/metadata.name=${selector}`)
        .source(() => void calls.push('source'));
    await planUpdate(selecting('default'), { from: t, for: '1m' });
    const elsewhere = await planUpdate(selecting('kube-system'), { from: t, for: '1m' });
    expect(calls.toSorted()).toEqual(['default a', 'default b']);
    expect(lines(elsewhere)).toEqual(['unknown shops.example.com reconciled none of the Shops; see k8sop plan --logs']);
  });

  it('copies what all controllers of a manager own, watch and use', async () => {
    const seen = new Set<string | undefined>();
    const manager = new Manager({ name: 'shops' })
      .add(
        Operator.for(Shop)
          .reconcile(async () => {})
          .watches(Job, () => []),
      )
      .add(
        Operator.for(Shop)
          .named('reader')
          .uses(Secret, ['get'], { names: ['a'] })
          .reconcile(async (ctx) => void seen.add((await ctx.get(Secret, 'a'))?.data?.['password'])),
      );
    const plan = await planUpdate(manager, { from: t });
    expect(plan.read).toEqual({ primaries: { Shop: 2 }, children: 3, others: 0 });
    expect([...seen]).toEqual([btoa('hunter2-of-a')]);
  });
});

describe('time', () => {
  it('simulates the rollout of a changed workload, so that the next step is seen', async () => {
    const found = await planForA(inThreeSteps);
    expect(found).toEqual([
      'restarts Deployment a image: shop:1 → shop:2',
      'creates Job a-after',
      'changes Service a label app.kubernetes.io/version: 1.4 → 2',
    ]);
  });

  it('advances to the horizon and no further', async () => {
    const later = version(anHourAfterCreation);
    expect(lines(await planUpdate(later, { from: t }))).toEqual([]);
    expect(lines(await planUpdate(later, { from: t, for: '2h' }))).toHaveLength(2);
  });

  it('counts the restarts of a template that changes with every reconcile', async () => {
    const found = await planForA(async (ctx) => {
      const minute = Math.floor(ctx.now().getTime() / 60_000);
      await ctx.apply(deployment(ctx, new Container('app', 'shop:1').env('AT', String(minute))));
      return Action.requeue('4m');
    });
    expect(found).toEqual([expect.stringMatching(/^restarts Deployment a env AT added \([34] times\)$/)]);
  });

  it('reports writes that recur without time passing as a loop', async () => {
    const found = await planForA(countForever);
    expect(found).toEqual(['loops Shop a keeps writing although no time passes', 'status Shop a status.count added']);
  });

  it('terminates for a handler that polls without a delay and writes nothing', async () => {
    expect(await planForA(async () => Action.requeue('0s'))).toEqual([]);
  });

  it('terminates for a handler that never returns', async () => {
    const hanging = versionForA(() => new Promise(() => {})).timeout('200ms');
    expect(lines(await planUpdate(hanging, { from: t }))).toEqual([
      'unknown Shop a a reconcile did not return within 0.2 s',
    ]);
  });
});

describe('CRDs', () => {
  it('reports stored objects that the new schema rejects, prunes or defaults', async () => {
    const spec = Type.Object({
      replicas: Type.Integer({ minimum: 1 }),
      tier: Type.Optional(Type.String({ default: 'free' })),
    });
    const stricter = Operator.for(customResource({ ...names, spec, status })).reconcile(async () => {});
    expect(lines(await planUpdate(stricter, { from: t }))).toEqual([
      'rejects Shop b spec.replicas must be ≥ 1 (is 0)',
      'drops Shop b spec.legacy removed on the next write',
      'changes CustomResourceDefinition shops.example.com v1 spec.legacy removed, v1 spec.replicas.minimum added, v1 spec.tier added',
      'changes Shop a spec.tier added by a new default',
      'changes Shop b spec.tier added by a new default',
    ]);
  });

  it('reports a removed version that is still stored', async () => {
    const onlyV2 = customResource({ ...names, version: 'v2', spec: Type.Object({ replicas: Type.Integer() }) });
    const plan = await planUpdate(
      Operator.for(onlyV2).reconcile(async () => {}),
      { from: t },
    );
    expect(lines(plan)).toEqual([
      'rejects CustomResourceDefinition shops.example.com v1 is removed but still in status.storedVersions; keep it until k8sop migrate has run',
      'unknown shops.example.com reconciled none of the Shops; see k8sop plan --logs',
    ]);
  });

  it('reports a CRD that is not installed yet, and a missing third-party kind', async () => {
    const Cart = customResource({ ...names, kind: 'Cart', spec: Type.Object({}) });
    const Issuer = { apiVersion: 'certs.example.com/v1', kind: 'Issuer', plural: 'issuers', namespaced: true };
    const plan = await planUpdate(
      Operator.for(Cart)
        .reconcile(async () => {})
        .owns(Issuer),
      { from: t },
    );
    expect(lines(plan)).toEqual([
      'fails the cluster does not serve issuers.certs.example.com, which the operator needs',
      'creates CustomResourceDefinition carts.example.com not installed yet, so there are no Carts',
    ]);
  });
});

describe('versions', () => {
  const v2 = { ...names, version: 'v2', spec: Type.Object({ size: Type.Integer() }), status } as const;
  const v1 = { spec: Type.Object({ replicas: Type.Integer(), legacy: Type.Optional(Type.Boolean()) }), status };

  it("runs the new version's conversion and admission webhooks", async () => {
    const Converted = customResource({
      ...v2,
      versions: {
        v1: {
          ...v1,
          up: ({ spec }) => ({ spec: { size: Number(BigInt(4) / BigInt(spec.replicas)) } }),
          down: ({ spec }) => ({ spec: { replicas: 4 / spec.size } }),
        },
      },
    });
    const next = Operator.for(Converted)
      .validate(({ object }) => ({ field: 'spec.size', message: `${object.spec.size} is too large` }))
      .uses(Converted, ['patch'])
      .reconcile(async (ctx) => {
        await ctx.setStatus({ count: ctx.resource.spec.size });
        await ctx.client.mergePatch(Converted, ctx, { spec: { size: 4 } }, { signal: ctx.signal });
      });
    expect(lines(await planUpdate(next, { from: t }))).toEqual([
      expect.stringMatching(/^rejects Shop a .validate\(\) denies its next edit: spec.size: 2 is too large; fix/),
      'rejects Shop b cannot convert Shop from v1 to example.com/v2: Division by zero',
      expect.stringMatching(/^fails Shop a .*spec.size: 4 is too large/),
      expect.stringMatching(
        /^creates ValidatingWebhookConfiguration shop-operator can deny writes to shops.example.com/,
      ),
      expect.stringMatching(/^changes CustomResourceDefinition shops.example.com spec.conversion: None → Webhook/),
      'status Shop a status.count added',
    ]);
  });

  it('reports the fields that a new version loses without a conversion', async () => {
    const Unconverted = customResource({ ...v2, versions: { v1: { ...v1, served: false } } });
    expect(
      lines(
        await planUpdate(
          Operator.for(Unconverted).reconcile(async () => {}),
          { from: t },
        ),
      ),
    ).toEqual(
      expect.arrayContaining([
        'rejects Shop a spec.size: Required value',
        'drops Shop a spec.replicas removed in example.com/v2, for lack of a conversion',
      ]),
    );
  });
});

describe('what cannot be predicted', () => {
  it('names a kind that it may not read, and continues', async () => {
    await using cluster = await testOperator(version(installed));
    await cluster.apply(Shop.manifest('a', { spec: { replicas: 1 } }));
    await cluster.until(Secret, 'a');
    cluster.api.deny('tester', [{ resources: ['secrets'] }]);
    const next = version(dependOnSecret);
    expect(lines(await planUpdate(next, { from: cluster }))).toEqual([
      'changes Service a label app.kubernetes.io/version: 1.4 → 1.5',
      'unknown cannot list secrets (forbidden)',
      'unknown Deployment a may restart pods: image: shop:1 → setup:1',
      'unknown Shop a reads Secrets, which were not copied',
    ]);
  });

  it("does not judge a Service by the embedded server's network", async () => {
    const spec = { clusterIP: '172.20.0.9', ports: [{ port: 80 }] };
    const pinned = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'pinned' }, spec };
    expect(await planForA(async (ctx) => void (await ctx.apply(pinned)))).toEqual([
      expect.stringMatching(/^unknown Shop a depends on the cluster's network: .*172.20.0.9/),
    ]);
  });

  it('reports its assumptions about the kinds that the output of kubectl lacks', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'k8sop-plan-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const items = [...(await t.list(Shop)), ...(await t.list(Service))];
    await writeFile(join(folder, 'dump.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    const next = Operator.for(Shop)
      .owns(Service, ConfigMap)
      .reconcile(async (ctx) => void (await ctx.apply(service(ctx))));
    expect(lines(await planUpdate(next, { from: folder }))).toEqual([
      'unknown the input has no ConfigMaps; the plan assumes the cluster has none',
      'unknown the input has no admission webhooks or policies; the plan assumes the cluster has none',
      'unknown the input lacks CRD shops.example.com, so its stored versions were not checked',
      'unknown Service a not known to be harmless: label app.kubernetes.io/version removed',
      'unknown Service b not known to be harmless: label app.kubernetes.io/version removed',
    ]);
  });

  it('lists third-party webhooks that would see a write, and does not call them', async () => {
    const webhook = (name: string, resource: string, more = {}): KubeObject =>
      ValidatingWebhookConfiguration.manifest(name, {
        webhooks: [
          {
            name: `${name}.example.com`,
            admissionReviewVersions: ['v1'],
            sideEffects: 'None',
            clientConfig: { service: { namespace: 'default', name: 'absent' } },
            rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: [resource] }],
            ...more,
          },
        ],
      });
    const from = [
      ...(await t.list(Shop)),
      ...(await t.list(CustomResourceDefinition)),
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } },
      webhook('maps', 'configmaps'),
      webhook('pods', 'pods'),
      webhook('elsewhere', '*', { namespaceSelector: { matchLabels: { team: 'x' } } }),
    ];
    const next = version(async (ctx) => void (await ctx.apply(new ConfigMap(ctx.name))));
    expect(lines(await planUpdate(next, { from }))).toEqual([
      'unknown ConfigMap a may create; ValidatingWebhookConfiguration maps may deny it; check with --server-dry-run',
      'unknown ConfigMap b may create; ValidatingWebhookConfiguration maps may deny it; check with --server-dry-run',
      'unknown ValidatingWebhookConfiguration maps may deny the writes to ConfigMaps; check with --server-dry-run',
    ]);
  });
});

it('masks Secret values, copied or new, in fields, objects and errors', async () => {
  const next = version(leakPassword);
  const plan = await planUpdate(next, { from: t });
  expect(lines(plan)).toContain('fails Shop a cannot log in to postgres://shop:***@db with ***');
  expect(plan.findings.find(({ subject }) => subject?.kind === 'ConfigMap')?.object).toMatchObject({
    data: { url: 'postgres://shop:***@db', encoded: '***', auth: expect.stringContaining('***') },
  });
  expect(JSON.stringify(plan)).not.toMatch(new RegExp(`hunter2|generated-in|${btoa('hunter')}|${btoa('generated')}`));
});
