/** `ctx.applyAll` on the embedded API server. The runtime's model compares its order with plain loops, also across faults. */
import { ConfigMap, Job, Container, Namespace, Secret } from '@k8sop/builders';
import {
  Conditions,
  customResource,
  type HandlerContext,
  isRuntimeError,
  isStatusError,
  kindsIn,
  type KubeObject,
  type LogFields,
  type Logger,
  Operator,
  RequeueError,
  Type,
} from '@k8sop/operator';
import { checkRecovery, type OperatorTest, planUpdate } from '@k8sop/operator/testing';
import { describe, expect, it, vi } from 'vitest';
import { testOperator } from '../test-operator.ts';

const Mirror = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'Mirror',
  scope: 'Cluster',
  spec: Type.Object({ namespaces: Type.Array(Type.String()), value: Type.Optional(Type.String()) }),
  status: Type.Object({ conditions: Type.Optional(Conditions()) }),
});
type Ctx = HandlerContext<typeof Mirror>;

const mirror = (namespaces: string[], value = 'one') => Mirror.manifest('pull', { spec: { namespaces, value } });
const copyIn = (namespace: string) => new ConfigMap('pull').namespace(namespace);
const copiesOf = ({ resource: { spec } }: Ctx) =>
  spec.namespaces.map((name) => copyIn(name).data('a', spec.value ?? ''));

/** An operator, and what each of its reconciles has thrown. */
function mirrors(handler: (ctx: Ctx) => Promise<unknown>) {
  const errors: AggregateError[] = [];
  const operator = Operator.for(Mirror)
    .owns({ kind: ConfigMap, deletable: true })
    .reconcile(async (ctx) => {
      await handler(ctx).catch((error: AggregateError) => {
        errors.push(error);
        throw error;
      });
    });
  return { operator, errors };
}

/** It writes the copies for the first value, and calls `handler` for any other. */
function afterAnEdit(handler: (ctx: Ctx) => Promise<unknown>) {
  return mirrors((ctx) => (ctx.resource.spec.value === 'one' ? ctx.applyAll(copiesOf(ctx)) : handler(ctx)));
}

async function createNamespaces(t: OperatorTest, ...names: string[]): Promise<void> {
  for (const name of names) await t.apply(new Namespace(name));
}

const childWrites = (t: OperatorTest): string[] => t.writes().filter((write) => write.includes(' configmaps '));

