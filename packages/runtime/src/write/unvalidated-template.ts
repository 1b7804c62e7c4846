/**
 * Before 1.34, the API server does not validate the pod template of a StatefulSet. It stores our value beside another manager's alternative,
 * and then no pod can be created. So such an apply is a dry run first, and its result is rejected as a current server rejects it. Pure.
 */
import { StatusError } from '../client/status-error.ts';
import type { KubeObject } from '../object/kube-object.ts';
import type { Write } from './merged-content.ts';
import { foreignAlternatives, exclusivePathsInPodSpec } from './repairs/alternatives.ts';

const paths = exclusivePathsInPodSpec.map((path) => `spec.template.spec.${path}`);

export function mayStoreAlternatives(write: Write, live: KubeObject | undefined): boolean {
  return live !== undefined && invalidPaths(write, live).length > 0;
}

/** @throws StatusError 422, whose causes name the paths. */
export function assertNoAlternatives(write: Write, merged: KubeObject): void {
  const invalid = invalidPaths(write, merged);
  if (invalid.length === 0) return;
  const message = 'another field manager has set a field that excludes the applied one';
  const causes = invalid.map((path) => ({ field: `${path}.name`, message }));
  const problem = `StatefulSet.apps "${write.desired.metadata.name}" is invalid: ${invalid.join(', ')}: ${message}`;
  throw new StatusError(problem, { code: 422, reason: 'Invalid', details: { causes } });
}

function invalidPaths(write: Write, object: KubeObject): readonly string[] {
  const { desired, subresource } = write;
  if (desired.kind !== 'StatefulSet' || desired.apiVersion !== 'apps/v1' || subresource !== undefined) return [];
  return paths.filter((path) => foreignAlternatives(write, object, [path]).length > 0);
}
