/** An owner loses its inventory annotation while the operator runs, as after `kubectl replace`. */
import { ConfigMap, Secret } from '@k8sop/builders/kinds';
import { kindsIn, type KubeObject } from '@k8sop/operator';
import { ApiClient } from '@k8sop/operator-core/test-support';
import type { OperatorTest } from '@k8sop/operator/testing';
import { expect, it } from 'vitest';
import { Bundle, bundle, bundleOperator, inventoryName, manifestOf } from '../bundles.ts';
import { testOperator } from '../test-operator.ts';
import { options } from './child-fixtures.ts';

const path = '/apis/bundles.example.com/v1/namespaces/default/bundles/team';
const [settings, token] = [manifestOf(ConfigMap, 'settings'), manifestOf(Secret, 'token')];
const inventoryOf = ({ metadata }: KubeObject) => metadata.annotations?.[inventoryName];

async function start(): Promise<OperatorTest> {
  const t = await testOperator(bundleOperator(kindsIn('')).pausable(), options);
  await t.apply(bundle('team', [settings, token]));
  await t.until(Secret, 'token');
  await t.idle();
  return t;
}

/** One write that removes all annotations, and sets the objects. */
async function replace({ api }: OperatorTest, objects: readonly KubeObject[], annotations?: object): Promise<void> {
  const admin = new ApiClient({ url: api.url, ca: api.ca, token: api.token('tester') });
  await admin.patch(path, { metadata: { annotations: { [inventoryName]: null, ...annotations } }, spec: { objects } });
}

const untilPruned = (t: OperatorTest) => expect.poll(() => t.get(Secret, 'token'), { timeout: 30_000 }).toBeUndefined();

it('prunes the child of a kind that the same write has dropped', async () => {
  await using t = await start();
  await replace(t, [settings]);
  await untilPruned(t);
  await t.idle();
  expect(inventoryOf(await t.until(Bundle, 'team'))).toMatch(/^(?!.*secrets).*configmaps/);
});

it('stores the inventory of a paused owner again, so that it outlasts a restart', async () => {
  await using t = await start();
  await replace(t, [settings], { 'k8sop.dev/paused': 'true' });
  await t.until(Bundle, 'team', (owner) => inventoryOf(owner)?.includes('secrets') === true);
  await t.restart();
  const admin = new ApiClient({ url: t.api.url, ca: t.api.ca, token: t.api.token('tester') });
  await admin.patch(path, { metadata: { annotations: { 'k8sop.dev/paused': null } } });
  await expect.poll(() => t.get(Secret, 'token'), { timeout: 30_000 }).toBeUndefined();
});

it('does not restore an inventory that the operator has emptied', async () => {
  await using t = await start();
  await t.apply(bundle('team', []));
  await untilPruned(t);
  await t.until(Bundle, 'team', (owner) => inventoryOf(owner) === undefined);
  await t.idle();
  t.api.trace.clear();
  await t.advance('11h');
  await t.idle();
  expect(t.api.trace.requests({ user: 'operator', verb: 'patch' })).toEqual([]);
});
