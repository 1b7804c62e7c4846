/** `checkRecovery` finds planted bugs, and passes their fixes. Each test injects only the type of fault that it is about. */
import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ConfigMap, Container, Deployment, Job, Namespace, PersistentVolumeClaim, Pod, Secret } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { Manager, Operator } from '@k8sop/operator-core';
import { checkRecovery, type OperatorTest } from '@k8sop/operator-tools/testing';
import { Action, type HandlerContext, RequeueError } from '@k8sop/runtime';
import { Type } from 'typebox';
import { describe, expect, it, vi } from 'vitest';

const Site = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'Site',
  spec: Type.Object({ size: Type.Integer() }),
  status: Type.Object({ id: Type.Optional(Type.String()), size: Type.Optional(Type.Integer()) }),
});
type Ctx = HandlerContext<typeof Site>;
const site = (size: number) => Site.manifest('shop', { spec: { size } });
const sites = (reconcile: (ctx: Ctx) => Promise<void>) => Operator.for(Site).reconcile(reconcile).owns(ConfigMap);
/** For a child that is not watched, so that its changes trigger no reconcile. */
const unwatched = ['get', 'create', 'patch'] as const;
const sizes =
  (...all: number[]) =>
  async (t: OperatorTest): Promise<void> => {
    for (const size of all) {
      await t.apply(site(size));
      await t.idle();
    }
  };

const flagFirst = sites(async (ctx) => {
  if (ctx.resource.status?.size === 1) return;
  await ctx.setStatus({ size: 1 });
  await ctx.apply(new ConfigMap('page'));
});

const workFirst = sites(async (ctx) => {
  if (ctx.resource.status?.size === 1) return;
  await ctx.apply(new ConfigMap(`page-${ctx.resource.metadata.uid}`));
  await ctx.setStatus({ size: 1, id: ctx.now().toISOString() });
});

const randomName = sites(async (ctx) => {
  const { id = randomUUID() } = ctx.resource.status ?? {};
  await ctx.apply(new ConfigMap(`page-${id}`));
  await ctx.setStatus({ id });
});

const users: { id: string }[] = [];

const withoutKey = sites(async (ctx) => {
  if (ctx.resource.status?.id !== undefined) return;
  users.push({ id: randomUUID() });
  await ctx.setStatus({ id: users.at(-1)?.id });
});

const cleansUpAtZero = sites(async (ctx) => {
  const { size } = ctx.resource.spec;
  if (size === 0) await ctx.delete(ConfigMap, `page-${ctx.resource.status?.size}`);
  else await ctx.apply(new ConfigMap(`page-${size}`));
  if (size > 0) await ctx.setStatus({ size });
});

const buckets = new Set<string>();
const withoutFinalizer = sites(async (ctx) => void buckets.add(ctx.name)).watches(Site, ({ type, object }) => {
  if (type === 'deleted') buckets.delete(object.metadata.name);
  return [];
});

const newPassword = sites(async (ctx) => {
  if (ctx.resource.status?.size === 1) return;
  await ctx.apply(new Secret('auth').data('password', randomUUID()));
  await ctx.setStatus({ size: 1 });
}).uses(Secret, unwatched);

const trustsCache = Operator.for(Site)
  .reconcile(async (ctx) => {
    if (ctx.resource.status !== undefined) return;
    await ctx.apply(new Deployment('web').replicas(0).container(new Container('web', 'web:1')));
    // The response of a write to `scale` does not enter the cache.
    const options = { subresource: 'scale', signal: ctx.signal };
    await ctx.client.mergePatch(Deployment, { namespace: 'default', name: 'web' }, { spec: { replicas: 1 } }, options);
    // The server shares this event loop, so an undelayed event needs a number of turns. Each longer wait uses up the fault's delay.
    for (let turn = 0; turn < 12; turn++) await nextTurn();
    await ctx.setStatus({ size: (await ctx.get(Deployment, 'web'))?.spec?.replicas ?? 0 });
  })
  .owns(Deployment)
  .uses(Deployment, ['patch'], { subresource: 'scale' });

const countsUp = Operator.for(Site).reconcile(async (ctx) => {
  const size = Math.min((ctx.resource.status?.size ?? 0) + 1, ctx.resource.spec.size);
  await ctx.setStatus({ size });
  return Action.requeue(size < ctx.resource.spec.size ? '1s' : '5m');
});

