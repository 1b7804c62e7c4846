/** The API server stores `stringData` as `data`, but records it as applied under its own name. An apply would never remove or restore a key. */
import type { KubeObject } from '../../object/kube-object.ts';

/** `manifest`, with the `stringData` of a Secret moved into `data`. A value that is no string is left for the API server to reject. */
export function withoutStringData<T extends KubeObject>(manifest: T): T {
  if (manifest.kind !== 'Secret' || manifest.apiVersion !== 'v1' || !('stringData' in manifest)) return manifest;
  const { stringData, ...rest } = manifest as KubeObject & Partial<Record<'data' | 'stringData', object>>;
  const entries = Object.entries(stringData ?? {}).filter(([, value]) => value !== undefined);
  if (entries.some(([, value]) => typeof value !== 'string')) return manifest;
  const encoded = entries.map(([key, value]) => [key, Buffer.from(value as string).toString('base64')]);
  return {
    ...rest,
    data: { ...rest.data, ...Object.fromEntries(encoded) },
  } as unknown as T;
}
