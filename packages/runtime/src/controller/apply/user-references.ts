/** Checks the manifests and references that users write into their objects, before any part of them becomes a URL. */
import { isDnsLabel } from '@k8sop/builders/internal/syntax';
import { isPathSegment } from '../../client/api-paths.ts';
import { RuntimeError } from '../../errors.ts';
import { assertAwaited } from '../../object/assert-awaited.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { apiVersionPattern, kindPattern, type KindName } from '../../object/resource-kind.ts';

/** @throws RuntimeError `OPTION_INVALID` */
export function assertKindName(reference: unknown): asserts reference is KindName {
  assertAwaited(reference, 'the manifest or reference');
  const { apiVersion, kind } = (reference ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof kind !== 'string' || !kindPattern.test(kind)) {
    throw invalid('kind of a manifest or reference', kind, 'Deployment');
  }
  if (typeof apiVersion !== 'string' || !apiVersionPattern.test(apiVersion)) {
    throw invalid(`apiVersion of a ${kind}`, apiVersion, 'apps/v1');
  }
}

/** @throws RuntimeError `OPTION_INVALID` */
export function assertKey({ kind }: KindName, name: unknown, namespace: unknown): void {
  if (typeof name !== 'string' || name === '' || !isPathSegment(name)) throw invalid(`name of a ${kind}`, name, 'web');
  if (namespace === undefined || (typeof namespace === 'string' && isDnsLabel(namespace))) return;
  throw invalid(`namespace of ${kind} ${name}`, namespace, 'shop');
}

/** @throws RuntimeError `OPTION_INVALID` */
export function assertManifest(manifest: unknown): void {
  assertKindName(manifest);
  const { metadata } = manifest as Partial<KubeObject>;
  assertKey(manifest, metadata?.name, metadata?.namespace ?? undefined);
}

function invalid(field: string, value: unknown, example: string): RuntimeError {
  const problem = value === undefined ? 'is missing' : `is ${JSON.stringify(value)}, which is not valid`;
  return new RuntimeError('OPTION_INVALID', `the ${field} ${problem}; write it as in "${example}"`);
}