const restartsTwo = sites(async (ctx) => {
  const { spec, status } = ctx.resource;
  await ctx.apply(new Deployment('web').replicas(2).container(new Container('web', 'web:1')));
  if (status?.size === spec.size) return;
  await ctx.setStatus({ size: spec.size });
  for (const { metadata } of status === undefined ? [] : await ctx.list(Pod))
    await ctx.delete(Pod, metadata.name, { owned: false });
}).uses(Deployment, unwatched);

const polls = { count: 0 };
const pollsFirst = Operator.for(Site)
  .owns(ConfigMap)
  .reconcile(async (ctx) => {
    if (ctx.resource.status !== undefined) return undefined;
    if (++polls.count < 25) return Action.requeue('10s');
    await ctx.setStatus({ size: 1 });
    return void (await ctx.apply(new ConfigMap('page')));
  });

const addsCacheLater = sites(async (ctx) => {
  const hasCache = ctx.now().getTime() > Date.parse(ctx.resource.metadata.creationTimestamp ?? '') + 120_000;
  await ctx.setStatus({ size: Number(hasCache) });
  await ctx.apply(new Deployment('web').container(new Container('web', 'web:1').env('CACHE', String(hasCache))));
})
  .uses(Deployment, unwatched)
  .requeueAfter('1m');

const startsOver = sites(async (ctx) => {
  if (ctx.resource.status === undefined) await ctx.delete(PersistentVolumeClaim, 'data');
  await ctx.apply(new PersistentVolumeClaim('data', '1Gi'));
  await ctx.setStatus({ size: 1 });
}).owns(PersistentVolumeClaim);

const swallows = sites(async (ctx) => {
  if (ctx.resource.status !== undefined) return;
  await ctx.apply(new ConfigMap('page')).catch(() => {});
  await ctx.setStatus({ size: 1 });
});

const rotates = sites(async (ctx) => {
  const present = await ctx.get(Secret, 'auth', { from: 'live' }).catch(() => undefined);
  if (present === undefined) await ctx.apply(new Secret('auth').data('password', randomUUID()));
}).uses(Secret, unwatched);

const importer = (spec: { ttlSecondsAfterFinished?: number }) =>
  sites(async (ctx) => {
    const { id } = ctx.resource.status ?? {};
    if (id === 'Done') return;
    const job = new Job('import').container(new Container('import', 'import:1')).merge({ spec });
    const found = id === undefined ? await ctx.apply(job) : await ctx.get(Job, 'import');
    await ctx.setStatus({ id: found?.status?.succeeded === 1 ? 'Done' : 'Running' });
  }).owns(Job);

const makesBucket = (nameOf: (ctx: Ctx) => string | undefined) =>
  sites(async (ctx) => {
    if (buckets.has(ctx.name)) return await ctx.setStatus({ id: ctx.name });
    buckets.add(ctx.name);
    await ctx.apply(new ConfigMap('page'));
    throw new RequeueError('the bucket is being created', { after: '1s' });
  }).onDelete(async (ctx) => void buckets.delete(nameOf(ctx as Ctx) ?? ''));

const copies = (from: 'cache' | 'live') =>
  Operator.for(Site)
    .reconcile(async (ctx) => {
      if (ctx.resource.status !== undefined) return;
      await ctx.setStatus({ id: (await ctx.get(ConfigMap, 'plan', { from }))?.data?.['plan'] ?? 'Free' });
    })
    .watches(ConfigMap, () => [], { metadataOnly: false });

const once = (work: (ctx: Ctx) => Promise<unknown>) =>
  sites(async (ctx) => {
    if (ctx.resource.metadata.generation === 1) await work(ctx);
    await ctx.apply(new ConfigMap(`page-${ctx.resource.spec.size}`));
  }).uses(Secret, unwatched);

const publishes = sites(async (ctx) => {
  const pod = await ctx.apply(new Pod(`web-${ctx.resource.spec.size}`).container(new Container('web', 'web:1')));
  await ctx.apply(new ConfigMap('page'));
  await ctx.apply(new ConfigMap('route').namespace('edge').data('to', `http://${pod.status?.podIP}:80`));
  await ctx.prune(Pod);
})
  .owns(Pod)
  .withFinalizer();

