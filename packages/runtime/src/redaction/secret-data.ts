/** The result of a traced call, without the data of the Secrets in it. Pure. */
import { isObject } from '@k8sop/builders/internal';

/** A page of a list has its objects two levels down. */
const maxDepth = 2;

/** A Secret keeps its metadata apart from the annotations, because `kubectl apply` copies the data into one. */
export function withoutSecretData(value: unknown, depth = 0): unknown {
  if (isObject(value) && value['apiVersion'] === 'v1' && value['kind'] === 'Secret') {
    const { annotations: _annotations, ...metadata } = isObject(value['metadata']) ? value['metadata'] : {};
    return { apiVersion: 'v1', kind: 'Secret', metadata };
  }
  if (depth === maxDepth || typeof value !== 'object' || value === null) return value;
  const members = Object.entries(value).map(([name, member]) => [name, withoutSecretData(member, depth + 1)] as const);
  if (members.every(([name, member]) => Object.is(member, Reflect.get(value, name)))) return value;
  return Array.isArray(value) ? members.map(([, member]) => member) : Object.fromEntries(members);
}
