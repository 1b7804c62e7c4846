/** A release that no longer serves the conversion of an installed CRD. */
import { startApiServer } from '@k8sop/apiserver';
import { customResource } from '@k8sop/builders/crd';
import { ConfigMap } from '@k8sop/builders/kinds';
import { Operator } from '@k8sop/operator-core';
import { planUpdate } from '@k8sop/operator-tools/testing';
import type { AnyKind } from '@k8sop/runtime';
import { Type } from 'typebox';
import { expect, it } from 'vitest';

const spec = Type.Object({});
const same = () => ({ spec: {} });
const site = (v1: object, stored = 'v2'): AnyKind =>
  customResource({
    group: 'example.com',
    version: 'v2',
    kind: 'Site',
    spec,
    stored,
    versions: { v1: { spec, ...v1 } },
  } as never);
const converted = { up: same, down: same };
const operatorOf = (kind: AnyKind) =>
  Operator.for(kind)
    .reconcile(async () => {})
    .deployAs('sites');
const fails = expect.stringMatching(/^fails: no pod will convert between v\d and v\d/);

it.each<[string, AnyKind, AnyKind, unknown[]]>([
  ['drops a kind that serves two versions', site(converted), ConfigMap, [fails]],
  [
    'drops a kind that stores a version that it does not serve',
    site({ ...converted, served: false }, 'v1'),
    ConfigMap,
    [fails],
  ],
  ['drops a kind that uses one version', site({ ...converted, served: false }), ConfigMap, []],
  [
    'keeps both versions without up and down',
    site(converted),
    site({}),
    ['unknown: the installed conversion webhook did not run'],
  ],
  ['keeps the conversion', site(converted), site(converted), []],
])('reports the conversion of a release that %s', async (_, installed, next, expected) => {
  await using api = await startApiServer({ objects: (await operatorOf(installed).manifests()).objects });
  const { findings } = await planUpdate(operatorOf(next), { from: { api }, for: '1s' });
  const ofCrd = findings
    .filter(({ subject }) => subject?.name === 'sites.example.com')
    .filter(({ summary }) => / conver/.test(summary));
  expect(ofCrd.map(({ action, summary }) => `${action}: ${summary}`)).toEqual(expected);
});
