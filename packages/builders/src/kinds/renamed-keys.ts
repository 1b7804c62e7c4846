/**
 * The models of `@kubernetes/client-node` rename some keys, such as `from` to `_from`. The API server drops such a key as unknown, and
 * a NetworkPolicy's rule without `from` admits everybody.
 */
import { groupOf } from '../syntax/api-group.ts';

/** The group of each kind whose model has a renamed key. */
const groups: ReadonlyMap<string, string> = new Map([
  ['CustomResourceDefinition', 'apiextensions.k8s.io'],
  ['LimitRange', ''],
  ['NetworkPolicy', 'networking.k8s.io'],
  ['ResourceSlice', 'resource.k8s.io'],
]);

const renamed = String.raw`(_from|_default|_enum|_int|x_kubernetes_\w+)`;
const asWholeKey = new RegExp(`^${renamed}$`);
const asKeyOrPath = new RegExp(`[{,]"(?:${renamed}":|path":"[^"]*/${renamed}[/"])`, 'g');

export function modelRenamesKeys({
  apiVersion,
  kind,
}: {
  readonly apiVersion: string;
  readonly kind: string;
}): boolean {
  return groups.get(kind) === groupOf(apiVersion);
}

/** The keys in the JSON of an object or a patch that look renamed. Only the API server knows whether one is valid, as the key of a map. */
export function renamedKeysIn(json: string): readonly string[] {
  return Array.from(json.matchAll(asKeyOrPath), ([, key, inPath = '']) => key ?? inPath);
}

export function isRenamedKey(key: string): boolean {
  return asWholeKey.test(key);
}

export function conversionAdvice(key: string): string {
  return `${spellingAdvice(key)}, or convert the model with parse(dumpYaml(model)) of its version 2`;
}

export function spellingAdvice(key: string): string {
  const field = key.replace(/^_/, '').replaceAll('_', '-');
  return `@kubernetes/client-node spells "${field}" as "${key}"; write "${field}"`;
}
