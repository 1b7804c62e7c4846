import { type Static, type TSchema, Type } from 'typebox';
import { describe, expect, expectTypeOf, it } from 'vitest';
import type {
  V1PersistentVolumeClaimSpec,
  V1ResourceRequirements,
  V1Service,
  V1Toleration,
} from '../../gen/core/v1.ts';
import * as kinds from '../../kinds/index.ts';
import type { Kind } from '../../kinds/kind.ts';
import { PersistentVolumeClaim } from '../../storage/persistent-volume-claim.ts';
import { definitionOf, typeOfKind } from '../../schema/definitions.ts';
import { BuiltIn } from './built-in.ts';
import { customResource } from '../custom-resource.ts';
import { JobTemplate, PodTemplate } from './well-known-schemas.ts';

const { Pod, Service } = kinds;
const crdOf = (value: TSchema): object =>
  customResource({ group: 'example.com', version: 'v1', kind: 'Thing', spec: Type.Object({ value }) })
    .crd()
    .toJSON();

describe('BuiltIn()', () => {
  it('gives a structural schema for every kind that Kubernetes serves by default', () => {
    const served = (Object.values(kinds) as Kind<unknown>[]).filter(
      (token) => definitionOf(typeOfKind(String(token.apiVersion), token.kind)) !== undefined,
    );
    expect(served.length).toBeGreaterThan(50);
    expect(() => served.map((kind) => crdOf(BuiltIn(kind)))).not.toThrow();
  });

  it('types the field at a path', () => {
    const schemas = Type.Object({
      service: BuiltIn(Service),
      claim: BuiltIn(PersistentVolumeClaim, 'spec'),
      tolerations: BuiltIn(Pod, 'spec.tolerations'),
      resources: BuiltIn(Pod, 'spec.containers[].resources'),
    });
    expectTypeOf<Static<typeof schemas>>().toEqualTypeOf<{
      service: V1Service;
      claim: V1PersistentVolumeClaimSpec;
      tolerations: V1Toleration[];
      resources: V1ResourceRequirements;
    }>();
    expect(schemas.properties.resources).toHaveProperty(
      'properties.limits.additionalProperties.x-kubernetes-int-or-string',
      true,
    );
  });

  it.each([
    ['spec.containers', { 'x-kubernetes-list-map-keys': ['name'], items: { required: ['name'] } }],
    ['spec.containers[].ports', { 'x-kubernetes-list-map-keys': ['containerPort', 'protocol'] }],
    ['spec.containers[].ports[].protocol', { default: 'TCP' }],
    ['spec.imagePullSecrets[]', { 'x-kubernetes-map-type': 'atomic', properties: { name: { default: '' } } }],
    ['spec.nodeSelector', { 'x-kubernetes-map-type': 'atomic' }],
    ['metadata.finalizers', { 'x-kubernetes-list-type': 'set' }],
    ['spec.restartPolicy', { enum: ['Always', 'OnFailure', 'Never', ''] }],
  ])('merges and checks %s as a pod does', (path, schema) => {
    expect(BuiltIn(Pod, path as never)).toMatchObject(schema);
  });

  it('names the closest field for a wrong path, and rejects a kind of a CRD', () => {
    // @ts-expect-error: there is no such field
    expect(() => BuiltIn(Pod, 'spec.toleration')).toThrow('there is no field toleration; write tolerations');
    // @ts-expect-error: a list needs []
    expect(() => BuiltIn(Pod, 'spec.containers.image')).toThrow('there is no field image; write []');
    expect(() => BuiltIn({ apiVersion: 'example.com/v1', kind: 'Pod', plural: 'pods', namespaced: true })).toThrow(
      'use EmbeddedResource()',
    );
  });
});

it('a CRD with a Job template and a strict pod template fits the 256 KiB of client-side apply', () => {
  const json = JSON.stringify(crdOf(Type.Object({ job: JobTemplate(), pod: PodTemplate({ strict: true }) })));
  expect(json).toContain('imagePullPolicy');
  expect(json.length).toBeLessThan(256 * 1024);
});

it('a pod template that is not strict keeps its spec unchecked', () => {
  expect(PodTemplate({ strict: false })).toEqual(PodTemplate());
  expect(PodTemplate()).toHaveProperty('properties.spec', {
    type: 'object',
    'x-kubernetes-preserve-unknown-fields': true,
  });
});
