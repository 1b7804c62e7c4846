/** A CRD applies to all namespaces, also to those that the operator does not watch. */
import { startApiServer } from '@k8sop/apiserver';
import { customResource } from '@k8sop/builders/crd';
import { Operator } from '@k8sop/operator-core';
import { planUpdate } from '@k8sop/operator-tools/testing';
import { type TProperties, Type } from 'typebox';
import { expect, it } from 'vitest';

const staging = (fields: TProperties) =>
  Operator.for(customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object(fields) }))
    .reconcile(async () => {})
    .namespaces('staging');
const installed = staging({ backup: Type.Optional(Type.String()) });

it.each([
  ['drops the field in another namespace', staging({}), '/none', ['drops production']],
  ['is unknown if other namespaces cannot be listed', staging({}), '/apis/example.com/v1/sites', ['unknown undefined']],
  ['needs no other namespace if the CRD stays', installed, '/apis/example.com/v1/sites', []],
])('the plan of a release that watches one namespace %s', async (_, next, forbidden, expected) => {
  const namespaces = ['staging', 'production'].map((name) => ({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name },
  }));
  const metadata = { name: 'live', namespace: 'production' };
  const site = { apiVersion: 'example.com/v1', kind: 'Site', metadata, spec: { backup: 'daily' } };
  await using api = await startApiServer({ objects: [...namespaces, ...(await installed.manifests()).objects, site] });
  api.inject({ path: forbidden }, { status: 403 });
  const { findings } = await planUpdate(next, { from: { api }, for: '1s' });
  const onObjects = findings.filter(({ action, summary }) => /^drops|other namespaces/.test(`${action} ${summary}`));
  expect(onObjects.map(({ action, subject }) => `${action} ${subject?.namespace}`)).toEqual(expected);
});
