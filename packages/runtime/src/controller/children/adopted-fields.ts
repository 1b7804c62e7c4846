/**
 * Makes the fields that an earlier version of the operator set those of this one, so that an apply that omits them removes them. The
 * server keeps who set a field in `managedFields`; there the entries of the earlier field managers become part of ours.
 */
import type { KubeClient } from '../../client/kube-client.ts';
import type { KubeObject, ManagedFieldsEntry } from '../../object/kube-object.ts';
import { keyOf } from '../../object/object-key.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import { type FieldSet, unionOf } from '../../write/field-set.ts';
import type { ObjectWriter, WriteOptions } from '../../write/object-writer.ts';
import type { JsonPatchOperation } from '../../client/kube-client.ts';
import { patchUntilSettled } from '../finalizers/finalizer.ts';

export interface AdoptionPorts {
  readonly client: Pick<KubeClient, 'get'>;
  readonly writer: Pick<ObjectWriter, 'jsonPatch'>;
}

/** The object with the fields of `earlier` managers as ours; the very same when there are none. */
export async function adoptFields<T extends KubeObject>(
  ports: AdoptionPorts,
  kind: ResourceKind<T>,
  object: T,
  managers: { readonly earlier: readonly string[]; readonly own: string },
  options: WriteOptions,
): Promise<T | undefined> {
  const entries = object.metadata.managedFields ?? [];
  if (!entries.some(({ manager = '' }) => managers.earlier.includes(manager))) return object;
  // The cache lacks the entries of others, which have to stay.
  const live = await ports.client.get(kind, keyOf(object), { signal: options.signal });
  if (live === undefined || live.metadata.uid !== object.metadata.uid) return undefined;
  const build = (present: KubeObject): readonly JsonPatchOperation[] | undefined => adoptionPatch(present, managers);
  return patchUntilSettled(ports, kind, live, { what: 'managedFields', options, build, onlyLiving: false });
}

/** Undefined when no earlier manager has an entry. */
export function adoptionPatch(
  object: KubeObject,
  { earlier, own }: { readonly earlier: readonly string[]; readonly own: string },
): readonly JsonPatchOperation[] | undefined {
  const { managedFields = [], resourceVersion } = object.metadata;
  const isEarlier = ({ manager = '' }: ManagedFieldsEntry): boolean => earlier.includes(manager);
  const isOwn = ({ manager, operation }: ManagedFieldsEntry): boolean => manager === own && operation === 'Apply';
  if (!managedFields.some(isEarlier)) return undefined;
  const merged = new Map<string, ManagedFieldsEntry>();
  for (const entry of [...managedFields.filter(isOwn), ...managedFields.filter(isEarlier)]) {
    const { subresource = '' } = entry;
    const before = merged.get(subresource) ?? { ...entry, manager: own, operation: 'Apply' };
    merged.set(subresource, { ...before, fieldsV1: unionOf(before.fieldsV1 as FieldSet, entry.fieldsV1 as FieldSet) });
  }
  const others = managedFields.filter((entry) => !isEarlier(entry) && !isOwn(entry));
  return [
    { op: 'test', path: '/metadata/resourceVersion', value: resourceVersion },
    { op: 'replace', path: '/metadata/managedFields', value: [...merged.values(), ...others] },
  ];
}
