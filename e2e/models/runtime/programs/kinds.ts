/** The kinds of the generated programs, and the content that users and handlers give them. */
import { ConfigMap, ServiceAccount } from '@k8sop/builders/kinds';
import type { AnyKind, KubeObject } from '@k8sop/runtime';
import type { KindName } from './history.ts';

export const group = 'programs.example.com';
export const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

const custom = (kind: string): AnyKind => ({
  apiVersion: `${group}/v1`,
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: true,
});

export const kinds: Readonly<Record<KindName | 'Team' | 'Monitor', AnyKind>> = {
  ConfigMap,
  ServiceAccount,
  Widget: custom('Widget'),
  Team: custom('Team'),
  /** Never installed. */
  Monitor: custom('Monitor'),
};

const text = { type: 'string' };
const strings = { type: 'array', items: text };
const keyed = (key: string, properties: object): object => ({
  type: 'array',
  'x-kubernetes-list-type': 'map',
  'x-kubernetes-list-map-keys': [key],
  items: { type: 'object', required: [key], properties },
});
const map = { type: 'object', additionalProperties: text };
const ports = keyed('name', { name: text, protocol: { type: 'string', default: 'TCP' }, options: map });
/** Every way in which the API server merges a map or a list. */
const content = {
  value: text,
  entries: map,
  tags: strings,
  members: { ...strings, 'x-kubernetes-list-type': 'set' },
  ports,
  group: { type: 'object', required: ['ports'], properties: { ports } },
  routes: { type: 'array', items: { type: 'object', properties: { tags: strings, ports } } },
  omitEmpty: strings,
  patched: { type: 'object', properties: { entries: map, tags: strings, ports } },
};
const condition = { type: text, status: text, reason: text, message: text, lastTransitionTime: text };
const conditions = keyed('type', { ...condition, observedGeneration: { type: 'integer' } });
const properties = {
  spec: { type: 'object', properties: { ...content, keys: strings } },
  status: { type: 'object', properties: { ...content, conditions } },
};

export const crds: readonly KubeObject[] = [kinds.Team, kinds.Widget].map(({ kind, plural }) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${plural}.${group}` },
  spec: {
    group,
    scope: 'Namespaced',
    names: { kind, plural },
    versions: ['v1', 'v2'].map((name) => ({
      name,
      served: true,
      storage: name === 'v1',
      subresources: { status: {} },
      schema: { openAPIV3Schema: { type: 'object', properties } },
    })),
  },
}));

export function manifestOf(kind: keyof typeof kinds, metadata: KubeObject['metadata'], body: object = {}): KubeObject {
  return { apiVersion: kinds[kind].apiVersion, kind, metadata, ...body };
}

/** The part of an object that holds a string map: `{ data: … }` for a ConfigMap. */
export function withEntries(kind: KindName, entries: object): object {
  if (kind === 'ConfigMap') return { data: entries };
  return kind === 'Widget' ? { spec: { entries } } : { metadata: { annotations: entries } };
}

/** Marks a value as meant for the object with this UID. */
export function stampOf({ metadata }: KubeObject): string {
  return `for-${metadata.uid}`;
}

/** A stamp in `object` that was meant for another object. */
export function foreignStamp(object: KubeObject): string | undefined {
  return JSON.stringify(object)
    .match(/for-[\da-f-]{36}/g)
    ?.find((stamp) => stamp !== stampOf(object));
}
