import { isObject } from '@k8sop/builders/internal';
import { valueAt } from '../../object/json-pointer.ts';
import { asJson, type JsonValue, type KubeObject } from '../../object/kube-object.ts';
import type { FieldPath } from '../../write/own-change.ts';

/** `before`, with the values that `after` has at `paths`. */
export function withFieldsOf(before: KubeObject, after: KubeObject, paths: readonly FieldPath[]): KubeObject {
  return paths.reduce<JsonValue | undefined>(
    (object, path) => withValue(object, path, valueAt(asJson(after), path)),
    asJson(before),
  ) as unknown as KubeObject;
}

function withValue(
  holder: JsonValue | undefined,
  [name, ...rest]: FieldPath,
  value: JsonValue | undefined,
): JsonValue | undefined {
  if (name === undefined) return value;
  const member = withValue(valueAt(holder, [name]), rest, value);
  if (Array.isArray(holder)) return holder.map((item: JsonValue, at) => (`${at}` === name ? (member ?? item) : item));
  if (!isObject(holder)) return member === undefined ? holder : { [name]: member };
  const { [name]: _replaced, ...others } = holder;
  return member === undefined ? others : { ...others, [name]: member };
}
