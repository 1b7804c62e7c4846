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

  it.each<[string, Record<string, string>, unknown, object]>([
    ['omits a field', { b: '2' }, failing('set all fields in one apply'), { a: '1' }],
    ['changes and adds fields', { a: '2', b: '2' }, passed, { a: '2', b: '2' }],
  ])('%s', async (_, data, outcome, stored) => {
    await using t = await run(inOrder(first, applying(new ConfigMap('settings').data(data))));
    expect(t.outcomes).toEqual([outcome]);
    expect((await t.get(ConfigMap, 'settings'))?.data).toEqual(stored);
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
    [{ stringData: { cookie: undefined } }, failing('would erase cookie'), kept],
    [{ stringData: null }, failing('would erase cookie'), kept],
    [{ data: {} }, passed, undefined],
    [{ stringData: { other: 'a' } }, passed, { other: btoa('a') }],
  ])('gets %o', async (body, outcome, data) => {
    await using t = await run(secret({ data: kept }), secret(body));
    expect(t.outcomes).toEqual([passed, outcome]);
    expect((await t.get(Secret, 'auth'))?.data).toEqual(data);
  });
});

it.each<[string, (container: typeof app) => typeof app, unknown]>([
  [
    'inserts a variable before one with another source',
    (one) => one.env('MODE', 'a').env('PEER', 'b').envFromField('POD', 'metadata.name'),
    passed,
  ],
  ['omits a variable', (one) => one.env('MODE', 'a'), failing('would remove fields of the first')],
])('a second apply %s', async (_, second, outcome) => {
  const withContainer = (container: typeof app): Step => applying(new Deployment('shop').container(container));
  await using t = await run(
    inOrder(withContainer(app.env('MODE', 'a').envFromField('POD', 'metadata.name')), withContainer(second(app))),
  );
  expect(t.outcomes).toEqual([outcome]);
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
    [{ phase: 'Up' }, failing('pass it again, or id: undefined'), { id: 'a', phase: 'Up' }],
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
