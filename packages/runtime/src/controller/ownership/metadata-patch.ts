/** A JSON patch of single labels and annotations. It names each key, because a cached object lacks one annotation. Pure. */
import type { JsonPatchOperation } from '../../client/kube-client.ts';
import { pointerTo } from '../../object/json-pointer.ts';
import type { KubeObject, OwnerReference } from '../../object/kube-object.ts';

/** `null` removes a key. */
type Entries = Readonly<Record<string, string | null>>;

export interface MetadataChange {
  readonly labels: Entries;
  readonly annotations: Entries;
  /** The references that stay. @default all */
  readonly ownerReferences?: readonly OwnerReference[];
}

/** The patch has the object's resourceVersion as its precondition. Undefined if nothing would change. */
export function metadataPatch(
  { metadata }: KubeObject,
  change: MetadataChange,
): readonly JsonPatchOperation[] | undefined {
  const operations = [
    ...entryOperations('labels', metadata.labels, change.labels),
    ...entryOperations('annotations', metadata.annotations, change.annotations),
  ];
  const { ownerReferences } = change;
  if (ownerReferences !== undefined && ownerReferences.length < (metadata.ownerReferences ?? []).length)
    operations.push({ op: 'replace', path: '/metadata/ownerReferences', value: ownerReferences });
  if (operations.length === 0) return undefined;
  return [{ op: 'test', path: '/metadata/resourceVersion', value: metadata.resourceVersion }, ...operations];
}

function entryOperations(map: string, present: Entries | undefined, wanted: Entries): JsonPatchOperation[] {
  const changed = Object.entries(wanted).filter(([name, value]) => (present?.[name] ?? null) !== value);
  if (changed.length === 0) return [];
  if (present === undefined) return [{ op: 'add', path: `/metadata/${map}`, value: Object.fromEntries(changed) }];
  return changed.map(([name, value]) => {
    const path = pointerTo(['metadata', map, name]);
    return value === null ? { op: 'remove', path } : { op: 'add', path, value };
  });
}