const stamps = sites(async (ctx) => {
  const slot = Math.floor(ctx.now().getTime() / 60_000);
  if (ctx.resource.status !== undefined) return;
  await ctx.apply(new ConfigMap('page'));
  await ctx.apply(new Secret(`report-${slot}`));
  await ctx.setStatus({ size: 1 });
}).uses(Secret, unwatched);

describe('checkRecovery finds', { timeout: 120_000 }, () => {
  it('a status that is written before the work, and passes the other order', async () => {
    await expect(checkRecovery(flagFirst, sizes(1))).rejects.toMatchObject({
      code: 'RECOVERY_FAILED',
      message: [
        'After a crash following write 1 of 2 (patch sites/status default/shop), the cluster ends differently:',
        '  ConfigMap default/page is missing, and exists without the fault',
        "Repeat only this run: { only: 'crash-after-1' }",
        'The same with: lost-response-1, crash-before-2, outage-1, rejected-write-2',
      ].join('\n'),
    });
    const atWrites = [1, 2].flatMap((write) => [
      `crash-before-${write}`,
      `crash-after-${write}`,
      `lost-response-${write}`,
    ]);
    expect((await checkRecovery(workFirst, sizes(1))).faults).toEqual([
      ...atWrites,
      'down-1',
      'delayed-configmaps',
      'delayed-sites',
      'rejected-write-1',
      'outage-1',
      'rejected-write-2',
      'outage-2',
    ]);
  });

  it('a random name of a child, after a lost response', async () => {
    await expect(checkRecovery(randomName, sizes(1), { only: 'lost-response' })).rejects.toThrow(
      /^After a lost response to write 1 .*\n {2}ConfigMap default\/page-\S+ exists, and does not without the fault\n {2}the operator logged/,
    );
  });

  it('state in a variable', async () => {
    const makeOperator = () => {
      let largest = 0;
      return sites(async (ctx) => {
        largest = Math.max(largest, ctx.resource.spec.size);
        await ctx.setStatus({ size: largest });
      });
    };
    await expect(checkRecovery(makeOperator, sizes(3, 1), { only: 'down-2' })).rejects.toThrow(
      /down during step 2 \(apply Site shop\).*\n {2}Site default\/shop status.size is 1, and 3 without the fault/,
    );
  });

  it('an outside create without an idempotency key', async () => {
    const scenario = async (t: OperatorTest) => {
      users.length = 0;
      await sizes(1)(t);
      return users;
    };
    await expect(checkRecovery(withoutKey, scenario)).rejects.toThrow(
      /crash before write 1 .*\n {2}result\[0\] {"id":"\S+"} exists, and does not/,
    );
  });

  it('cleanup that relies on seeing an intermediate state', async () => {
    await expect(checkRecovery(cleansUpAtZero, sizes(1, 0, 2), { only: 'missed' })).rejects.toThrow(
      /down during step 2 .* and step 3 .*\n {2}ConfigMap default\/page-1 exists, and does not/,
    );
  });

  it('cleanup that relies on the watch event of a deletion', async () => {
    const scenario = async (t: OperatorTest) => {
      buckets.clear();
      await Promise.all([t.apply(site(1)), t.delete(Site, 'shop')]);
      return buckets;
    };
    await expect(checkRecovery(withoutFinalizer, scenario, { only: 'down-2' })).rejects.toThrow(
      /down during step 2 \(delete Site shop\).*\n {2}result \["shop"\] exists, and does not/,
    );
  });

  it('a password that is generated again, and does not print it', async () => {
    await expect(checkRecovery(newPassword, sizes(1), { only: 'crash-after-1' })).rejects.toThrow(
      /:\n {2}Secret default\/auth data.password was generated 2 times, and 1 without the fault\n/,
    );
  });

  it('a decision that relies on a stale cache', async () => {
    await expect(checkRecovery(trustsCache, sizes(1), { only: 'delayed' })).rejects.toThrow(
      /^With delayed watch events of deployments.*\n.* status.size is 0, and 1 without/,
    );
  });
});

