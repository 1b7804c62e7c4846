/**
 * Empty lists and maps in a request. Kubernetes loses whether a list or map was empty or absent when it stores a
 * built-in object, but compares some fields with the stored ones before that. So each write with `ingress: []` changes
 * a NetworkPolicy again, and an immutable Secret that was applied with `data: {}` can't be applied a second time. It
 * drops empty metadata fields of custom resources, too: the same apply changes them each time, watchers get an event,
 * and an operator that reacts to it hot-loops.
 */
import type { JsonValue } from '../../schema/schema-node.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../../store/kube-object.ts';
import type { ServedResource } from '../resource/served-resource.ts';

const comparedFields = new Map([
  ['configmaps', 'binaryData'],
  ['secrets', 'data'],
  ['storageclasses.storage.k8s.io', 'parameters'],
  ['networkpolicies.networking.k8s.io', 'spec'],
  ['mutatingwebhookconfigurations.admissionregistration.k8s.io', 'webhooks'],
  ['validatingwebhookconfigurations.admissionregistration.k8s.io', 'webhooks'],
]);

/** Other objects in these fields, such as `podSelector: {}`, are kept. */
const maps = new Set(['binaryData', 'data', 'matchLabels', 'parameters']);

const droppedMetadata = ['annotations', 'labels', 'finalizers', 'ownerReferences'] as const;

/** The field as it was sent, if Kubernetes compares it and it contains an empty list or map. */
export function emptiedField(
  { qualifiedName, custom }: ServedResource,
  given: KubeObject,
  isApplied: boolean = false,
): JsonObject | undefined {
  if (custom !== undefined) {
    const isEmpty = (name: (typeof droppedMetadata)[number]): boolean =>
      name in given.metadata && Object.keys(given.metadata[name] ?? {}).length === 0;
    return isApplied && droppedMetadata.some(isEmpty) ? { metadata: {} } : undefined;
  }
  const field = comparedFields.get(qualifiedName);
  const value = field === undefined ? undefined : given[field];
  return field !== undefined && value !== undefined && holdsEmpty(value, field) ? { [field]: value } : undefined;
}

function holdsEmpty(value: JsonValue, name: string): boolean {
  if (Array.isArray(value)) return value.length === 0 || value.some((item) => holdsEmpty(item, ''));
  if (!isJsonObject(value)) return false;
  const members = Object.entries(value);
  return members.length === 0 ? maps.has(name) : members.some(([key, member]) => holdsEmpty(member, key));
}
