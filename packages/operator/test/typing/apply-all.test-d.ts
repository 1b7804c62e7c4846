/** What must compile with `ctx.applyAll`, and what must not; checked with the package by `tsc`, never run. */
import { ConfigMap, Deployment, Namespace, Secret, Service } from '@k8sop/builders';
import { type HandlerContext, kindsIn, type KubeObject } from '@k8sop/operator';
import { expectTypeOf } from 'vitest';

export async function results(
  ctx: HandlerContext,
  names: readonly string[],
  any: readonly KubeObject[],
): Promise<void> {
  const [service, secret] = await ctx.applyAll([new Service('a').port(80), new Secret('a')]);
  expectTypeOf(service).toEqualTypeOf(await ctx.apply(new Service('a').port(80)));
  expectTypeOf(secret).toEqualTypeOf(await ctx.apply(new Secret('a')));
  const copies = await ctx.applyAll(names.map((name) => new Secret('a').namespace(name)));
  expectTypeOf(copies).toEqualTypeOf<(typeof secret)[]>();
  const mixed = await ctx.applyAll(
    names.flatMap((name) => [new Namespace(name), ConfigMap.from({ metadata: { name } })]),
  );
  expectTypeOf(mixed.map(({ kind }) => kind)).toEqualTypeOf<('Namespace' | 'ConfigMap')[]>();
  const [first] = await ctx.applyAll([new Secret('a'), ...any], {
    owned: false,
    pruneDespiteFailures: [Secret, kindsIn('apps')],
  });
  expectTypeOf(first).toEqualTypeOf(secret);
  expectTypeOf((await ctx.applyAll(any)).map(({ metadata }) => metadata.uid)).toEqualTypeOf<string[]>();
}

export async function mistakes(ctx: HandlerContext, isWanted: boolean): Promise<void> {
  // @ts-expect-error: the Deployment has no container
  await ctx.applyAll([new Secret('a'), new Deployment('a')]);
  // @ts-expect-error: an optional child is omitted from the list
  await ctx.applyAll([isWanted ? new Secret('a') : undefined]);
  // @ts-expect-error: the option names the kinds
  await ctx.applyAll([new Secret('a')], { pruneDespiteFailures: true });
}
