/** The API server stores `stringData` as `data`, but records it as written under its own name. No later write could find its keys. */
import { isObject, oncePerLargeText } from '@k8sop/builders/internal';
import type { KubeObject } from '../../object/kube-object.ts';

const encode = oncePerLargeText((text) => Buffer.from(text).toString('base64'));

/**
 * A manifest or a patch, with the `stringData` of a Secret moved into `data`. `removal` replaces a `null`. Other values than
 * strings are left for the API server to reject.
 */
export function withoutStringData<T extends object>(
  { apiVersion, kind }: Pick<KubeObject, 'apiVersion' | 'kind'>,
  body: T,
  removal: null | undefined,
): T {
  if (kind !== 'Secret' || apiVersion !== 'v1') return body;
  const { stringData, ...rest } = body as Partial<Record<'data' | 'stringData', object | null>>;
  const { data, ...withoutData } = rest;
  if (![stringData, data].every((map) => isObject(map ?? {}))) return body;
  if (isUnset(data, removal) && isUnset(stringData, removal)) return withoutData as T;
  if (!('stringData' in body)) return body;
  if (data === null && removal === null) return body; // only the API server can remove all keys and then add these
  const entries = Object.entries(stringData ?? {}).filter(([, value]) => value !== undefined);
  if (entries.some(([, value]) => typeof value !== 'string' && value !== null)) return body;
  const encoded = entries.map(([key, value]) => [key, value === null ? removal : encode(value as string)]);
  return { ...rest, data: { ...data, ...Object.fromEntries(encoded) } } as T;
}

/** `{ key: undefined }` is not `{}`: only an empty map lets an apply erase all values. */
function isUnset(map: object | null | undefined, removal: null | undefined): boolean {
  if (map === undefined || map === null) return (map === null ? removal : map) === undefined;
  const values = Object.values(map);
  return values.length > 0 && values.every((value) => value === undefined);
}
