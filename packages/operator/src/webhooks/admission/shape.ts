/** How the API server treats the values of a kind: which keys are unique in a list, and which values are the same to it. */
import type { CustomResourceDefinition, StructuralSchema } from '@k8sop/builders/crd';
import { anyDefinitionOf, typeOfKind } from '@k8sop/builders/schema';
import type { AnyKind } from '@k8sop/runtime';
import { isDefinedKind } from '../defined-kind.ts';
import { memberOf } from '../json-object.ts';

export interface Shape {
  /** Of a member of this object, or, whatever the name, of an item of this list. */
  readonly at: (name: string) => Shape;
  /** As the definitions of `@k8sop/builders/schema` write it, such as `q` or `@core.PodSpec`. Undefined in a custom resource. */
  readonly type?: string;
  /** Each entry lists fields whose values must not repeat together in this list. No fields stand for the item itself. */
  readonly keys?: readonly (readonly string[])[];
  /** Values that mean the same as an absent one. */
  readonly defaults?: readonly unknown[];
}

/** The shape of values that have no schema here. */
export const unknownShape: Shape = { at: () => unknownShape };

const containerKeys = { env: [], ports: [['name']], resizePolicy: [['resourceName']] };

/** By type and field, where validation differs from the merge keys of the definitions. */
const uniqueKeys: Readonly<Record<string, Readonly<Record<string, Shape['keys']>>>> = {
  '@core.Container': containerKeys,
  '@core.EphemeralContainer': containerKeys,
  '@core.PodSpec': { hostAliases: [] },
  '@core.PodSecurityContext': { sysctls: [['name']] },
  '@core.NodeStatus': { addresses: [] },
  '@core.ServiceSpec': { ports: [['name'], ['port', 'protocol']] },
  '@apps.StatefulSetSpec': { volumeClaimTemplates: [['metadata.name']] },
};

/** By type and field, the defaults inside list items that have no unique key. */
const itemDefaults: Readonly<Record<string, Readonly<Record<string, readonly unknown[]>>>> = {
  '@core.ContainerPort': { protocol: ['TCP'] },
  '@core.EndpointPort': { protocol: ['TCP'] },
  '@core.ServicePort': { protocol: ['TCP'] },
  '@core.ObjectFieldSelector': { apiVersion: ['v1'] },
  '@core.ResourceFieldSelector': { divisor: ['0'] },
  '@core.FileKeySelector': { optional: [false] },
  '@core.ServiceAccountTokenProjection': { expirationSeconds: [3600] },
  '@batch.PodFailurePolicyOnPodConditionsPattern': { status: ['True'] },
  '@discovery.EndpointPort': { name: [''], protocol: ['TCP'] },
  '@networking.NetworkPolicyPort': { protocol: ['TCP'] },
  '@rbac.Subject': { apiGroup: ['rbac.authorization.k8s.io'] },
};

export function shapeOfKind(kind: AnyKind): Shape {
  const type = typeOfKind(kind.apiVersion, kind.kind);
  if (anyDefinitionOf(type) !== undefined) return shapeOfType(type);
  const versions = isDefinedKind(kind) ? (kind.crd().toJSON() as CustomResourceDefinition).spec.versions : [];
  const own = shapeOfSchema(versions.find(({ name }) => kind.apiVersion.endsWith(`/${name}`))?.schema.openAPIV3Schema);
  return { at: (name) => (name === 'metadata' ? shapeOfType('@meta.ObjectMeta') : own.at(name)) };
}

export function shapeOfType(type: string): Shape {
  const isCollection = /^[[{]/.test(type);
  return { type, at: (name) => (isCollection ? shapeOfType(type.slice(1)) : shapeOfField(type, name)) };
}

function shapeOfField(owner: string, name: string): Shape {
  const field = anyDefinitionOf(owner)?.fields.get(name);
  if (field === undefined) return unknownShape;
  const mergeKeys = field.isSet || field.keys.length > 0 ? [field.keys] : [];
  const zeros = field.omitsZero || field.required ? ['', 0, false] : [];
  const empty = field.type.startsWith('[') ? [[]] : field.type.startsWith('{') ? [{}] : [];
  return {
    ...shapeOfType(field.type),
    keys: uniqueKeys[owner]?.[name] ?? mergeKeys,
    defaults: [...zeros, ...empty, ...(itemDefaults[owner]?.[name] ?? [])],
  };
}

function shapeOfSchema(schema: StructuralSchema | undefined): Shape {
  if (schema === undefined) return unknownShape;
  const { properties, items, additionalProperties, 'x-kubernetes-list-type': listType = 'atomic' } = schema;
  const child = (name: string) => (memberOf(properties, name) as StructuralSchema | undefined) ?? additionalProperties;
  return {
    at: (name) => shapeOfSchema(items ?? child(name)),
    keys: listType === 'atomic' ? [] : [schema['x-kubernetes-list-map-keys'] ?? []],
    defaults: schema.default === undefined ? [] : [schema.default],
  };
}
