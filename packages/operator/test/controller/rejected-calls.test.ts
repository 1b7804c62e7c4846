/** Calls of `ctx` that would lose data, or do nothing, throw. Each mistake stands beside the correct programs that resemble it. */
import {
  ConfigMap,
  Container,
  CronJob,
  Deployment,
  Job,
  PersistentVolumeClaim,
  Secret,
  Service,
} from '@k8sop/builders';
import { CustomResourceDefinition, Namespace, PersistentVolume, Role } from '@k8sop/builders/kinds';
import { type AnyKind, customResource, type HandlerContext, kindsIn, Operator, Type } from '@k8sop/operator';
import { captureWarnings } from '@k8sop/operator-core/test-support';
import { describe, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const text = Type.Optional(Type.String());
const App = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'App',
  spec: Type.Object({ step: Type.Integer() }),
  status: Type.Object({ id: text, phase: text }),
});
type Ctx = HandlerContext<typeof App>;
type Step = (ctx: Ctx) => Promise<unknown>;

const holdersOfData: readonly AnyKind[] = [PersistentVolumeClaim, PersistentVolume, CustomResourceDefinition];
const app = new Container('app', 'shop:1');
const passed = 'passed';
const failing = (part: string) => expect.stringContaining(part);
const outcomeOf = (call: Promise<unknown>) =>
  call.then(
    () => passed,
    (error: Error) => error.message,
  );

/** Runs each step in a reconcile of its own generation. `outcomes` has how each ended the first time. */
async function run(...steps: readonly Step[]) {
  const outcomes: string[] = [];
  const kinds = [ConfigMap, Secret, Service, Deployment, Job, CronJob, Role, ...holdersOfData];
  const operator = Operator.for(App)
    .owns(...kinds.map((kind) => ({ kind, deletable: true })))
    .uses(App, ['patch'])
    .reconcile(async (ctx) => {
      const { step } = ctx.resource.spec;
      outcomes[step] ??= await outcomeOf((steps[step] as Step)(ctx));
    });
  const t = await testOperator(operator);
  for (const step of steps.keys()) {
    await t.apply(App.manifest('shop', { spec: { step } }));
    await expect.poll(() => outcomes[step]).toBeDefined();
    await t.idle();
  }
  return { ...t, outcomes };
}

/** One step that makes these calls in their order. */
const inOrder =
  (...calls: readonly Step[]): Step =>
  async (ctx) => {
    for (const call of calls) await call(ctx);
  };
const applying =
  (manifest: { toJSON(): object }, options = {}): Step =>
  (ctx) =>
    ctx.apply(manifest as ConfigMap, options);

