/** What must compile with `ctx.list` and the option `on`, and what must not; checked with the package by `tsc`, never run. */
import { ConfigMap } from '@k8sop/builders';
import { customResource, type HandlerContext, LabelSelector, type ListOptions, Type } from '@k8sop/operator';

const spec = Type.Object({ selector: LabelSelector(), namespaceSelector: Type.Optional(LabelSelector()) });
const Router = customResource({ group: 'example.com', version: 'v1', kind: 'Router', spec });

async function lists(ctx: HandlerContext<typeof Router>, watch: boolean, options: ListOptions): Promise<void> {
  const { selector, namespaceSelector } = ctx.resource.spec;
  const index = { name: 'host', value: 'shop' };
  await ctx.list(ConfigMap, options);
  await ctx.list(ConfigMap, { selector, namespaceSelector, watch });
  await ctx.list(ConfigMap, { labels: 'a=b', namespace: 'shop', owned: true, watch: true });
  await ctx.list(ConfigMap, { allNamespaces: true, watch: true });
  await ctx.list(ConfigMap, { index, namespaceSelector, watch: false });
  // @ts-expect-error: an index cannot be watched
  await ctx.list(ConfigMap, { index, watch: true });
  // @ts-expect-error: both choose the namespaces
  await ctx.list(ConfigMap, { namespaceSelector, namespace: 'shop' });
  // @ts-expect-error: as above
  await ctx.list(ConfigMap, { namespaceSelector: {}, allNamespaces: true });
  // @ts-expect-error: a selector has matchLabels
  await ctx.list(ConfigMap, { namespaceSelector: { team: 'shop' } });
}

async function events(ctx: HandlerContext<typeof Router>): Promise<void> {
  for (const config of await ctx.list(ConfigMap)) await ctx.warning('Rejected', 'no receiver', { on: config });
  await ctx.event('Applied', 'done', { on: await ctx.apply(new ConfigMap('a')) });
  await ctx.event('Seen', 'done', { on: ctx.resource });
  // @ts-expect-error: a manifest has no UID
  await ctx.event('Applied', 'done', { on: new ConfigMap('a').toJSON() });
}

void [lists, events];