describe('the error of ctx.applyAll', () => {
  const names = ['a', 'b', 'c', 'd', 'e'];

  it('has each failure with its class and its object, in the order of the list', async () => {
    const { operator, errors } = mirrors((ctx) =>
      ctx.applyAll([...copiesOf(ctx), new ConfigMap('next').namespace('a')]),
    );
    await using t = await testOperator(operator);
    await createNamespaces(t, 'a', 'b', 'c');
    await t.apply(copyIn('b'));
    t.api.inject({ verb: 'patch', resource: 'configmaps', namespace: 'a' }, { status: 403, delayMs: 20 });
    await t.apply(mirror(['a', 'b', 'c']));
    await t.idle();
    const [error] = errors as [AggregateError];
    expect(error).toBeInstanceOf(AggregateError);
    expect(error.message).toMatch(
      /^ctx.applyAll\(\): 2 of 4 manifests failed \(1 skipped\): ConfigMap a\/pull: .*; ConfigMap b\/pull already exists/,
    );
    expect(error.errors.map(({ message }: Error) => message.split(/:? /, 2).join(' '))).toEqual([
      'ConfigMap a/pull',
      'ConfigMap b/pull',
    ]);
    expect([isStatusError(error.errors[0], 403), isRuntimeError(error.errors[1], 'ADOPTION_REJECTED')]).toEqual([
      true,
      true,
    ]);
    expect(childWrites(t)).toEqual(['patch configmaps c/pull']);
  });

  it('shows three failures in one Degraded and one log line, however often it is retried', async () => {
    const lines: LogFields[] = [];
    const ignore = (): void => {};
    const logger: Logger = {
      debug: ignore,
      info: ignore,
      warn: ignore,
      error: (_, fields = {}) => void lines.push(fields),
      child: () => logger,
    };
    const { operator, errors } = mirrors((ctx) => ctx.applyAll(copiesOf(ctx)));
    await using t = await testOperator(operator.degradedCondition().logger(logger));
    await createNamespaces(t, ...names);
    t.api.deny('operator', [{ verbs: ['patch'], resources: ['configmaps'] }]);
    await t.apply(mirror(names));
    for (let retry = 0; retry < 3; retry++) await t.advance('1m');
    await t.idle();
    const degraded = (await t.get(Mirror, 'pull'))?.status?.conditions?.[0];
    expect(errors.length).toBeGreaterThan(3);
    expect(degraded?.message).toMatch(
      /5 of 5 manifests failed: ConfigMap a\/pull: .*ConfigMap c\/pull: [^;]*; and 2 more; the operator declares patch on configmaps/,
    );
    expect(t.writes().filter((write) => write.includes('/status'))).toHaveLength(1);
    expect(lines).toMatchObject([{ err: { errors: { length: 3 } } }]);
  });

  const invalid = copyIn('a').label('a', 'not a value');
  it.each([
    ['waits if all manifests are invalid', [invalid, invalid.namespace('b')], false],
    ['is retried with backoff if one failure can end by itself', [invalid, copyIn('absent')], true],
  ])('%s', async (_, manifests, isRetried) => {
    const { operator, errors } = mirrors((ctx) => ctx.applyAll(manifests));
    await using t = await testOperator(operator);
    await t.apply(mirror([]));
    await t.advance('2m');
    await t.idle();
    expect({ failures: errors[0]?.errors.length, isRetried: errors.length > 1 }).toEqual({ failures: 2, isRetried });
  });

  it('is a RequeueError while children are replaced', async () => {
    const { operator, errors } = mirrors((ctx) => {
      const { namespaces, value = '' } = ctx.resource.spec;
      const job = new Job('import').container(new Container('import', `import:${value}`));
      return ctx.applyAll(
        namespaces.map((name) => job.namespace(name)),
        { onImmutable: 'replace' },
      );
    });
    await using t = await testOperator(operator.owns({ kind: Job, deletable: true }));
    await createNamespaces(t, 'a', 'b');
    await t.apply(mirror(['a', 'b']));
    await t.idle();
    await t.apply(mirror(['a', 'b'], 'two'));
    for (const namespace of ['a', 'b'])
      await t.until(Job, 'import', ({ spec }) => spec?.template.spec?.containers[0]?.image === 'import:two', {
        namespace,
      });
    expect(errors[0]).toBeInstanceOf(RequeueError);
  });
});

describe('a list that ctx.applyAll rejects', () => {
  it.each<[string, unknown, object?]>([
    ['manifests[1] is undefined; omit it from the list', [copyIn('b'), undefined]],
    ['the manifests are not an array', copyIn('b')],
    ['pruneDespiteFailures is not an array', [copyIn('b')], { pruneDespiteFailures: ConfigMap }],
  ])('sends nothing and blocks a prune: %s', async (message, manifests, options) => {
    const { operator, errors } = afterAnEdit(async (ctx) => {
      await ctx.applyAll(manifests as KubeObject[], options).catch(() => {});
      await ctx.prune(ConfigMap);
    });
    await using t = await testOperator(operator);
    await createNamespaces(t, 'a', 'b');
    await t.apply(mirror(['a']));
    await t.idle();
    await t.apply(mirror(['a'], 'two'));
    await t.idle();
    expect(errors[0]).toMatchObject({ code: 'OPTION_INVALID', message: expect.stringContaining(message) });
    expect(childWrites(t)).toEqual(['patch configmaps a/pull']);
  });
});

