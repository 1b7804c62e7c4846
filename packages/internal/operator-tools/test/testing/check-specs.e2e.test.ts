/** `checkSpecs` finds planted bugs, and passes their fixes. Each test varies only the field that it is about. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { ConfigMap, Container, Deployment, Job, NetworkPolicy, Secret, Service, StatefulSet } from '@k8sop/builders';
import { BuiltIn, Conditions, customResource, immutable } from '@k8sop/builders/crd';
import { Pod as PodKind } from '@k8sop/builders/kinds';
import { Operator } from '@k8sop/operator-core';
import { checkSpecs, type SpecsOptions } from '@k8sop/operator-tools/testing';
import { Condition, type HandlerContext, RequeueError, TerminalError } from '@k8sop/runtime';
import { Type } from 'typebox';
import { describe, expect, it } from 'vitest';

const Database = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'Database',
  spec: Type.Object({
    backup: Type.Boolean(),
    size: Type.Integer({ minimum: 1, maximum: 2 }),
    tag: Type.Enum(['1', 'latest']),
    engine: immutable(Type.Enum(['a', 'b'])),
    secret: Type.String(),
    tls: Type.Optional(Type.Object({ issuer: Type.Enum(['own']) })),
    nodeSelector: Type.Optional(Type.Record(Type.String(), Type.String())),
  }),
  status: Type.Object({ size: Type.Optional(Type.Integer()), conditions: Type.Optional(Conditions()) }),
});
type Ctx = HandlerContext<typeof Database>;
const spec = { backup: true, size: 1, tag: '1', engine: 'a', secret: 'auth', tls: { issuer: 'own' } } as const;
const databases = (reconcile: (ctx: Ctx, spec: Ctx['resource']['spec']) => Promise<unknown>) =>
  Operator.for(Database)
    .reconcile(async (ctx) => void (await reconcile(ctx, ctx.resource.spec)))
    .owns(ConfigMap);
const check = (operator: ReturnType<typeof databases>, only: string | string[], options: SpecsOptions = {}) =>
  checkSpecs(operator, Database.manifest('shop', { spec }), { only, ...options });
const container = (tag = '1') => new Container('db', `db:${tag}`);

const backups = (prunes: boolean) =>
  databases(async (ctx, { backup }) => {
    if (backup) await ctx.apply(new ConfigMap('backup'));
    if (prunes) await ctx.prune(ConfigMap);
  });

const scaled = databases(async (ctx, { backup }) => {
  const web = new Deployment(ctx.name).container(container());
  await ctx.apply(backup ? web : web.replicas(2));
}).owns(Deployment);

const paused = databases(async (ctx, { backup, tls }) => backup && tls && ctx.apply(new ConfigMap('config')));

const restless = databases(async (ctx, { backup }) => backup || once(ctx.signal, 'abort'));

const keepsSelector = databases(async (ctx, { nodeSelector = {} }) => {
  if (Object.keys(nodeSelector).length > 0) await ctx.apply(new ConfigMap('placement'));
});

const creeps = databases(async (ctx, { size }) => {
  const { size: present = size * 20 } = ctx.resource.status ?? {};
  await ctx.setStatus({ size: present + Math.sign(size * 20 - present) });
  if (present !== size * 20) throw new RequeueError('one member at a time', { after: '10s' });
});

const grows = (declines: boolean) =>
  databases(async (ctx, { size }) => {
    const present = ctx.resource.status?.size ?? 0;
    if (declines && size < present) throw new TerminalError('size cannot shrink');
    await ctx.setStatus({ size: Math.max(size, present) });
  });

const schedules = new Set<string>();

const adds = databases(async (ctx, { backup }) => backup && schedules.add(ctx.name));

const correct = databases(async (ctx, { size, tag }) => {
  if ((await ctx.get(Secret, 'auth')) === undefined) await ctx.apply(new Secret('auth').data('password', randomUUID()));
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce' as const], resources: { requests: { storage: '1Gi' } } },
  };
  const set = new StatefulSet('db').serviceName('db').replicas(size).container(container(tag));
  await ctx.apply(set.merge({ spec: { volumeClaimTemplates: [claim] } }));
  await ctx.apply(new Service('db').port(5432).merge({ spec: { type: size === 1 ? 'ClusterIP' : 'LoadBalancer' } }));
  await ctx.apply(new Job(`migrate-${tag}`).container(container(tag)));
}).owns(Secret, StatefulSet, Service, Job);

const hourly = databases(async (ctx, { secret }) => {
  if ((await ctx.get(Secret, secret)) === undefined) return ctx.setCondition(Condition.ready(false, 'SecretMissing'));
  await ctx.apply(new ConfigMap(`run-${Math.floor(ctx.now().getTime() / 3_600_000)}`));
  await ctx.prune(ConfigMap);
  await ctx.setCondition(Condition.ready(true, 'Scheduled'));
});

const named = databases((ctx, { engine }) => ctx.apply(new ConfigMap(engine))).validate(({ object }) =>
  object.spec.size > 1 ? [{ field: 'spec.size', message: 'is too large' }] : [],
);

describe('checkSpecs finds', { timeout: 120_000 }, () => {
  it('a child that stays when its field is turned off, and passes with ctx.prune', async () => {
    await expect(check(backups(false), 'spec.backup')).rejects.toMatchObject({
      code: 'SPECS_FAILED',
      message: [
        'spec.backup: true → false ends differently from a new Database with false:',
        '  ConfigMap default/backup exists, and does not for a new one',
        "If this field is meant to leave things as they are, as a pause does, pass { skip: 'spec.backup' }",
        "Repeat only this run: { only: 'spec.backup' }",
      ].join('\n'),
    });
    expect((await check(backups(true), 'spec.backup')).fieldsWithoutEffect).toEqual([]);
  });

  it('a change that cannot be undone, and passes one that is declined with TerminalError', async () => {
    await expect(check(grows(false), 'spec.size')).rejects.toThrow(
      /^spec.size: 1 → 2 and back ends differently from a new Database:\n.* status.size is 2, and 1 for a new one/,
    );
    expect((await check(grows(true), 'spec.size')).changesNotCompared).toEqual([
      'spec.size: 1 → 2 and back (size cannot shrink)',
    ]);
  });

  it('a TypeError for an absent field', async () => {
    const reads = databases((ctx, { tls }) =>
      ctx.apply(new ConfigMap('tls').data('issuer', (tls as { issuer: string }).issuer)),
    );
    await expect(check(reads, 'spec.tls')).rejects.toThrow(
      /→ no value fails for a new Database:\n.* keeps throwing TypeError/,
    );
  });

  it('a change that the API server rejects in a child', async () => {
    const frozen = databases((ctx, { tag }) => ctx.apply(new Secret('tag').data('tag', tag).immutable())).owns(Secret);
    await expect(check(frozen, 'spec.tag')).rejects.toThrow(
      /^spec.tag: "1" → "latest" fails:\n.* StatusError: .*immutable/,
    );
  });

  it('a pod that stays unschedulable after the change is undone, and passes a Deployment', async () => {
    const placed = (workload: () => Deployment | StatefulSet) =>
      databases(async (ctx, { nodeSelector = {} }) => {
        const child = await ctx.apply({
          ...workload()
            .merge({ spec: { template: { spec: { nodeSelector } } } })
            .toJSON(),
        });
        await ctx.setCondition(Condition.readyAs(child));
      }).owns(Deployment, StatefulSet);
    const ordered = placed(() => new StatefulSet('db').serviceName('db').container(container()));
    await expect(check(ordered, 'spec.nodeSelector', { workloads: true })).rejects.toThrow(
      /and back ends differently.*Pod default\/db-0 is not ready/s,
    );
    await check(
      placed(() => new Deployment('db').container(container())),
      'spec.nodeSelector',
      { workloads: true },
    );
  });

  it('a child that stays when the last entry of a map is removed', async () => {
    const example = Database.manifest('shop', { spec: { ...spec, nodeSelector: { zone: 'a' } } });
    await expect(checkSpecs(keepsSelector, example, { only: 'spec.nodeSelector' })).rejects.toThrow(
      /"a"} → {} ends differently/,
    );
  });

  it('a rejected change of an embedded type, also behind an error of the handler', async () => {
    const spec = Type.Object({ resources: BuiltIn(PodKind, 'spec.containers[].resources') });
    const Worker = customResource({ group: 'example.com', version: 'v1', kind: 'Worker', spec });
    const operator = Operator.for(Worker)
      .owns(PodKind)
      .reconcile(async (ctx) => {
        const containers = [
          { name: 'a', image: 'a:1', resources: { requests: { ...ctx.resource.spec.resources.requests } } },
        ];
        await ctx
          .apply(PodKind.manifest('a', { spec: { containers } }))
          .catch((cause: unknown) => Promise.reject(new Error('no pod', { cause })));
      });
    await expect(checkSpecs(operator, Worker.manifest('a', { spec: { resources: {} } }))).rejects.toThrow(
      /"50m"}} fails:\n.*no pod/,
    );
  });

  it('a value for which the operator never comes to rest', async () => {
    await expect(check(restless, 'spec.backup', { within: '3s' })).rejects.toThrow(
      /^spec.backup: true → false does not settle:\n.*still busy/,
    );
  });

  it('outside state that setUp returns', async () => {
    const setUp = () => (schedules.clear(), schedules);
    await expect(check(adds, 'spec.backup', { setUp })).rejects.toThrow(
      'result ["shop"] exists, and does not for a new one',
    );
  });
});

describe('checkSpecs', { timeout: 120_000 }, () => {
  it("passes the server's defaults, generated values, retained claims and earlier Jobs", async () => {
    expect((await check(correct, ['spec.size', 'spec.tag'], { workloads: true })).changes).toHaveLength(2);
  });

  it('passes a schedule, and a spec that waits for a missing object', async () => {
    const report = await check(hourly, 'spec.secret', { setUp: async (t) => void (await t.apply(new Secret('auth'))) });
    expect(report).toMatchObject({ changes: [expect.stringContaining('spec.secret')], fieldsWithoutEffect: [] });
  });

  it('passes an operator that leaves its replicas to an autoscaler', async () => {
    expect((await check(scaled, 'spec.backup')).changesNotCompared).toEqual([]);
  });

  it('names each failed field in one error, and skip for a field that pauses', async () => {
    await expect(check(paused, ['spec.backup', 'spec.tls'])).rejects.toThrow(
      /skip: 'spec.backup'.*The same with: spec.tls/s,
    );
  });

  it('passes an operator that reaches a spec in many small steps', async () => {
    expect((await check(creeps, 'spec.size')).changesNotCompared).toEqual([]);
  });

  it('returns the fields without effect, and skips what a CEL rule or a webhook rejects', async () => {
    expect(await check(named, ['spec.backup', 'spec.engine', 'spec.size', 'spec.tag'], { skip: 'spec.tag' })).toEqual({
      fieldsWithoutEffect: ['spec.backup'],
      fieldsNotVaried: ['spec.size'],
      omitted: [],
      changes: ['spec.backup: true → false', 'spec.engine: "a" → "b"'],
      changesNotCompared: [expect.stringMatching(/^spec.engine: "a" → "b" \(.*immutable/)],
    });
  });

  it('rejects an example that does not work, and names that match no field', async () => {
    const waits = databases(() => Promise.reject(new Error('Secret auth is missing')));
    await expect(check(waits, 'spec.size')).rejects.toThrow(/^The example fails.*Secret auth is missing.*`setUp`/s);
    await expect(check(waits, [])).rejects.toThrow('only is empty');
    await expect(check(waits, 'size')).rejects.toThrow("only 'size' matches no field; choose from spec.backup, ");
    await expect(checkSpecs(waits, Database.manifest('shop', { spec: { ...spec, size: 0 } }))).rejects.toThrow(
      'the example is rejected: ',
    );
    await expect(checkSpecs(waits, new Secret('auth'))).rejects.toThrow(
      "no CRD has a spec for the example's kind Secret",
    );
  });
});

const expiring = databases(async (ctx, { backup }) => {
  await (backup ? ctx.apply(new ConfigMap('backup')) : ctx.delete(Database, ctx.name));
});

it('does not compare a change that comes after the operator has deleted its object', async () => {
  const { changesNotCompared } = await check(expiring, 'spec.backup');
  expect(changesNotCompared).toEqual([
    'spec.backup: true → false and back (the operator has deleted the Database before this change)',
  ]);
}, 120_000);

describe('values that no field manager owns', { timeout: 60_000 }, () => {
  const web = (backup: boolean) =>
    new Deployment('db')
      .namespace('default')
      .container(container())
      .serviceAccount(backup ? 'backup' : undefined);
  const policy = (backup: boolean) =>
    NetworkPolicy.manifest('db', {
      spec: { podSelector: {}, ...(!backup && { egress: [{ ports: [{ port: 53 }] }] }) },
    });
  const passed = { fieldsWithoutEffect: [], changesNotCompared: [] };

  it('finds a service account that stays after a plain apply has dropped it', async () => {
    const operator = databases((ctx, { backup }) =>
      ctx.client.apply(Deployment, web(backup).toJSON(), { fieldManager: 'plain', signal: ctx.signal }),
    ).uses(Deployment, ['create', 'patch']);
    await expect(check(operator, 'spec.backup')).rejects.toThrow(/serviceAccountName.*"backup"/);
  });

  it('passes a service account that ctx.apply drops', async () => {
    const operator = databases((ctx, { backup }) => ctx.apply(web(backup))).owns(Deployment);
    expect(await check(operator, 'spec.backup')).toMatchObject(passed);
  });

  it('passes the first egress rule of a NetworkPolicy without policyTypes', async () => {
    const operator = databases((ctx, { backup }) => ctx.apply(policy(backup))).owns(NetworkPolicy);
    expect(await check(operator, 'spec.backup')).toMatchObject(passed);
  });
});

describe('budget', { timeout: 60_000 }, () => {
  const ignoring = databases(async () => {});

  it('limits the changes, and judges no field of which a change is omitted', async () => {
    const report = await check(ignoring, ['spec.backup', 'spec.size', 'spec.tag'], { budget: 1 });
    expect([report.changes.length, report.omitted.length]).toEqual([1, 2]);
    expect(report.fieldsWithoutEffect).toEqual([report.changes[0]?.split(':')[0]]);
    expect(report.fieldsNotVaried).toEqual([]);
  });

  it('is spent first on a field that has shown no effect, so that the report names it', async () => {
    const amount = Type.Optional(Type.Integer());
    const spec = Type.Object({ a: amount, b: amount, c: amount });
    const Pool = customResource({ group: 'example.com', version: 'v1', kind: 'Pool', spec });
    const operator = Operator.for(Pool)
      .owns(ConfigMap)
      .reconcile(async (ctx) => {
        const { a, c } = ctx.resource.spec;
        await ctx.apply(new ConfigMap(ctx.name).data('amounts', `${a} ${c}`));
      });
    const report = await checkSpecs(operator, Pool.manifest('main', { spec: {} }), { budget: 5 });
    expect(report.omitted).not.toEqual([]);
    expect(report.fieldsWithoutEffect).toEqual(['spec.b']);
  });

  it('rejects a budget that is not a number of runs', async () => {
    await expect(check(ignoring, 'spec.size', { budget: -1 })).rejects.toThrow('checkSpecs: budget is -1');
  });
});
