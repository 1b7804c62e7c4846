// Invariant `resolved-effect`.
import {
  ConfigMap,
  Container,
  Deployment,
  Namespace,
  PersistentVolumeClaim,
  RoleBinding,
  Secret,
  ServiceAccount,
} from '@k8sop/builders';
import {
  Action,
  type AnyKind,
  customResource,
  type HandlerContext,
  kindsIn,
  Operator,
  Predicate,
  Type,
} from '@k8sop/operator';
import type { OperatorTest } from '@k8sop/operator/testing';
import { describe, expect, it, vi } from 'vitest';
import { freezeWatch, Site, site } from '../children/child-fixtures.ts';
import { reportsOnChannel } from '../observability/observed-operator.ts';
import { testOperator } from '../test-operator.ts';

const claim = new PersistentVolumeClaim('data', '1Gi');
const binding = new RoleBinding('readers').role('reader').user('ann');
const exists = async (t: OperatorTest, kind: AnyKind, name: string): Promise<boolean> => {
  const object = await t.get(kind, name);
  return object !== undefined && object.metadata.deletionTimestamp === undefined;
};
const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'resolved',
    (error: Error) => error.message,
  );
const bothWaysOut = expect.stringContaining('pass { owned: false } to delete it, or { owned: true } to leave it');

describe('ctx.setStatus', () => {
  const entry = Type.Object({ controllerName: Type.String(), note: Type.String() });
  const fields = { phase: Type.String(), message: Type.String(), parents: Type.Array(entry) };
  const status = Type.Partial(Type.Object(fields));
  const Route = customResource({ group: 'example.com', version: 'v1', kind: 'Route', spec: Type.Object({}), status });

  const othersOf = <T extends { controllerName: string }>(parents: readonly T[] = []): T[] =>
    parents.filter(({ controllerName }) => controllerName !== 'ours');

  // Invariant `same-result`.
  it.each([
    ['keeps a field that a later call omits', {}, { phase: 'Ready', message: 'waiting' }],
    ['removes a field whose last value is undefined', { message: undefined }, { phase: 'Ready' }],
  ])('%s, in each reconcile alike', async (_, last, wanted) => {
    const operator = Operator.for(Route).reconcile(async (ctx) => {
      await ctx.setStatus({ phase: 'Syncing', message: 'waiting' });
      await ctx.setStatus({ phase: 'Ready', ...last });
    });
    await using t = await testOperator(operator);
    await t.apply(Route.manifest('shop', { spec: {} }));
    for (let reconcile = 0; reconcile < 3; reconcile++) {
      await t.idle();
      expect((await t.get(Route, 'shop'))?.status).toEqual(wanted);
      await t.restart();
    }
  });

  it('keeps what other controllers have added, changed and removed in a list with controllerName since it was read', async () => {
    const of = (controllerName: string, note = 'old') => ({ controllerName, note });
    const read = [of('changes'), of('removes')];
    const newest = [of('changes', 'new'), of('adds')];
    const share = async (ctx: HandlerContext<typeof Route>): Promise<void> => {
      await t.setStatus(Route, 'shop', { parents: newest });
      await ctx.setStatus({ parents: [...read, of('ours')] });
    };
    const reconcile = vi.fn<typeof share>(async () => {});
    await using t = await testOperator(Operator.for(Route).reconcile(reconcile));
    await t.apply(Route.manifest('shop', { spec: {} }));
    await t.setStatus(Route, 'shop', { parents: read });
    await t.idle();
    reconcile.mockImplementationOnce(share);
    await t.restart();
    await t.idle();
    expect((await t.get(Route, 'shop'))?.status?.parents).toEqual([...newest, of('ours')]);
  });

  it('does not mistake its own earlier call for the write of another controller', async () => {
    const theirs = { controllerName: 'theirs', note: 'accepted' };
    const stored: unknown[] = [];
    let note = 'first';
    const operator = Operator.for(Route).reconcile(async (ctx) => {
      await ctx.setStatus({ phase: 'Working' });
      await ctx.setStatus({ parents: [{ controllerName: 'ours', note }, theirs] });
      await ctx.setStatus({ phase: 'Done' });
      stored.push((await t.get(Route, 'shop'))?.status?.parents);
    });
    await using t = await testOperator(operator);
    await t.apply(Route.manifest('shop', { spec: {} }));
    for (note of ['first', 'first', 'second', 'second']) {
      await t.idle();
      stored.length = 0;
      await t.restart();
      await t.idle();
      expect(stored[0]).toEqual([{ controllerName: 'ours', note }, theirs]);
    }
  });

  it('restores its own unchanged entry if another controller has erased it since it was read', async () => {
    const [ours, theirs] = [
      { controllerName: 'ours', note: 'accepted' },
      { controllerName: 'theirs', note: 'accepted' },
    ];
    const share = (ctx: HandlerContext<typeof Route>): Promise<void> =>
      ctx.setStatus({ parents: [...othersOf(ctx.resource.status?.parents), ours] });
    const reconcile = vi.fn<typeof share>(share);
    await using t = await testOperator(Operator.for(Route).reconcile(reconcile));
    await t.apply(Route.manifest('shop', { spec: {} }));
    await t.idle();
    reconcile.mockImplementationOnce(async (ctx) => {
      await t.setStatus(Route, 'shop', { parents: [theirs] });
      await vi.waitFor(async () => expect((await ctx.get(Route, 'shop'))?.status?.parents).toEqual([theirs]), 30_000);
      await share(ctx);
    });
    await t.restart();
    await t.idle();
    expect((await t.get(Route, 'shop'))?.status?.parents).toEqual([theirs, ours]);
  });
});

