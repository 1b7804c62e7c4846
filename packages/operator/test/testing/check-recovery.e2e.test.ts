/** `checkRecovery` finds planted bugs, and passes their fixes. Each test injects only the type of fault that it is about. */
import { randomUUID } from 'node:crypto';
import { ConfigMap, Secret } from '@k8sop/builders';
import { customResource, type HandlerContext, Operator } from '@k8sop/operator';
import { checkRecovery, type OperatorTest } from '@k8sop/operator/testing';
import { Type } from 'typebox';
import { describe, expect, it } from 'vitest';

const Site = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'Site',
  spec: Type.Object({ size: Type.Integer() }),
  status: Type.Object({ id: Type.Optional(Type.String()), size: Type.Optional(Type.Integer()) }),
});
type Ctx = HandlerContext<typeof Site>;
const site = (size: number) => Site.manifest('shop', { spec: { size } });
const sites = (reconcile: (ctx: Ctx) => Promise<void>) => new Operator(Site).reconcile(reconcile).owns(ConfigMap);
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
});

const trustsCache = new Operator(Site)
  .reconcile(async (ctx) => {
    if (ctx.resource.status !== undefined) return;
    const unwatched = { metadata: { namespace: 'default' } };
    await ctx.client.apply(ConfigMap, ConfigMap.manifest('page', unwatched), {
      fieldManager: 'raw',
      signal: ctx.signal,
    });
    for (let turn = 0; turn < 20; turn++) await ctx.client.serves(Site, ctx);
    await ctx.setStatus({ size: (await ctx.list(ConfigMap)).length });
  })
  .owns({ kind: ConfigMap, metadataOnly: false });

describe('checkRecovery finds', { timeout: 120_000 }, () => {
  it('a status that is written before the work, and passes the other order', async () => {
    await expect(checkRecovery(flagFirst, sizes(1))).rejects.toMatchObject({
      code: 'RECOVERY_FAILED',
      message: [
        'After a crash following write 1 of 2 (patch sites/status default/shop), the cluster ends differently:',
        '  ConfigMap default/page is missing, and exists without the fault',
        "Repeat only this run: { only: 'crash-after-1' }",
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
      /^With delayed watch events of configmaps.*\n.* status.size is 0, and 1 without/,
    );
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
    expect((await checkRecovery(flaky, scenario, { only: 'missed' })).faults).toEqual(['missed-1']);
  });

  it('rejects an `only` that matches no fault, and invalid arguments', async () => {
    await expect(checkRecovery(idle, async () => {}, { only: 'crash' })).rejects.toThrow(
      /only 'crash' matches no fault.*delayed-sites/,
    );
    await expect(checkRecovery(idle, {} as never)).rejects.toThrow('the scenario is object; pass a function');
    await expect(checkRecovery(idle, sizes(), { ignore: 'a' as never })).rejects.toThrow('ignore is "a"; pass a list');
  });
});
