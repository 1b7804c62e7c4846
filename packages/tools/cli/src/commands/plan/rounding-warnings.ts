/** Finds large integers in parsed objects, because snapshots in JSON bypass the YAML reader and its warning. */
import type { KubeObject } from '@k8sop/runtime';

export function roundingWarnings(object: KubeObject): readonly string[] {
  const key = [object.metadata.namespace, object.metadata.name].filter(Boolean).join('/');
  return unsafePaths(object).map((path) => `${object.kind} ${key}: ${path.slice(1)} exceeds 2^53 and may be rounded`);
}

function unsafePaths(value: unknown): readonly string[] {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER ? [''] : [];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    unsafePaths(inner).map((rest) => (Array.isArray(value) ? `[${key}]${rest}` : `.${key}${rest}`)),
  );
}
