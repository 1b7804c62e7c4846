import { customResource, immutable } from '@k8sop/builders/crd';
import { type TSchema, Type } from 'typebox';
import { expect, it } from 'vitest';

const crdWith = (name: string, field: TSchema): string => {
  const spec = Type.Object({ [name]: field });
  return JSON.stringify(customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec }).crd());
};

it.each(['2fa', 'aws:kms'])('rejects the immutable field %s only if it could be removed', (name) => {
  const field = immutable(Type.Boolean());
  expect(() => crdWith(name, Type.Optional(field))).toThrow(new RegExp(`spec.${name}.*Make it required`));
  expect(crdWith(name, field)).not.toContain('has(oldSelf');
});

it('escapes the name of an immutable field where Kubernetes can', () => {
  expect(crdWith('aws/kms-2', Type.Optional(immutable(Type.Boolean())))).toContain(
    'has(self.aws__slash__kms__dash__2)',
  );
});