describe('checkRecovery compares histories, and finds', { timeout: 120_000 }, () => {
  it('a claim that is replaced by an empty one, unless its history is ignored', async () => {
    await expect(checkRecovery(startsOver, sizes(1), { only: 'crash-after' })).rejects.toThrow(
      'PersistentVolumeClaim default/data history: deleted with its data 1 time, and 0 times without the fault',
    );
    await checkRecovery(startsOver, sizes(1), { only: 'crash-after', ignore: ['PersistentVolumeClaim history'] });
  });

  const server = () => new Deployment('web').container(new Container('web', 'web:1'));
  /** Restarts the server if the size is not yet in the status. */
  const restarts = (order: 'status first' | 'restart first', restart: (ctx: Ctx) => Promise<unknown>) =>
    sites(async (ctx) => {
      const { spec, status } = ctx.resource;
      if (status?.size === spec.size) return;
      const writes = [() => ctx.setStatus({ size: spec.size }), () => restart(ctx)];
      for (const write of order === 'status first' ? writes : writes.toReversed()) await write();
    }).uses(Deployment, unwatched);

  it.each([
    {
      restart: async (ctx: Ctx) => {
        for (const { metadata } of await ctx.list(Pod)) await ctx.delete(Pod, metadata.name, { owned: false });
        await ctx.apply(server());
      },
      found: /Pod default\/web-\S+\* history: not replaced after step 2/,
    },
    {
      restart: (ctx: Ctx) =>
        ctx.apply(
          server().merge({ spec: { template: { metadata: { annotations: { at: ctx.now().toISOString() } } } } }),
        ),
      found: /Deployment default\/web history: not rolled out after step 2/,
    },
  ])('a skipped restart, and passes a repeated one: $found', async ({ restart, found }) => {
    const options = { workloads: true, only: 'crash-before-4' };
    const scenario = sizes(1, 2);
    const { writes } = await checkRecovery(restarts('restart first', restart), scenario, options);
    expect(writes).toHaveLength(4);
    await expect(checkRecovery(restarts('status first', restart), scenario, options)).rejects.toThrow(found);
  });
});

describe('checkRecovery finds, with', { timeout: 120_000 }, () => {
  it('rejected-write, an error that is swallowed', async () => {
    await expect(checkRecovery(swallows, sizes(1), { only: 'rejected-write' })).rejects.toThrow(
      /^After an error 500 for write 1 .*\n {2}ConfigMap default\/page is missing/,
    );
    await checkRecovery(swallows, sizes(1), { only: ['rejected-write', 'down'], skip: 'rejected-write-1' });
  });

  it('failed-read, an error that is mistaken for an absent object', async () => {
    await expect(checkRecovery(rotates, sizes(1, 2), { only: 'failed-read' })).rejects.toThrow(
      /^After an error 500 for read \d .*get secrets default\/auth.*\n.*password was generated 2 times/,
    );
  });

  it('outage, a result that is lost with its Job', async () => {
    const scenario = async (t: OperatorTest) => {
      t.api.simulate({ image: 'import:1' }, { runsFor: '40s' });
      await t.apply(site(1));
      await t.until(Job, 'import', ({ status }) => status?.succeeded, { within: '1s' }).catch(() => {});
    };
    const options = { workloads: true, only: 'outage-2' };
    await expect(checkRecovery(importer({ ttlSecondsAfterFinished: 120 }), scenario, options)).rejects.toThrow(
      /^After an outage of 5 minutes following write 2 .*\n.* status.id is "Running", and "Done"/,
    );
    await checkRecovery(importer({}), scenario, options);
  });

  it('race, a bucket that leaks if its owner is deleted before the status names it', async () => {
    const scenario = async (t: OperatorTest) => {
      buckets.clear();
      await t.apply(site(1));
      await t.until(Site, 'shop', ({ status }) => status?.id);
      await t.delete(Site, 'shop');
      return buckets;
    };
    await expect(
      checkRecovery(
        makesBucket((ctx) => ctx.resource.status?.id),
        scenario,
        { only: 'race' },
      ),
    ).rejects.toThrow(/^With step 2 \(delete Site shop\) just before write 2 .*\n {2}result \["shop"\] exists/);
    expect(
      (
        await checkRecovery(
          makesBucket((ctx) => ctx.name),
          scenario,
          { only: 'race' },
        )
      ).inconclusive,
    ).toEqual([]);
  });

  it('stalled, a decision that is made once from a stale cache', async () => {
    const scenario = async (t: OperatorTest) => {
      await t.apply(new ConfigMap('plan').data('plan', 'Paid'));
      await t.apply(site(1));
    };
    await expect(checkRecovery(copies('cache'), scenario, { only: 'stalled' })).rejects.toThrow(
      /^With the watch of configmaps stalled during step 1 .* and step 2 .*\n.* status.id is "Free", and "Paid"/,
    );
    await checkRecovery(copies('live'), scenario, { only: 'stalled' });
  });

  it('missed, a child or a field that only the first generation gets, although the scenario waits', async () => {
    const scenario = async (t: OperatorTest) => {
      for (const size of [1, 2]) {
        await t.apply(site(size));
        expect((await t.until(ConfigMap, `page-${size}`)).metadata.name).toBe(`page-${size}`);
      }
    };
    const check = (work: (ctx: Ctx) => Promise<unknown>) => checkRecovery(once(work), scenario, { only: 'missed' });
    await expect(check((ctx) => ctx.apply(new Secret('auth')))).rejects.toThrow(
      /differently:\n {2}Secret default\/auth is missing.*\nRepeat/,
    );
    await expect(check((ctx) => ctx.setStatus({ size: 1 }))).rejects.toThrow('Site default/shop status is missing');
    expect(await check(async () => {})).toMatchObject({ faults: ['missed-1'], inconclusive: [] });
  });

  it.each([
    { error: new TypeError('size is not a function'), reconcile: (ctx: Ctx) => ctx.setStatus({ size: 1 }) },
    { error: new Error('no connection'), reconcile: async () => {} },
  ])('no fault at all, an operator that keeps throwing $error', async ({ error, reconcile }) => {
    const broken = sites((ctx) => reconcile(ctx).then(() => Promise.reject(error)));
    await expect(checkRecovery(broken, sizes(1))).rejects.toMatchObject({
      code: 'RECOVERY_FAILED',
      message: expect.stringContaining(`the reconcile of Site default/shop keeps throwing ${String(error)}`) as string,
    });
  });
});

