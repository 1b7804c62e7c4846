/** How the API server treats the values of a kind: which lists have keys, and which values are the same to it. */
import type { CustomResourceDefinition, StructuralSchema } from '@k8sop/builders/crd';
import { anyDefinitionOf, typeOfKind } from '@k8sop/builders/internal/schema';
import type { AnyKind } from '@k8sop/runtime';
import { isDefinedKind } from '@k8sop/runtime/internal';
import { fieldSchema } from '../conversion/remainder.ts';

export interface Shape {
  /** Of a member of this object, or, whatever the name, of an item of this list. */
  readonly at: (name: string) => Shape;
  /** As the definitions of `@k8sop/builders/internal/schema` write it, such as `q` or `@core.PodSpec`. Undefined in a custom resource. */
  readonly type?: string;
  /** Whether this list is a set, or a custom resource's list with keys. */
  readonly isKeyed?: boolean;
  /** Values that mean the same as an absent one. */
  readonly defaults?: readonly unknown[];
  /** The field beside this one whose value it gets if it is absent. */
  readonly defaultFrom?: string | undefined;
}

/** The shape of values that have no schema here. */
export const unknownShape: Shape = { at: () => unknownShape };

/** By type and field, the defaults that the API server derives. A field that names itself may get any value. */
const derivedDefaults: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  '@core.ContainerPort': { hostPort: 'containerPort' },
  '@core.ServicePort': { targetPort: 'port', nodePort: 'nodePort' },
  '@core.ImageVolumeSource': { pullPolicy: 'pullPolicy' },
  '@core.PersistentVolumeClaim': { apiVersion: 'apiVersion', kind: 'kind', status: 'status' },
};

const fileMode = { defaultMode: [0o644] };

/** By type and field, the constant defaults inside list items other than containers. */
const itemDefaults: Readonly<Record<string, Readonly<Record<string, readonly unknown[]>>>> = {
  '@core.ContainerPort': { protocol: ['TCP'] },
  '@core.EndpointPort': { protocol: ['TCP'] },
  '@core.ServicePort': { protocol: ['TCP'] },
  '@core.ObjectFieldSelector': { apiVersion: ['v1'] },
  '@core.ResourceFieldSelector': { divisor: ['0'] },
  '@core.FileKeySelector': { optional: [false] },
  '@core.ServiceAccountTokenProjection': { expirationSeconds: [3600] },
  '@core.Volume': { emptyDir: [{}] },
  '@core.ConfigMapVolumeSource': fileMode,
  '@core.SecretVolumeSource': fileMode,
  '@core.DownwardAPIVolumeSource': fileMode,
  '@core.ProjectedVolumeSource': fileMode,
  '@core.HostPathVolumeSource': { type: [''] },
  '@core.ISCSIVolumeSource': { iscsiInterface: ['default'] },
  '@core.RBDVolumeSource': { pool: ['rbd'], user: ['admin'], keyring: ['/etc/ceph/keyring'] },
  '@core.AzureDiskVolumeSource': { cachingMode: ['ReadWrite'], kind: ['Shared'], fsType: ['ext4'], readOnly: [false] },
  '@core.ScaleIOVolumeSource': { storageMode: ['ThinProvisioned'], fsType: ['xfs'] },
  '@core.PersistentVolumeClaimTemplate': { metadata: [{}, { creationTimestamp: null }] },
  '@core.PersistentVolumeClaimSpec': { volumeMode: ['Filesystem'] },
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
  const zeros = field.omitsZero || field.required ? ['', 0, false] : [];
  const empty = field.type.startsWith('[') ? [[]] : field.type.startsWith('{') ? [{}] : [];
  return {
    ...shapeOfType(field.type),
    isKeyed: field.isSet,
    defaultFrom: derivedDefaults[owner]?.[name],
    defaults: [...zeros, ...empty, ...(itemDefaults[owner]?.[name] ?? [])],
  };
}

function shapeOfSchema(schema: StructuralSchema | undefined): Shape {
  if (schema === undefined) return unknownShape;
  const { items, 'x-kubernetes-list-type': listType = 'atomic' } = schema;
  return {
    at: (name) => shapeOfSchema(items ?? fieldSchema(schema, name)),
    isKeyed: listType !== 'atomic',
    defaults: schema.default === undefined ? [] : [schema.default],
  };
}