describe('ctx.prune', () => {
  const prune: Step = (ctx) => ctx.prune(ConfigMap);

  it.each(holdersOfData.map((kind) => [kind.kind, kind] as const))(
    'rejects %s, although there is none',
    async (_, kind) => {
      await using t = await run((ctx) => ctx.prune(ConfigMap, kind));
      expect(t.outcomes).toEqual([failing(`ctx.list(${kind.kind}, { owned: true })`)]);
    },
  );

  it('deletes claims in a cleanup', async () => {
    const claims: number[] = [];
    const operator = Operator.for(App)
      .owns({ kind: PersistentVolumeClaim, deletable: true })
      .reconcile(async (ctx) => void (await ctx.apply(new PersistentVolumeClaim('data', '1Gi'))))
      .onDelete(async (ctx) => {
        await ctx.prune(PersistentVolumeClaim);
        claims.push(
          (await ctx.list(PersistentVolumeClaim)).filter(({ metadata }) => !metadata.deletionTimestamp).length,
        );
      });
    await using t = await testOperator(operator);
    await t.apply(App.manifest('shop', { spec: { step: 0 } }));
    await t.until(PersistentVolumeClaim, 'data');
    await t.delete(App, 'shop');
    await t.untilGone(App, 'shop');
    expect(claims).toEqual([0]);
  });

  it.each([
    ['a child of its kind', applying(new ConfigMap('late')), failing('call ctx.prune after the last apply')],
    ['a child of another kind', applying(new Secret('late')), passed],
    ['an unowned object', applying(new ConfigMap('late'), { owned: false }), passed],
  ])('is followed by an apply of %s', async (_, apply, outcome) => {
    await using t = await run(inOrder(prune, apply));
    expect(t.outcomes).toEqual([outcome]);
  });

  const invalid = (name: string, team: unknown = 'R&D') => new ConfigMap(name).label('team', team as string);

  it.each([
    ['an invalid label', invalid('b'), passed, ['b']],
    ['a label of the wrong type', invalid('b', {}), passed, ['b']],
    ['an invalid name', invalid('B'), failing('metadata.name'), ['a', 'b']],
    ['an invalid name behind a wrong type', invalid('B', {}), failing('TYPE'), ['a', 'b']],
    ['an invalid namespace', invalid('b').namespace('A'), failing('metadata.namespace'), ['a', 'b']],
    ['an unknown kind', { toJSON: () => ({ ...invalid('b').unchecked(), kind: 'Map' }) }, failing('Map'), ['a', 'b']],
  ])('follows a manifest with %s', async (_, manifest, outcome, names) => {
    const both = inOrder(applying(new ConfigMap('a')), applying(new ConfigMap('b')));
    await using t = await run(
      both,
      inOrder((ctx) => outcomeOf(applying(manifest)(ctx)), prune),
    );
    expect(t.outcomes).toEqual([passed, outcome]);
    expect((await t.list(ConfigMap)).map(({ metadata }) => metadata.name)).toEqual(names);
  });
});

it.each<[string, Step, unknown]>([
  ['throws', (ctx) => ctx.delete(Service, 'theirs'), failing('is not a child')],
  ['leaves it with owned: true', (ctx) => ctx.delete(Service, 'theirs', { owned: true }), passed],
  [
    'throws if the operator has applied it',
    inOrder(applying(new Service('theirs').port(80), { owned: false }), (ctx) => ctx.delete(Service, 'theirs')),
    failing('is not a child'),
  ],
  [
    'throws if it has its UID',
    async (ctx) => ctx.delete(Service, 'theirs', { uid: String((await ctx.get(Service, 'theirs'))?.metadata.uid) }),
    failing('is not a child'),
  ],
])('ctx.delete of an object of an owned kind that is not a child %s', async (_, remove, outcome) => {
  const theirs = new Service('theirs').namespace('default').port(80).toJSON();
  await using t = await run((ctx) => ctx.client.create(Service, theirs, { signal: ctx.signal }), remove);
  expect(t.outcomes).toEqual([passed, outcome]);
  expect(await t.get(Service, 'theirs')).toBeDefined();
});

it.each([
  ['false', passed, undefined],
  ['True', failing('write the string "true" or "false"'), 'true'],
  ['', failing('write the string "true" or "false"'), 'true'],
])('a child that was kept gets k8sop.dev/keep: %j', async (value, outcome, stored) => {
  const keeping = (keep: string) => applying(new ConfigMap('history').annotation('k8sop.dev/keep', keep));
  await using t = await run(keeping('true'), keeping(value));
  expect(t.outcomes).toEqual([passed, outcome]);
  const { annotations } = (await t.until(ConfigMap, 'history')).metadata;
  expect(annotations?.['k8sop.dev/keep']).toBe(stored);
});

it('ctx.get with watch outside the namespaces returns the object, and the periodic reconcile reads it again', async () => {
  const operator = Operator.for(App)
    .namespaces('default')
    .uses(ConfigMap, ['get', 'list', 'watch'])
    .requeueAfter('1m')
    .reconcile(async (ctx) => {
      const settings = await ctx.get(ConfigMap, 'settings', { namespace: 'kube-public', watch: true });
      await ctx.setStatus({ id: 'none', ...settings?.data });
    });
  await using t = await testOperator(operator);
  await t.apply(App.manifest('shop', { spec: { step: 0 } }));
  await t.until(App, 'shop', ({ status }) => status?.id === 'none');
  await t.apply(new ConfigMap('settings').namespace('kube-public').data('id', 'a'));
  await t.idle();
  await t.advance('2m');
  expect((await t.until(App, 'shop', ({ status }) => status?.id !== 'none')).status).toEqual({ id: 'a' });
});