describe('ctx.delete of an object that is not a child', () => {
  const base = Operator.for(Site).owns(
    { kind: RoleBinding, deletable: true },
    { kind: PersistentVolumeClaim, deletable: true },
  );

  it.each([
    [{}, bothWaysOut, true, undefined],
    [{ owned: true }, 'resolved', true, ['RoleBinding readers, which is not a child']],
    [{ owned: false }, 'resolved', false, undefined],
  ])('with %j, has its effect or says that it had none', async (options, outcome, stays, left) => {
    const reports = reportsOnChannel();
    const outcomes: string[] = [];
    await using t = await testOperator(
      base.reconcile(async (ctx) => void outcomes.push(await outcomeOf(ctx.delete(RoleBinding, 'readers', options)))),
    );
    await t.apply(binding);
    await t.idle();
    await t.apply(site());
    await t.idle();
    expect([outcomes[0], await exists(t, RoleBinding, 'readers')]).toEqual([outcome, stays]);
    expect(reports[0]?.left?.map(({ summary }) => summary)).toEqual(left);
  });

  it("takes the namespace '' for that of the reconciled object, as a builder does", async () => {
    const operator = base.reconcile(async (ctx) => {
      await ctx.apply(binding.namespace(''));
      await ctx.delete(RoleBinding, 'readers', { namespace: '' });
      return Action.awaitChange();
    });
    await using t = await testOperator(operator);
    await t.apply(site());
    await t.idle();
    expect(t.writes()).toContainEqual(expect.stringMatching(/^delete rolebindings.* default\/readers/));
  });

  it('costs no request outside a cleanup if the cache lacks the object', async () => {
    await using t = await testOperator(base.reconcile((ctx) => ctx.delete(PersistentVolumeClaim, 'data')));
    await t.idle();
    t.api.trace.clear();
    await t.apply(site());
    await t.idle();
    expect(t.api.trace.requests({ user: 'operator', resource: 'persistentvolumeclaims' })).toEqual([]);
  });

  it.each([
    [{}, bothWaysOut, true],
    [{ owned: false }, 'resolved', false],
  ])('with %j, does not trust a cache that lags in a cleanup', async (options, outcome, stays) => {
    const remove = (ctx: HandlerContext<typeof Site>) => ctx.delete(PersistentVolumeClaim, 'data', options);
    const ended = Promise.withResolvers<string>();
    await using t = await testOperator(
      base.reconcile(remove).onDelete(async (ctx) => ended.resolve(await outcomeOf(remove(ctx)))),
    );
    await t.apply(site());
    await t.idle();
    await freezeWatch(t, 'persistentvolumeclaims');
    await t.apply(claim);
    await t.delete(Site, 'shop');
    expect([await ended.promise, await exists(t, PersistentVolumeClaim, 'data')]).toEqual([outcome, stays]);
  });
});