describe('checkRecovery passes', { timeout: 120_000 }, () => {
  it("the IP address of a pod, and k8sop's annotation of children in other namespaces", async () => {
    const scenario = async (t: OperatorTest) => {
      await t.apply(new Namespace('edge'));
      await sizes(1, 2)(t);
    };
    await checkRecovery(publishes, scenario, { workloads: true, only: ['missed-2', 'crash-after-3', 'crash-after-4'] });
  });

  it('a scenario that reads the result of a debounced reconcile', async () => {
    const slow = sites((ctx) => ctx.setStatus({ size: ctx.resource.spec.size })).queue({
      debounce: { quiet: '30s', maxWait: '2m' },
    });
    const scenario = async (t: OperatorTest) => {
      for (const size of [1, 2]) {
        await t.apply(site(size));
        expect((await t.get(Site, 'shop'))?.status).toEqual({ size });
      }
    };
    await checkRecovery(slow, scenario, { only: 'crash-before' });
  });

  it('a scenario that reads the result of reconciles that requeue after one second', async () => {
    const scenario = async (t: OperatorTest) => {
      await t.apply(site(12));
      expect((await t.get(Site, 'shop'))?.status).toEqual({ size: 12 });
    };
    await checkRecovery(countsUp, scenario, { only: 'down' });
  });

  it('a schedule whose times fall into an outage', async () => {
    await checkRecovery(stamps, sizes(1), { only: 'outage-1' });
  });

  it('a missed step as inconclusive if the next step needs a child that does not exist yet', async () => {
    const scenario = async (t: OperatorTest) => {
      await t.apply(site(1));
      await t.delete(ConfigMap, 'page');
    };
    expect((await checkRecovery(flagFirst, scenario, { only: 'missed' })).inconclusive).toEqual(['missed-1']);
  });

  it('a missed step as inconclusive if the next step refers to a name that another run generated', async () => {
    const scenario = async (t: OperatorTest) => {
      await t.apply(site(1));
      const { status } = await t.until(Site, 'shop');
      const page = `page-${status?.id}`;
      await t.apply(new Secret('link').data('to', page));
      return { isLinked: (await t.get(ConfigMap, page)) !== undefined };
    };
    expect((await checkRecovery(randomName, scenario, { only: 'missed' })).inconclusive).toEqual(['missed-1']);
  });
});