it.each(['replace', 'orphan'])(
  "onImmutable: '%s' leaves a claim, and throws the server's error",
  async (onImmutable) => {
    const claim = (name: string) =>
      applying(new PersistentVolumeClaim('data', '1Gi').storageClass(name), { onImmutable });
    await using t = await run(claim('slow'), claim('fast'));
    expect(t.outcomes).toEqual([passed, failing('is immutable')]);
    expect(t.api.trace.requests({ verb: 'delete' })).toEqual([]);
  },
);

describe('a second ctx.apply of one object', () => {
  const first = applying(new ConfigMap('settings').data('a', '1'));
  const mark =
    (name: string): Step =>
    (ctx) =>
      ctx.apply({
        apiVersion: App.apiVersion,
        kind: App.kind,
        metadata: { name: ctx.name, annotations: { [name]: 'yes' } },
      });

  it.each<[string, Record<string, string>]>([
    ['omits a field', { b: '2' }],
    ['changes and adds fields', { a: '2', b: '2' }],
  ])('counts if it %s', async (_, data) => {
    await using t = await run(inOrder(first, applying(new ConfigMap('settings').data(data))));
    expect(t.outcomes).toEqual([passed]);
    expect((await t.get(ConfigMap, 'settings'))?.data).toEqual(data);
  });

  const password = applying(new Secret('db').data('password', 'a'));
  const url = applying(new Secret('db').data('url', 'a'));
  const deleting =
    (options: object): Step =>
    (ctx) =>
      outcomeOf(ctx.delete(Secret, 'db', options));
  const rejected: Step = (ctx) => outcomeOf(ctx.apply(Secret.manifest('db', { data: { password: 'no base64' } })));

  it.each<[string, Step, unknown, string]>([
    ['may not drop a key of a Secret', inOrder(password, url), failing('again without password'), 'password'],
    ['may not drop it after a failed apply', inOrder(password, rejected, url), failing('again without'), 'password'],
    [
      'may drop a key of a Secret that it has deleted',
      inOrder(password, deleting({ owned: false }), url),
      passed,
      'url',
    ],
    [
      'may not drop it if the delete has left the Secret',
      inOrder(password, deleting({ owned: false, uid: 'other' }), url),
      failing('again without'),
      'password',
    ],
    ['may drop a key whose apply has failed', inOrder(rejected, url), passed, 'url'],
  ])('%s', async (_, step, outcome, key) => {
    await using t = await run(step);
    expect(t.outcomes).toEqual([outcome]);
    expect(Object.keys({ ...(await t.get(Secret, 'db'))?.data })).toEqual([key]);
  });

  it('may not drop a key whose apply is still in progress', async () => {
    await using t = await run((ctx) => Promise.all([password(ctx), url(ctx)]));
    expect(t.outcomes).toEqual([failing('again without password')]);
  });

  it('may omit a field of the reconciled object', async () => {
    await using t = await run(inOrder(mark('ordering'), mark('ordered')));
    expect(t.outcomes).toEqual([passed]);
  });
});

describe('ctx.apply of a Secret whose values it has applied before', () => {
  const secret =
    (body: object): Step =>
    (ctx) =>
      ctx.apply(Secret.manifest('auth', body));
  const kept = { cookie: btoa('generated') };

  it.each([
    [{ metadata: { labels: { team: 'a' } } }, failing('would erase cookie'), kept],
    [{ stringData: { cookie: undefined } }, failing('has no value'), kept],
    [{ stringData: null }, failing('would erase cookie'), kept],
    [{ data: {} }, passed, undefined],
    [{ stringData: { other: 'a' } }, passed, { other: btoa('a') }],
  ])('gets %o', async (body, outcome, data) => {
    await using t = await run(secret({ data: kept }), secret(body));
    expect(t.outcomes).toEqual([passed, outcome]);
    expect((await t.get(Secret, 'auth'))?.data).toEqual(data);
  });
});

