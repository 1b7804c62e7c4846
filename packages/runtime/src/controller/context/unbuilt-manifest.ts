/** What is known of a manifest that has not been built, or has failed to build. Pure. */
import { isBuilderError } from '@k8sop/builders/internal';
import { isDnsLabel } from '@k8sop/builders/internal/syntax';
import type { KubeObject } from '../../object/kube-object.ts';
import { assertManifest } from '../apply/user-references.ts';

/** The content of a manifest, which may be invalid. */
export function uncheckedOf(manifest: unknown): KubeObject {
  const builder = manifest as { unchecked?(): unknown; toJSON?(): unknown };
  if (typeof builder.unchecked === 'function') return builder.unchecked() as KubeObject;
  return (typeof builder.toJSON === 'function' ? builder.toJSON() : manifest) as KubeObject;
}

/**
 * The manifest without its validation. A mistyped name may mean any child, so the name and the namespace must be valid.
 * @throws if they may not be, or if the manifest has no content at all
 */
export function namedManifestOf(manifest: unknown, error: unknown): KubeObject {
  const object = uncheckedOf(manifest);
  assertManifest(object);
  const problems = isBuilderError(error) ? error.problems : [];
  const isMisnamed = problems.some(({ path }) => path === 'metadata.name' || path === 'metadata.namespace');
  // A value of the wrong type ends a builder's validation before it reaches the name.
  const isUnchecked = problems.some(({ code }) => code === 'TYPE') && !isDnsLabel(object.metadata.name ?? '');
  if (isMisnamed || isUnchecked) throw error;
  return object;
}
