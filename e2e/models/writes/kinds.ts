/** The kinds that the differential writes, and its custom resource, which has every way in which the API server merges a map or a list. */
import { Deployment, Secret, Service } from '@k8sop/builders/kinds';
import type { AnyKind, KubeObject } from '@k8sop/operator';

export const manager = 'writer';
export const group = 'writes.example.com';
const Policy = {
  apiVersion: `${group}/v1`,
  kind: 'Policy',
  plural: 'policies',
  namespaced: true,
  crd: () => ({ toJSON: (): KubeObject => crd }),
};

export const kinds = { Deployment, Service, Secret, Policy } as Readonly<
  Record<'Deployment' | 'Service' | 'Secret' | 'Policy', AnyKind>
>;

const text = { type: 'string' };
const map = { type: 'object', additionalProperties: text };
const strings = { type: 'array', items: text };
const withDefault = { type: 'object', properties: { mode: { ...text, default: 'plain' } } };
const conditions = {
  type: 'array',
  'x-kubernetes-list-type': 'map',
  'x-kubernetes-list-map-keys': ['type'],
  items: {
    type: 'object',
    required: ['type'],
    properties: { type: text, status: text, reason: text, message: text, lastTransitionTime: text },
  },
};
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
    sources: strings,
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
    routes: { type: 'array', items: { type: 'object', properties: { filters: strings, backend: withDefault } } },
    retry: withDefault,
    omitEmpty: strings,
    conditions,
  },
};

/** The operator's version has a default that the stored version lacks. The mutator counts the updates in `updates`. */
function specIn(version: string): object {
  const release = { type: 'object', properties: { channel: version === 'v1' ? { ...text, default: 'latest' } : text } };
  return { ...content, properties: { ...content.properties, release, updates: { type: 'integer' } } };
}

export const crd = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `policies.${group}` },
  spec: {
    group,
    scope: 'Namespaced',
    names: { kind: Policy.kind, plural: Policy.plural },
    versions: ['v1', 'v2'].map((name) => ({
      name,
      served: true,
      storage: name === 'v2',
      subresources: { status: {} },
      schema: { openAPIV3Schema: { type: 'object', properties: { spec: specIn(name), status: content } } },
    })),
  },
} as KubeObject;
