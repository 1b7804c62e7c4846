import { ConfigMap, Namespace } from '@k8sop/builders';
import { expect, it, vi } from 'vitest';
import { testOperator } from '../test-operator.ts';
import { type Ctx, Site, site, sites } from './child-fixtures.ts';

it("deletes the children that the rest of a failed Promise.all creates after its owner's deletion", async () => {
  const copies = Array.from({ length: 70 }, (_, index) =>
    new ConfigMap(`copy-${index}`).namespace('team').data('text', 'x'.repeat(17_000)),
  );
  const failed = Promise.withResolvers<void>();
  const applied = Promise.withResolvers<unknown>();
  const first = async (ctx: Ctx): Promise<void> => {
    const applies = copies.map((copy) => ctx.apply(copy));
    applied.resolve(Promise.allSettled(applies));
    await Promise.all([...applies, Promise.reject(new Error('one branch fails'))]);
  };
  const retry = async (): Promise<void> => {
    failed.resolve();
    throw new Error('the retry fails before its applies');
  };
  const operator = sites(vi.fn<typeof first>(retry).mockImplementationOnce(first));
  await using t = await testOperator(operator.withFinalizer());
  await t.apply(new Namespace('team'));
  t.api.inject({ verb: 'patch', resource: 'configmaps' }, { delayMs: 1_000 });
  await t.apply(site());
  await failed.promise;
  await t.delete(Site, 'shop');
  await applied.promise;
  await t.untilGone(Site, 'shop');
  expect(await t.list(ConfigMap, { namespace: 'team' })).toEqual([]);
});
