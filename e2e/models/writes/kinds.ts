/** The kinds that the differential writes, and its custom resource, which has every way in which the API server merges a map or a list. */
import { Deployment, Secret, Service } from '@k8sop/builders/kinds';
import type { AnyKind, KubeObject } from '@k8sop/operator';

const group = 'writes.example.com';
const Policy: AnyKind = { apiVersion: `${group}/v1`, kind: 'Policy', plural: 'policies', namespaced: true };

export const kinds = { Deployment, Service, Secret, Policy } as Readonly<
  Record<'Deployment' | 'Service' | 'Secret' | 'Policy', AnyKind>
>;

const text = { type: 'string' };
const map = { type: 'object', additionalProperties: text };
const rules = {
  type: 'array',
  'x-kubernetes-list-type': 'map',
  'x-kubernetes-list-map-keys': ['name', 'protocol'],
  items: {
    type: 'object',
    required: ['name'],
    properties: { name: text, protocol: { ...text, default: 'TCP' }, note: text, options: map },
  },
};
const content = {
  type: 'object',
  properties: {
    action: text,
    match: map,
    atomic: { ...map, 'x-kubernetes-map-type': 'atomic' },
    sources: { type: 'array', items: text },
    members: { type: 'array', items: text, 'x-kubernetes-list-type': 'set' },
    rules,
    group: { type: 'object', required: ['rules'], properties: { rules, name: text } },
    byName: { type: 'object', additionalProperties: { type: 'object', properties: { note: text, options: map } } },
    tied: {
      type: 'object',
      required: ['enabled', 'headers'],
      properties: { enabled: { type: 'boolean' }, headers: map },
      'x-kubernetes-validations': [{ rule: 'self.enabled == (size(self.headers) > 0)' }],
    },
    limits: { type: 'object', nullable: true, default: { cpu: '1' }, properties: { cpu: text, memory: text } },
  },
};

export const crd = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `policies.${group}` },
  spec: {
    group,
    scope: 'Namespaced',
    names: { kind: Policy.kind, plural: Policy.plural },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: { openAPIV3Schema: { type: 'object', properties: { spec: content, status: content } } },
      },
    ],
  },
} as KubeObject;