it('lets ctx.patch pass an empty status beside a label', async () => {
  await using t = await run((ctx) => ctx.patch(ctx.resource, { status: {}, metadata: { labels: { a: 'b' } } }));
  expect(t.outcomes).toEqual([passed]);
});

describe('a second ctx.setStatus', () => {
  const setting =
    (status: object): Step =>
    (ctx) =>
      ctx.setStatus(status);

  it.each([
    [{ phase: 'Up' }, passed, { id: 'a', phase: 'Up' }],
    [{ id: 'a', phase: 'Up' }, passed, { id: 'a', phase: 'Up' }],
    [{ id: undefined, phase: 'Up' }, passed, { phase: 'Up' }],
  ])('gets %o after the first has added an id', async (second, outcome, stored) => {
    await using t = await run(inOrder(setting({ id: 'a' }), setting(second)));
    expect(t.outcomes).toEqual([outcome]);
    expect((await t.get(App, 'shop'))?.status).toEqual(stored);
  });

  it('may omit a field that ctx.resource has', async () => {
    await using t = await run(setting({ id: 'a' }), inOrder(setting({ id: 'a' }), setting({ phase: 'Down' })));
    expect(t.outcomes).toEqual([passed, passed]);
  });

  it('may omit a field whose write has failed', async () => {
    await using t = await run((ctx) => setting({ id: 7 })(ctx).catch(() => ctx.setStatus({ phase: 'Failed' })));
    expect((await t.get(App, 'shop'))?.status).toEqual({ phase: 'Failed' });
  });
});

it.each<[string, Step, unknown]>([
  [
    'a status without the subresource',
    (ctx) => ctx.patch(ctx.resource, { status: { id: 'b' } }),
    failing('ignored status.id'),
  ],
  [
    'a label through the subresource',
    (ctx) => ctx.patch(ctx.resource, { metadata: { labels: { a: 'b' } } }, { subresource: 'status' }),
    failing('ignored metadata.labels.a'),
  ],
  [
    'a status that it only repeats',
    inOrder(
      (ctx) => ctx.setStatus({ id: 'b' }),
      (ctx) => ctx.patch(ctx.resource, { status: { id: 'a' }, metadata: { labels: { a: 'b' } } }),
    ),
    passed,
  ],
])('ctx.patch gets %s', async (_, patch, outcome) => {
  await using t = await run((ctx) => ctx.setStatus({ id: 'a' }), patch);
  expect(t.outcomes).toEqual([passed, outcome]);
});