describe('behind a watch that lags', () => {
  type Ctx = HandlerContext<typeof Site>;
  const resource = 'serviceaccounts';
  const key = { namespace: 'default', name: 'scratch' };
  const optionsOf = ({ signal }: Ctx) => ({ fieldManager: 'plain', signal });
  const childOf = (ctx: Ctx) => ({
    apiVersion: 'v1' as const,
    kind: 'ServiceAccount' as const,
    metadata: { ...key, ownerReferences: [ctx.ownerReference()] },
  });
  const labelled = { metadata: { labels: { by: 'client' } } };

  /** Runs `steps` as the first reconcile. */
  async function inReconcile(steps: (ctx: Ctx, t: OperatorTest) => Promise<void>): Promise<void> {
    const ended = Promise.withResolvers<void>();
    let first: Promise<void> | undefined;
    const operator = Operator.for(Site)
      .owns({ kind: ServiceAccount, deletable: true })
      .reconcile((ctx) => (first ??= steps(ctx, t).then(ended.resolve, ended.reject)));
    await using t: OperatorTest = await testOperator(operator);
    await t.idle();
    await freezeWatch(t, resource);
    await t.apply(site());
    await ended.promise;
  }

  it.each([{}, { owned: true }, { owned: false }])(
    'ctx.delete with %j deletes a child of ctx.client.apply',
    (options) =>
      inReconcile(async (ctx, t) => {
        await ctx.delete(ServiceAccount, 'scratch', options);
        await ctx.client.apply(ServiceAccount, childOf(ctx), optionsOf(ctx));
        await ctx.delete(ServiceAccount, 'scratch', options);
        expect(await exists(t, ServiceAccount, 'scratch')).toBe(false);
      }),
  );

  it('ctx.delete deletes a child whose creation has lost its response', () =>
    inReconcile(async (ctx, t) => {
      t.api.inject({ verb: 'create', resource }, { drop: 'after', times: 1 });
      const creation = ctx.client.create(ServiceAccount, childOf(ctx), optionsOf(ctx));
      await expect(creation).rejects.toMatchObject({ code: 'WRITE_OUTCOME_UNKNOWN' });
      await ctx.delete(ServiceAccount, 'scratch');
      expect(await exists(t, ServiceAccount, 'scratch')).toBe(false);
    }));

  it('ctx.delete with { owned: false } deletes what another client has created since the previous call', () =>
    inReconcile(async (ctx, t) => {
      await ctx.delete(ServiceAccount, 'scratch', { owned: false });
      await t.apply(new ServiceAccount('scratch'));
      await ctx.delete(ServiceAccount, 'scratch', { owned: false });
      expect(await exists(t, ServiceAccount, 'scratch')).toBe(false);
    }));

  const addLabels = [{ op: 'add', path: '/metadata/labels', value: labelled.metadata.labels }] as const;
  const updates = {
    apply: (ctx: Ctx, more: object) =>
      ctx.client.apply(
        ServiceAccount,
        { ...childOf(ctx), metadata: { ...key, ...labelled.metadata } },
        { ...optionsOf(ctx), ...more },
      ),
    mergePatch: (ctx: Ctx, more: object) =>
      ctx.client.mergePatch(ServiceAccount, key, labelled, { ...optionsOf(ctx), ...more }),
    jsonPatch: (ctx: Ctx, more: object) =>
      ctx.client.jsonPatch(ServiceAccount, key, addLabels, { ...optionsOf(ctx), ...more }),
  };

  it.each(Object.entries(updates))(
    'a cached read includes ctx.client.%s, but no dry run and no edit of its result',
    (_, update) =>
      inReconcile(async (ctx) => {
        const cachedLabel = async () =>
          (await ctx.get(ServiceAccount, 'scratch', { from: 'cache' }))?.metadata.labels?.['by'];
        await ctx.apply(new ServiceAccount('scratch'));
        await update(ctx, { dryRun: true });
        expect(await cachedLabel()).toBeUndefined();
        Object.assign(Object((await update(ctx, {})).object.metadata.labels), { by: 'handler' });
        expect(await cachedLabel()).toBe('client');
      }),
  );
});

