/** What is known of a manifest that has failed to build. Pure. */
import { isBuilderError } from '@k8sop/builders/internal';
import { isDnsLabel } from '@k8sop/builders/internal/syntax';
import type { KubeObject } from '../../object/kube-object.ts';
import { assertManifest } from '../apply/user-references.ts';

/**
 * The manifest without its validation. A mistyped name may mean any child, so the name and the namespace must be valid.
 * @throws if they may not be, or if the manifest has no content at all
 */
export function namedManifestOf(manifest: unknown, error: unknown): KubeObject {
  const builder = manifest as { unchecked?(): unknown };
  const object = (typeof builder.unchecked === 'function' ? builder.unchecked() : manifest) as KubeObject;
  assertManifest(object);
  const problems = isBuilderError(error) ? error.problems : [];
  const isMisnamed = problems.some(({ path }) => path === 'metadata.name' || path === 'metadata.namespace');
  // A value of the wrong type ends a builder's validation before it reaches the name.
  const isUnchecked = problems.some(({ code }) => code === 'TYPE') && !isDnsLabel(object.metadata.name ?? '');
  if (isMisnamed || isUnchecked) throw error;
  return object;
}
