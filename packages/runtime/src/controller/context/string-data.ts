/** The API server stores `stringData` as `data`, but records it as written under its own name. No later write could find its keys. */
import type { KubeObject } from '../../object/kube-object.ts';

/**
 * A manifest or a patch, with the `stringData` of a Secret moved into `data`. Other values than strings are left for the API server to
 * judge.
 */
export function withoutStringData<T extends object>(
  { apiVersion, kind }: Pick<KubeObject, 'apiVersion' | 'kind'>,
  body: T,
): T {
  if (kind !== 'Secret' || apiVersion !== 'v1' || !('stringData' in body)) return body;
  const { stringData, ...rest } = body as Partial<Record<'data' | 'stringData', object>>;
  const entries = Object.entries(stringData ?? {}).filter(([, value]) => value !== undefined);
  if (entries.some(([, value]) => typeof value !== 'string')) return body;
  const encoded = entries.map(([key, value]) => [key, Buffer.from(value as string).toString('base64')]);
  return { ...rest, data: { ...rest.data, ...Object.fromEntries(encoded) } } as T;
}
