import { Container, Pod } from '@k8sop/builders';
import { testOperator } from '@k8sop/operator/testing';
import { expect, it } from 'vitest';
import { operator } from '../src/operator.ts';

const plain = new Pod('shop').container(new Container('app', 'shop:1'));
const labelled = plain.label('example.com/inject', 'true');

it('starts the sidecar before the init containers of a labelled pod, with the image of its annotation', async () => {
  await using t = await testOperator(operator, { rights: 'manifests' });
  const { spec } = await t.apply(
    labelled.annotation('example.com/sidecar-image', 'otel:2').initContainer(new Container('migrate', 'shop:1')),
  );
  expect(spec?.initContainers).toMatchObject([
    { name: 'sidecar', image: 'otel:2', restartPolicy: 'Always', ports: [{ containerPort: 4317 }] },
    { name: 'migrate' },
  ]);
  expect(spec?.volumes?.filter(({ name }) => name === 'sidecar-buffer')).toHaveLength(1);
});

it('keeps the sidecar that a pod already has', async () => {
  await using t = await testOperator(operator);
  const { spec } = await t.apply(labelled.initContainer(new Container('sidecar', 'own:1')));
  expect(spec?.initContainers).toMatchObject([{ image: 'own:1' }]);
});

it('leaves pods without the label, and pods in kube-system, as they are', async () => {
  await using t = await testOperator(operator);
  expect((await t.apply(plain)).spec?.initContainers).toBeUndefined();
  expect((await t.apply(labelled.namespace('kube-system'))).spec?.initContainers).toBeUndefined();
});