it('a write of ctx.client triggers a reconcile, and its scale stays out of the cache', async () => {
  const steps: unknown[] = [];
  const operator = Operator.for(Site)
    .owns(Deployment)
    .reconcile(async (ctx) => {
      const {
        // oxlint-disable-next-line typescript/unbound-method -- a handler in JavaScript may do this
        client: { mergePatch },
        namespace,
        signal,
      } = ctx;
      await ctx.apply(new Deployment('web').container(new Container('web', 'web:1')));
      await mergePatch(
        Deployment,
        { namespace, name: 'web' },
        { spec: { replicas: 2 } },
        { subresource: 'scale', signal },
      );
      expect((await ctx.get(Deployment, 'web'))?.spec?.template).toBeDefined();
      const { spec } = (
        await mergePatch(
          Deployment,
          { namespace, name: 'web' },
          { spec: { minReadySeconds: Math.min(steps.length, 3) } },
          { signal },
        )
      ).object;
      steps.push(spec?.minReadySeconds);
    });
  await using t = await testOperator(operator);
  await t.apply(site());
  await t.idle();
  expect(steps.at(-1)).toBe(3);
});

describe('a prune of kindsIn', () => {
  const allowed = kindsIn('');
  const manifests = { claim, namespace: new Namespace('team'), map: new ConfigMap('settings') };

  async function pruned(...named: AnyKind[]): Promise<OperatorTest> {
    const operator = Operator.for(Site)
      .withFinalizer()
      .owns({ kind: allowed, deletable: true }, ...named.map((kind) => ({ kind, deletable: true })))
      .reconcile(async (ctx) => {
        for (const page of ctx.resource.spec.pages) await ctx.apply(manifests[page as 'map'].toJSON());
        await ctx.prune(allowed, ...named);
      });
    const t = await testOperator(operator, { rights: 'manifests' });
    for (const pages of [Object.keys(manifests), []]) {
      await t.apply(site(...pages));
      await t.idle();
    }
    return t;
  }
  const remaining = (t: OperatorTest): Promise<boolean[]> =>
    Promise.all(
      Object.values(manifests).map((one) => exists(t, one.constructor as never, one.toJSON().metadata.name ?? '')),
    );

  it('skips claims and Namespaces, names them in the report, and leaves them to the deletion of their owner', async () => {
    const reports = reportsOnChannel();
    await using t = await pruned();
    expect(await remaining(t)).toEqual([true, true, false]);
    expect(
      reports
        .at(-1)
        ?.left?.map(({ name }) => name)
        .toSorted(),
    ).toEqual(['data', 'team']);
    await t.delete(Site, 'shop');
    await t.untilGone(Namespace, 'team');
    await t.untilGone(PersistentVolumeClaim, 'data');
  });

  it('deletes a Namespace if the call names that kind too', async () => {
    await using t = await pruned(Namespace);
    expect(await remaining(t)).toEqual([true, false, false]);
  });
});

it.each([
  ['Secret', 'stringData'],
  ['Secret', 'data'],
  ['ConfigMap', 'data'],
])('ctx.apply throws for a plain %s with an undefined value in %s', async (kind, field) => {
  const ended = Promise.withResolvers<string>();
  const manifest = {
    apiVersion: 'v1',
    kind,
    metadata: { name: 'login' },
    [field]: { user: 'YQ==', password: undefined },
  };
  await using t = await testOperator(
    Operator.for(Site)
      .owns(Secret, ConfigMap)
      .reconcile(async (ctx) => ended.resolve(await outcomeOf(ctx.apply(manifest)))),
  );
  await t.apply(site());
  expect(await ended.promise).toContain('the key "password" has no value');
});

it('a new CRD reconciles no object that .where() has always rejected', async () => {
  const Monitor = customResource({ group: 'other.example.com', version: 'v1', kind: 'Monitor', spec: Type.Object({}) });
  const { apiVersion, kind, plural } = Monitor;
  const reconciled: string[] = [];
  const operator = Operator.for(Site)
    .where(new Predicate(({ object }) => object.metadata.name === 'shop'))
    .owns({ kind: { apiVersion, kind, plural, namespaced: true }, optional: true })
    .reconcile(async (ctx) => void reconciled.push(ctx.name));
  await using t = await testOperator(operator);
  await t.apply({ ...site(), metadata: { name: 'rejected' } });
  await t.apply(site());
  await t.idle();
  await t.apply(Monitor.crd());
  await vi.waitFor(async () => {
    await t.advance('30s');
    expect(reconciled.length).toBeGreaterThan(1);
  }, 30_000);
  await t.idle();
  expect(new Set(reconciled)).toEqual(new Set(['shop']));
});
