/** `no-false-all-clear` on a cluster whose built-in kinds have fields that k8sop does not know. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Container, Deployment } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { kubernetesMinor } from '@k8sop/builders/internal/schema';
import { Operator } from '@k8sop/operator-core';
import { saveSnapshot } from '@k8sop/operator-tools/plan';
import { planUpdate } from '@k8sop/operator-tools/testing';
import type { HandlerContext, KubeObject } from '@k8sop/runtime';
import { Type } from 'typebox';
import { beforeAll, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const Shop = customResource({ group: 'example.com', version: 'v1', kind: 'Shop', spec: Type.Object({}) });
const web = new Deployment('web').container(new Container('app', 'web:1')).toleration({ key: 'spot' });
type Step = (ctx: HandlerContext<typeof Shop>) => Promise<unknown>;
const applyWeb: Step = (ctx) => ctx.apply(web);
const release = (step: Step) =>
  Operator.for(Shop)
    .owns(Deployment)
    .reconcile(async (ctx) => void (await step(ctx)));
let stored = '';

beforeAll(async () => {
  const patching = release(async (ctx) => ctx.patch(await ctx.apply(web), { spec: { minReadySeconds: 7 } }));
  await using t = await testOperator(patching);
  const shop = await t.apply(Shop.manifest('main', { spec: {} }));
  stored = JSON.stringify([shop, await t.until(Deployment, 'web', ({ spec }) => spec?.minReadySeconds)]);
}, 60_000);

async function findings(step: Step, cluster: string): Promise<readonly string[]> {
  const plan = await planUpdate(release(step), { from: JSON.parse(cluster) as KubeObject[] });
  return plan.findings
    .map(({ action, summary }) => `${action}: ${summary}`)
    .filter((line) => !line.includes('lacks CRD'));
}

it.each([
  ['spec.template.spec.containers[0].future', 'image'],
  ['spec.template.spec.tolerations[0].future', 'key'], // an atomic list
  ['spec.future', 'minReadySeconds'], // of ctx.patch
])('reports %s as unknown if the operator owns it', async (path, sibling) => {
  const cluster = stored.replace(`"${sibling}":`, '"future":1,$&').replace(`"f:${sibling}":`, '"f:future":{},$&');
  expect(await findings(applyWeb, cluster)).toEqual([expect.stringContaining(`unknown: the operator owns ${path}, `)]);
});

it('ignores a newer field that the operator does not own, such as a default', async () => {
  expect(await findings(applyWeb, stored.replace('"image":', '"future":1,$&'))).toEqual([]);
});

const addition = [{ op: 'add', path: '/spec/future', value: 1 }] as const;
const key = { name: 'web', namespace: 'default' };

it.each<[string, Step]>([
  ['an apply', (ctx) => ctx.apply(web.patch(addition))],
  ['an apply whose error is caught', (ctx) => ctx.apply(web.patch(addition)).catch(() => {})],
  ['a merge patch', ({ client, signal }) => client.mergePatch(Deployment, key, { spec: { future: 1 } }, { signal })],
  ['a JSON patch', ({ client, signal }) => client.jsonPatch(Deployment, key, addition, { signal })],
])('reports a newer field in %s as unknown if an object has it', async (_, step) => {
  expect(await findings(step, stored.replace('"minReadySeconds":', '"future":1,$&'))).toEqual([
    expect.stringMatching(/^unknown: sets spec.future of a Deployment, which Kubernetes 1\.\d+, /),
  ]);
});

it.each([
  ['fails', undefined],
  ['fails', `v${kubernetesMinor}.9`],
  ['unknown', 'v1.100.0-eks'],
])('reports a field that no object has as %s on Kubernetes %s', async (action, serverVersion) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'k8sop-plan-'));
  const from = join(folder.path, 'snapshot.json');
  const snapshot = { source: '', objects: JSON.parse(stored) as KubeObject[], coverage: undefined, serverVersion };
  await saveSnapshot(from, snapshot, { secrets: false, signal: new AbortController().signal });
  const plan = await planUpdate(
    release((ctx) => ctx.apply(web.patch(addition))),
    { from },
  );
  expect(plan.findings.filter(({ summary }) => summary.includes('future'))).toMatchObject([{ action }]);
});