describe('ctx.apply of the reconciled object', () => {
  const own = { apiVersion: App.apiVersion, kind: App.kind, metadata: { name: 'shop', labels: { a: 'b' } } };
  const withStatus =
    (status: object | null, options = {}): Step =>
    (ctx) =>
      ctx.apply({ ...own, status }, options);

  it.each<[string, Step, unknown]>([
    ['a changed status', withStatus({ id: 'a', phase: 'Up' }), failing('ignored status.phase')],
    ['a changed status and owned: false', withStatus({ id: 'b' }, { owned: false }), failing('ignored status.id')],
    ['an unchanged copy', withStatus({ id: 'a' }), passed],
    ['an empty status', withStatus({}), passed],
    ['null as the status', withStatus(null), passed],
    [
      'a copy that ctx.setStatus has outdated',
      inOrder((ctx) => ctx.setStatus({ id: 'b' }), withStatus({ id: 'a' })),
      passed,
    ],
    [
      'a copy from between two changes of the status',
      inOrder(
        (ctx) => ctx.setStatus({ id: 'b' }),
        (ctx) => ctx.setStatus({ id: 'c' }),
        withStatus({ id: 'b' }),
      ),
      passed,
    ],
    [
      'a copy from between a change of the status and its reversal, which looks like an edit',
      inOrder(
        (ctx) => ctx.setStatus({ id: 'b' }),
        (ctx) => ctx.setStatus({ id: 'a' }),
        withStatus({ id: 'b' }),
      ),
      failing('ignored status.id'),
    ],
    [
      'the status that ctx.setStatus has stored',
      inOrder((ctx) => ctx.setStatus({ id: 'b' }), withStatus({ id: 'b' })),
      passed,
    ],
  ])('gets %s', async (_, apply, outcome) => {
    await using t = await run((ctx) => ctx.setStatus({ id: 'a' }), apply);
    expect(t.outcomes).toEqual([passed, outcome]);
    expect((await t.get(App, 'shop'))?.metadata.labels).toEqual({ a: 'b' });
  });

  it('passes if the kind has no status subresource, although the API server adds a default to the status', async () => {
    const status = Type.Object({
      shards: Type.Array(Type.Object({ size: Type.Optional(Type.Integer({ default: 1 })) })),
    });
    const Pool = customResource({ group: 'example.com', version: 'v1', kind: 'Pool', spec: Type.Object({}), status });
    const { apiVersion, kind, plural } = Pool;
    const token = { apiVersion, kind, plural, namespaced: true };
    const ended = Promise.withResolvers<string>();
    const manifest = { apiVersion, kind, metadata: { name: 'shop' }, status: { shards: [{}] } };
    const operator = Operator.for(token)
      .uses(token, ['patch'])
      .reconcile(async (ctx) => ended.resolve(await outcomeOf(ctx.apply(manifest))));
    const crd = Pool.crd().toJSON();
    const versions = crd.spec.versions.map((version) => ({ ...version, subresources: {} }));
    const withoutSubresource = { ...crd, spec: { ...crd.spec, versions } };
    await using t = await testOperator(operator, { definitions: [withoutSubresource] });
    await t.apply(Pool.manifest('shop', { spec: {} }));
    expect(await ended.promise).toBe(passed);
    expect((await t.get(Pool, 'shop'))?.status).toEqual({ shards: [{ size: 1 }] });
  });

  it('throws again if the apply is skipped', async () => {
    await using t = await run(withStatus({ id: 'a' }), withStatus({ id: 'a' }));
    expect(t.outcomes).toEqual([failing('ignored status.id'), failing('ignored status.id')]);
  });
});

it('rejects a plain Role whose empty resourceNames would grant every object', async () => {
  const rules = [{ apiGroups: [''], resources: ['secrets'], verbs: ['get'], resourceNames: [] }];
  await using t = await run((ctx) =>
    ctx.apply({ apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'Role', metadata: { name: 'read' }, rules }),
  );
  expect(t.outcomes).toEqual([failing('resourceNames')]);
});

it('rejects each write that begins after the handler has returned', async () => {
  const late = Promise.withResolvers<Ctx>();
  await using t = await run(async (ctx) => late.resolve(ctx));
  const ctx = await late.promise;
  const writes = [
    ctx.apply(new ConfigMap('late')),
    ctx.patch(ctx.resource, { metadata: { labels: { a: 'b' } } }),
    ctx.delete(ConfigMap, 'late'),
    ctx.prune(ConfigMap),
    ctx.setStatus({ id: 'late' }),
  ];
  expect(await Promise.all(writes.map(outcomeOf))).toEqual(writes.map(() => failing('after the handler had returned')));
  expect(await t.get(ConfigMap, 'late')).toBeUndefined();
});

it.each([
  [{ namespace: undefined }, failing('got { namespace: undefined }')],
  [{ namespace: '' }, failing("got { namespace: '' }")],
  [{}, passed],
  [{ namespace: undefined, allNamespaces: true }, passed],
  [{ namespace: undefined, owned: true }, passed],
])('ctx.list of a cluster-scoped owner gets %o', async (options, outcome) => {
  const listed = Promise.withResolvers<string>();
  const operator = Operator.for(Namespace)
    .owns(Service)
    .reconcile(async (ctx) => listed.resolve(await outcomeOf(ctx.list(Service, options as object))));
  await using _ = await testOperator(operator);
  expect(await listed.promise).toEqual(outcome);
});

