/** Reduces an object to the fields that a client has set. The API server's defaults have no field manager. Pure. */
import { isObject } from '@k8sop/builders/internal';
import type { KubeObject } from '@k8sop/runtime';

/** A node of `managedFields[].fieldsV1`. */
type FieldSet = { readonly [step: string]: FieldSet | undefined };

export function managedPart(object: KubeObject): KubeObject {
  const { apiVersion, kind, metadata } = object;
  const { name, namespace, deletionTimestamp, managedFields = [] } = metadata;
  // That manager holds the replicas that an apply has left to an autoscaler.
  const sets = managedFields
    .filter(({ manager }) => manager !== 'k8sop-replicas')
    .map(({ fieldsV1 = {} }) => fieldsV1 as FieldSet);
  const part = (sets.length === 0 ? {} : partOf(object, sets)) as Partial<KubeObject>;
  return {
    ...part,
    // A manager that has applied `stringData` owns that field, which the server stores as `data`.
    ...(kind === 'Secret' && 'data' in object ? { data: object.data } : {}),
    apiVersion,
    kind,
    metadata: { ...part.metadata, name, namespace, deletionTimestamp },
  } as KubeObject;
}

function partOf(value: unknown, sets: readonly FieldSet[]): unknown {
  const members = sets.flatMap((set) => Object.entries(set)).filter(([step]) => step !== '.');
  const select = (part: unknown, isNamed: (step: string) => boolean): unknown => {
    const inner = members.flatMap(([step, set = {}]) => (isNamed(step) ? [set] : []));
    return inner.length === 0 ? undefined : partOf(part, inner);
  };
  if (members.length === 0 || value === undefined) return value;
  if (Array.isArray(value)) return value.map((item) => select(item, (step) => namesItem(step, item)));
  const fields = Object.entries(isObject(value) ? value : {});
  return Object.fromEntries(fields.map(([name, field]) => [name, select(field, (step) => step === `f:${name}`)]));
}

function namesItem(step: string, item: unknown): boolean {
  if (!step.startsWith('k:')) return true;
  return Object.entries(JSON.parse(step.slice(2)) as object).every(([key, value]) => Object(item)[key] === value);
}