describe('checkRecovery', { timeout: 120_000 }, () => {
  const idle = sites(async () => {});

  it('reports a scenario that does not reset outside state as unrepeatable, unless that state is ignored', async () => {
    let calls = 0;
    const scenario = async () => ({ calls: ++calls });
    await expect(checkRecovery(idle, scenario)).rejects.toMatchObject({
      code: 'SCENARIO_UNREPEATABLE',
      message: expect.stringContaining('result.calls is 2, and 1 in another run') as string,
    });
    await checkRecovery(idle, scenario, { ignore: ['result.calls'], only: 'delayed-sites' });
  });

  it('passes backoff in virtual time, and skips a missed step whose result the scenario asserts', async () => {
    let size = 0;
    const flaky = sites(async (ctx) => {
      expect(ctx.attempt).toBeGreaterThan(6);
      size = ctx.resource.spec.size;
    });
    const scenario = async (t: OperatorTest) => {
      size = 0;
      await sizes(1)(t);
      expect(size).toBe(1);
      await t.delete(Site, 'shop');
    };
    expect(await checkRecovery(flaky, scenario, { only: 'missed' })).toMatchObject({
      faults: ['missed-1'],
      inconclusive: ['missed-1'],
    });
  });

  it('rejects an `only` that matches no fault, and invalid arguments', async () => {
    await expect(checkRecovery(idle, async () => {}, { only: 'crash' })).rejects.toThrow(
      /only 'crash' matches no fault.*delayed-sites/,
    );
    await expect(checkRecovery(idle, {} as never)).rejects.toThrow('the scenario is object; pass a function');
    await expect(checkRecovery(idle, sizes(), { ignore: 'a' as never })).rejects.toThrow('ignore is "a"; pass a list');
    await expect(checkRecovery(idle, sizes(), { skip: 'outages' })).rejects.toThrow("skip 'outages' matches no fault");
    await expect(checkRecovery(idle, sizes(), { budget: -1 })).rejects.toThrow('budget is -1; pass a number');
  });

  it("finds a restart that reaches only some of a Deployment's pods", async () => {
    await expect(checkRecovery(restartsTwo, sizes(1, 2), { workloads: true, only: 'crash-before-5' })).rejects.toThrow(
      /Pod default\/web-\S+\* history: not replaced after step 2/,
    );
  });

  it.each([
    { when: 'after the scenario', wait: async () => {} },
    { when: 'in t.until', wait: (t: OperatorTest) => t.until(Site, 'shop', ({ status }) => status, { within: '1s' }) },
  ])('follows an operator that polls $when', async ({ wait }) => {
    const scenario = async (t: OperatorTest) => {
      polls.count = 0;
      await t.apply(site(1));
      await wait(t);
    };
    await expect(checkRecovery(pollsFirst, scenario, { only: 'crash-after-1' })).rejects.toThrow(
      'ConfigMap default/page is missing',
    );
  });

  it("finds one controller's TypeError although another controller of the kind succeeds", async () => {
    const broken = sites(() => Promise.reject(new TypeError('no host'))).named('dns');
    const manager = new Manager({ name: 'sites' }).add(broken).add(workFirst);
    await expect(checkRecovery(manager, sizes(1))).rejects.toThrow('keeps throwing TypeError: no host');
  });

  it('warns if the operator reconciles no object', async () => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    await checkRecovery(idle.namespaces('other'), sizes(1), { only: 'down' });
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('reconciled no object'), {
      code: 'K8SOP_NOTHING_RECONCILED',
    });
  });

  it('passes a workload that needs no rollout, because it is created after an outage', async () => {
    const scenario = async (t: OperatorTest) => {
      await t.apply(site(1));
      await t.advance('3m');
    };
    await checkRecovery(addsCacheLater, scenario, { only: 'outage-1' });
  });

  it('compares what a returned function returns, and warns of a result that it cannot read', async () => {
    const scenario = (result: unknown) => async (t: OperatorTest) => {
      users.length = 0;
      await t.apply(site(1));
      return result;
    };
    const options = { only: 'crash-before-1' };
    await expect(
      checkRecovery(
        withoutKey,
        scenario(() => users),
        options,
      ),
    ).rejects.toThrow(/result\[\d\] .* exists/);
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    await checkRecovery(withoutKey, scenario({ cloud: new AbortController() }), options);
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('cannot compare an object in the result'), {
      code: 'K8SOP_UNREADABLE_RESULT',
    });
  });
});
