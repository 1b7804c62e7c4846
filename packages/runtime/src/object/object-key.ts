/** Identifies an object within its kind: namespace (absent for cluster-scoped kinds) and name. */
import type { KubeObject } from './kube-object.ts';
import { kindId } from './resource-kind.ts';

/** Identifies an object within its kind. A cluster-scoped object has no namespace. */
export interface ObjectKey {
  readonly namespace?: string;
  readonly name: string;
}

/** `namespace/name`, or `name` when cluster-scoped. Names cannot hold a slash, so this is unique. */
export function formatKey(key: ObjectKey): string {
  return key.namespace === undefined ? key.name : `${key.namespace}/${key.name}`;
}

/** Inverse of `formatKey`. */
export function parseKey(text: string): ObjectKey {
  const slash = text.indexOf('/');
  return slash < 0 ? { name: text } : { namespace: text.slice(0, slash), name: text.slice(slash + 1) };
}

/** Key of a stored object. */
export function keyOf(object: KubeObject): ObjectKey {
  const { namespace, name = '' } = object.metadata;
  return namespace === undefined ? { name } : { namespace, name };
}

/** `formatKey(keyOf(object))` without the intermediate object; for hot paths. */
export function keyTextOf(object: KubeObject): string {
  const { namespace, name = '' } = object.metadata;
  return namespace === undefined ? name : `${namespace}/${name}`;
}

/** A unique string per object, for map keys: `apps/v1/Deployment|shop/web`. */
export function objectId(object: KubeObject): string {
  return `${kindId(object)}|${keyTextOf(object)}`;
}