describe('a prune with ctx.applyAll', () => {
  const despite = (ctx: Ctx) => ctx.applyAll(copiesOf(ctx), { pruneDespiteFailures: [ConfigMap] });

  it.each([
    { second: 'two', failure: undefined },
    { second: 'three', failure: 'ConfigMap a/pull: manifests[1] differs from manifests[0], which is the same object' },
  ])(
    'deletes a dropped child although the list has another twice, with "two" and $second',
    async ({ second, failure }) => {
      const twice = ['two', second].map((value) => copyIn('a').data('a', value));
      const { operator, errors } = afterAnEdit((ctx) => ctx.applyAll(twice, { pruneDespiteFailures: [ConfigMap] }));
      await using t = await testOperator(operator);
      await createNamespaces(t, 'a', 'b');
      await t.apply(mirror(['a', 'b']));
      await t.until(ConfigMap, 'pull', () => true, { namespace: 'b' });
      await t.apply(mirror(['a'], 'two'));
      await t.untilGone(ConfigMap, 'pull', { namespace: 'b' });
      await t.idle();
      expect((await t.get(ConfigMap, 'pull', { namespace: 'a' }))?.data).toEqual({ a: 'two' });
      expect(errors[0]?.errors[0].message.split(';')[0]).toBe(failure);
    },
  );

  it('reports its own error after those of the manifests', async () => {
    const { operator, errors } = mirrors(despite);
    await using t = await testOperator(operator);
    await createNamespaces(t, 'a');
    await t.apply(mirror(['a']));
    await t.idle();
    t.api.inject({ verb: 'delete', resource: 'configmaps' }, { status: 403 });
    await t.apply(mirror(['absent']));
    await t.idle();
    expect(errors[0]?.message).toMatch(/1 of 1 manifests failed: ConfigMap absent\/pull: .*; the prune: /);
    expect(errors[0]?.errors).toMatchObject([{ code: 404 }, { code: 403 }]);
  });

  it.each([
    ['fails', 'b'],
    ['is skipped', 'absent'],
  ])('is blocked by a manifest of an unknown kind that %s', async (_, namespace) => {
    const unknown = { apiVersion: 'parts.example.com/v1', kind: 'Part', metadata: { namespace, name: 'part' } };
    const { operator, errors } = afterAnEdit((ctx) =>
      ctx.applyAll([...copiesOf(ctx), unknown], { pruneDespiteFailures: [ConfigMap] }),
    );
    await using t = await testOperator(operator.owns(kindsIn('parts.example.com')));
    await createNamespaces(t, 'a', 'b');
    await t.apply(mirror(['a']));
    await t.idle();
    await t.apply(mirror(['absent', 'b'], 'two'));
    await t.idle();
    expect(errors[0]?.errors.at(-1)).toMatchObject({
      code: 'KIND_UNKNOWN',
      message: expect.stringMatching(/^the prune/),
    });
    expect(childWrites(t)).toEqual(['patch configmaps a/pull', 'patch configmaps b/pull']);
  });

  it('waits for a call that is in progress', async () => {
    const { operator, errors } = mirrors((ctx) => Promise.all([ctx.applyAll(copiesOf(ctx)), ctx.prune(ConfigMap)]));
    await using t = await testOperator(operator);
    await createNamespaces(t, 'a', 'b');
    await t.apply(mirror(['a', 'b']));
    await t.idle();
    await t.apply(mirror(['a']));
    await t.idle();
    expect({ errors, later: childWrites(t).slice(2) }).toEqual({ errors: [], later: ['delete configmaps b/pull'] });
  });

  it('does not happen if the owner is deleted while 16 namespaces are in progress', async () => {
    const { operator, errors } = mirrors(despite);
    await using t = await testOperator(operator.withFinalizer());
    await createNamespaces(t, 'a', 'b');
    await t.apply(mirror(['a']));
    await t.idle();
    const stalled = t.api.inject({ verb: 'patch', resource: 'configmaps' }, { delayMs: 600_000 });
    await t.apply(mirror(Array.from({ length: 20 }, (_, index) => `team-${index}`)));
    await expect.poll(() => stalled.hits, { timeout: 20_000 }).toBe(16);
    await t.delete(Mirror, 'pull');
    await t.untilGone(Mirror, 'pull');
    expect({ errors, sent: stalled.hits }).toMatchObject({ errors: [{ code: 'OBJECT_DELETED' }], sent: 16 });
    expect(childWrites(t)).toEqual(['patch configmaps a/pull']);
  });
});