describe('objects whose names collide', () => {
  const cronJob = applying(new CronJob('shop', '0 * * * *').container(app));
  const job = applying(new Job('shop').container(app));
  const deployment = applying(new Deployment('shop').container(app.port(80)));
  const service = applying(new Service('shop').port(80));

  it.each([
    ["a Job beside a CronJob with the owner's name", [cronJob, job], Job, 'give the CronJob a different name'],
    ["a CronJob with the owner's name beside a Job", [job, cronJob], CronJob, 'give the CronJob a different name'],
    ['a Job that a Service would select too', [service, deployment, job], Job, 'selects the pods of'],
    ['a Service that would select two workloads', [deployment, job, service], Service, 'selects the pods of'],
  ] as const)('are not created: %s', async (_, calls, last, message) => {
    await using t = await run(inOrder(...calls));
    expect(t.outcomes).toEqual([failing(message)]);
    expect(await t.get(last as AnyKind, 'shop')).toBeUndefined();
  });

  it('do not include a kept Job, which has no owner reference', async () => {
    await using t = await run(
      inOrder(cronJob, applying(new Job('once').container(app).annotation('k8sop.dev/keep', 'true'))),
    );
    expect(t.outcomes).toEqual([passed]);
  });

  it.each([
    ['the Job', [CronJob, Job]],
    ['the CronJob', [Job, CronJob]],
  ])('are not created for a cluster-scoped owner, if %s comes last', async (_, order) => {
    const manifests = new Map<unknown, Step>([
      [CronJob, applying(new CronJob('default', '0 * * * *').namespace('default').container(app))],
      [Job, applying(new Job('once').namespace('default').container(app))],
    ]);
    const steps = inOrder(...order.map((kind) => manifests.get(kind) as Step));
    const outcome = Promise.withResolvers<string>();
    const operator = Operator.for(Namespace)
      .selector('', 'metadata.name=default')
      .owns(CronJob, Job)
      .reconcile(async (ctx) => outcome.resolve(await outcomeOf(steps(ctx as never))));
    await using _test = await testOperator(operator);
    expect(await outcome.promise).toEqual(failing('a different name from its Namespace'));
  });

  it('have a way out if the owner is the CronJob itself', async () => {
    const outcomes = Promise.withResolvers<readonly string[]>();
    const once = new Job('once').container(app);
    const operator = Operator.for(CronJob)
      .owns(Job)
      .reconcile(async (ctx) =>
        outcomes.resolve([await outcomeOf(ctx.apply(once)), await outcomeOf(ctx.apply(once, { owned: false }))]),
      );
    await using t = await testOperator(operator);
    await t.apply(new CronJob('shop', '0 * * * *').container(app));
    expect(await outcomes.promise).toEqual([failing('{ owned: false }'), passed]);
  });

  it('are told from a Job with its own name', async () => {
    await using t = await run(inOrder(service, deployment, applying(new Job('shop-migrate').container(app))));
    expect(t.outcomes).toEqual([passed]);
  });

  it('still get their updates if they exist, with a warning', async () => {
    const warnings = captureWarnings();
    await using t = await run(inOrder(service, deployment), job, inOrder(service, deployment, job));
    expect(t.outcomes).toEqual([passed, passed, passed]);
    expect(warnings).toEqual([expect.stringMatching(/^K8SOP_SHARED_NAME: /)]);
  });
});

describe('an operator of a kind that it does not define', () => {
  const foreign = Operator.for(Service).reconcile(async () => {});
  const deletable = { kind: ConfigMap, deletable: true };
  const start = async (operator: typeof foreign) => outcomeOf((async () => operator.manifests({ image: 'shop:1' }))());

  it.each([
    ['a default finalizer', foreign.onDelete(async () => {}), failing("keep its names with .withFinalizer('")],
    ['a deletable child', foreign.owns(deletable), failing("keep its names with .fieldManager('services")],
    ['deletable groups', foreign.owns({ kind: kindsIn('apps'), deletable: true }), failing('.fieldManager(')],
    ['a name', foreign.withFinalizer().owns(deletable).named('dns'), passed],
    ['explicit names', foreign.withFinalizer('example.com/dns').owns(deletable).fieldManager('dns'), passed],
    ['nothing to delete', foreign.owns(ConfigMap), passed],
  ])('has %s', async (_, operator, outcome) => {
    expect(await start(operator)).toEqual(outcome);
  });
});
