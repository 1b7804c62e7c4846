/** Plans for fields that Kubernetes 1.37 enables by default. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Container, HorizontalPodAutoscaler, StatefulSet } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { Operator } from '@k8sop/operator-core';
import { saveSnapshot } from '@k8sop/operator-tools/plan';
import { planUpdate } from '@k8sop/operator-tools/testing';
import type { KubeObject } from '@k8sop/runtime';
import { Type } from 'typebox';
import { beforeAll, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const Shop = customResource({ group: 'example.com', version: 'v1', kind: 'Shop', spec: Type.Object({}) });
const db = new StatefulSet('db', 'db').container(new Container('db', 'db:1'));
const queue = { metric: { name: 'jobs' }, target: { type: 'AverageValue', averageValue: '5' } } as const;
const scaler = HorizontalPodAutoscaler.for(db)
  .maxReplicas(3)
  .merge({ spec: { metrics: [{ type: 'External', external: queue }] } });

const release = ({ maxUnavailable = '50%', minReplicas = 1 } = {}) =>
  Operator.for(Shop)
    .owns(StatefulSet, HorizontalPodAutoscaler)
    .reconcile(async (ctx) => {
      await ctx.apply(db.merge({ spec: { updateStrategy: { rollingUpdate: { maxUnavailable } } } }));
      await ctx.apply(scaler.minReplicas(minReplicas));
    });

let current = '';
/** The same objects on a cluster that drops `maxUnavailable`. */
let older = '';

beforeAll(async () => {
  await using t = await testOperator(release());
  const shop = await t.apply(Shop.manifest('main', { spec: {} }));
  current = JSON.stringify([shop, await t.until(HorizontalPodAutoscaler, 'db'), await t.until(StatefulSet, 'db')]);
  older = JSON.stringify(JSON.parse(current), (key, value) => (key === 'maxUnavailable' ? undefined : value));
}, 60_000);

async function changedFields(operator: ReturnType<typeof release>, cluster: string): Promise<readonly string[]> {
  const { findings } = await planUpdate(operator, { from: JSON.parse(cluster) as KubeObject[] });
  return findings
    .filter(({ summary }) => !summary.includes('lacks CRD'))
    .map(({ action, fields }) => `${action} ${fields.map(({ path }) => path).join()}`);
}

it("shows a change of a StatefulSet's maxUnavailable", async () => {
  expect(await changedFields(release({ maxUnavailable: '100%' }), current)).toEqual([
    'unknown spec.updateStrategy.rollingUpdate.maxUnavailable',
  ]);
});

it.each(['50%', '100%'])('shows no change to %s on a cluster that drops maxUnavailable', async (maxUnavailable) => {
  expect(await changedFields(release({ maxUnavailable }), older)).toEqual([]);
});

it('shows no change for a JSON patch of maxUnavailable on a cluster that drops it', async () => {
  const patch = [{ op: 'add', path: '/spec/updateStrategy/rollingUpdate/maxUnavailable', value: 2 }] as const;
  const patching = Operator.for(Shop)
    .owns(StatefulSet, HorizontalPodAutoscaler)
    .reconcile(async ({ client, namespace, signal }) => {
      await client.jsonPatch(StatefulSet, { namespace, name: 'db' }, patch, { signal });
    });
  expect([await changedFields(patching, older), await changedFields(patching, current)]).toEqual([
    [],
    ['unknown spec.updateStrategy.rollingUpdate.maxUnavailable'],
  ]);
});

it('keeps maxUnavailable in a StatefulSet that has it, beside one that has lost it', async () => {
  const lost = JSON.parse(older).at(-1);
  const other = { ...lost, metadata: { ...lost.metadata, name: 'other', uid: 'other', ownerReferences: [] } };
  expect(
    await changedFields(release({ maxUnavailable: '100%' }), JSON.stringify([...JSON.parse(current), other])),
  ).toEqual(['unknown spec.updateStrategy.rollingUpdate.maxUnavailable']);
});

it.each([
  ['v1.36.4', true],
  ['v1.37.0', false],
])('predicts for %s whether an autoscaler that scales to zero fails', async (serverVersion, fails) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'k8sop-gates-'));
  const from = join(folder.path, 'snapshot.json');
  await saveSnapshot(
    from,
    { source: 'a cluster', serverVersion, objects: JSON.parse(current), coverage: undefined },
    { secrets: false, signal: new AbortController().signal },
  );
  const { findings } = await planUpdate(release({ minReplicas: 0 }), { from });
  expect(findings.some(({ summary }) => summary.includes('before Kubernetes 1.37'))).toBe(fails);
});

it('accepts an autoscaler that scales to zero', async () => {
  expect(await changedFields(release({ minReplicas: 0 }), current)).toEqual(['unknown spec.minReplicas']);
});