it('applies a CRD, and then an object of its kind', async () => {
  const Part = customResource({
    group: 'parts.example.com',
    version: 'v1',
    kind: 'Part',
    scope: 'Cluster',
    spec: Type.Object({}),
  });
  const { operator } = mirrors((ctx) =>
    ctx.applyAll([Part.crd(), Part.manifest('a', { spec: {} }), copyIn('default')]),
  );
  await using t = await testOperator(operator.owns(kindsIn('parts.example.com', 'apiextensions.k8s.io')));
  await t.apply(mirror([]));
  await t.until(ConfigMap, 'pull');
  expect(await t.get(Part, 'a')).toBeDefined();
});

describe('the tools', () => {
  it('name the permissions that the call lacks in t.rbac()', async () => {
    const operator = Operator.for(Mirror).reconcile(
      async (ctx) => void (await ctx.applyAll([new Secret('a').namespace('default')])),
    );
    await using t = await testOperator(operator, { rights: 'all' });
    await t.apply(mirror([]));
    await t.until(Secret, 'a');
    await t.idle();
    expect(t.rbac().missing).toEqual([expect.stringMatching(/\(Secret\b.*'patch'/)]);
  });

  it('predict its writes, its prune and its failures in a plan', async () => {
    await using t = await testOperator(mirrors((ctx) => ctx.applyAll(copiesOf(ctx))).operator);
    await createNamespaces(t, 'a', 'b', 'c');
    await t.apply(mirror(['a']));
    await t.idle();
    await t.apply(copyIn('c'));
    const next = mirrors((ctx) => ctx.applyAll([copyIn('b'), copyIn('c')], { pruneDespiteFailures: [ConfigMap] }));
    const { findings } = await planUpdate(next.operator, { from: t });
    expect(findings).toMatchObject([
      { action: 'deletes', subject: { namespace: 'a' } },
      { action: 'fails', summary: expect.stringContaining('1 of 2 manifests failed: ConfigMap c/pull already exists') },
      { action: 'creates', subject: { namespace: 'b' } },
    ]);
  });

  it('call a reconcile unknown in a plan that has not copied one of its kinds', async () => {
    await using t = await testOperator(mirrors(async () => {}).operator);
    await t.apply(mirror([]));
    const part = { apiVersion: 'parts.example.com/v1', kind: 'Part', metadata: { namespace: 'default', name: 'a' } };
    const next = mirrors((ctx) => ctx.applyAll([part])).operator.owns(kindsIn('parts.example.com'));
    const { findings } = await planUpdate(next, { from: t });
    expect(findings).toMatchObject([
      { action: 'unknown', summary: expect.stringContaining('uses Parts, which were not copied') },
    ]);
  });

  it('warn once of a builder that is invalid in each namespace', async () => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    const { operator } = mirrors((ctx) => ctx.applyAll(copiesOf(ctx).map((copy) => copy.label('once', 'in valid'))));
    await using t = await testOperator(operator);
    await t.apply(mirror(['a', 'b']));
    await t.idle();
    expect(warn.mock.calls).toEqual([
      [expect.stringContaining('crashed with BuilderError'), { code: 'K8SOP_HANDLER_CRASHED' }],
    ]);
  });

  it('take the namespaces in turn in checkRecovery', async () => {
    const orders: string[] = [];
    const { operator } = mirrors((ctx) =>
      ctx.applyAll(['a', 'b'].flatMap((name) => [copyIn(name), new ConfigMap('next').namespace(name)])),
    );
    await checkRecovery(
      operator,
      async (t) => {
        await createNamespaces(t, 'a', 'b');
        await t.apply(mirror([]));
        await t.idle();
        orders.push(childWrites(t).join().replaceAll('patch configmaps ', ''));
      },
      { only: 'crash-after-1', within: '40s' },
    );
    expect(orders[0]).toBe('a/pull,a/next,b/pull,b/next');
  });
});
