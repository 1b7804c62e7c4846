/** The named warnings of an operator's log. */
import { ConfigMap, Container, Deployment } from '@k8sop/builders';
import { customResource, Operator, Type } from '@k8sop/operator';
import { CapturedLog, captureWarnings } from '@k8sop/operator-core/test-support';
import { afterEach, expect, it, vi } from 'vitest';
import { testOperator } from '../test-operator.ts';

const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({}) });
const unowned = () => new Operator(Site).reconcile(async (ctx) => void (await ctx.apply(new ConfigMap(ctx.name))));

afterEach(() => void vi.unstubAllEnvs());

/** The lines with a code that `operator` logs for two Sites. */
async function codedLines(operator: Operator<typeof Site, never>) {
  const log = new CapturedLog();
  await using t = await testOperator(operator.logger(log.logger()));
  for (const name of ['a', 'b']) await t.apply(Site.manifest(name, { spec: {} }));
  await t.idle();
  return log.lines.filter(({ code }) => code !== undefined);
}

it('logs K8SOP_KIND_NOT_OWNED once for a kind, and does not repeat it in a released test', async () => {
  const warnings = captureWarnings();
  expect(await codedLines(unowned())).toMatchObject([{ code: 'K8SOP_KIND_NOT_OWNED', kind: 'ConfigMap' }]);
  expect(warnings).toEqual([]);
});

it.each([
  [['create', 'patch'], 0],
  [['get'], 1],
] as const)('after .uses(ConfigMap, %j), logs K8SOP_KIND_NOT_OWNED %i times', async (verbs, count) => {
  expect(await codedLines(unowned().uses(ConfigMap, verbs))).toHaveLength(count);
});

it('omits the line that --disable-warning names, and keeps another', async () => {
  vi.stubEnv('NODE_OPTIONS', '--disable-warning=K8SOP_KIND_NOT_OWNED');
  const operator = new Operator(Site).reconcile(async (ctx) => {
    await ctx.apply(new ConfigMap(ctx.name));
    await ctx.list(Deployment);
  });
  expect(await codedLines(operator)).toMatchObject([{ code: 'K8SOP_LIVE_READ' }]);
});

it('names each object that has the mistake', async () => {
  captureWarnings();
  const operator = new Operator(Site).owns(Deployment).reconcile(async (ctx) => {
    const deployment = new Deployment(ctx.name).container(new Container('app', 'nginx:1'));
    await ctx.apply(deployment.replicas(0));
    await ctx.apply(deployment);
  });
  const lines = (await codedLines(operator)).filter(({ code }) => code === 'K8SOP_ZERO_REPLICAS');
  expect(lines.map(({ object }) => String(object)).sort()).toEqual(['default/a', 'default/b']);
});
