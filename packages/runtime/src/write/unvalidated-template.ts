/**
 * Before 1.34, the API server does not validate the pod template of a StatefulSet. It stores our value beside another manager's alternative,
 * and then no pod can be created. So such an apply is a dry run first, and its result is rejected as a current server rejects it. Pure.
 */
import { StatusError } from '../client/status-error.ts';
import type { KubeObject } from '../object/kube-object.ts';
import type { Write } from './merged-content.ts';
import { foreignAlternatives, placesInPodSpec } from './repairs/alternatives.ts';

const places = placesInPodSpec.map((place) => `spec.template.spec.${place}`);

export function mayStoreAlternatives(write: Write, live: KubeObject | undefined): boolean {
  return live !== undefined && invalidPlaces(write, live).length > 0;
}

/** @throws StatusError 422, whose causes name the places. */
export function assertNoAlternatives(write: Write, merged: KubeObject): void {
  const invalid = invalidPlaces(write, merged);
  if (invalid.length === 0) return;
  const message = "another field manager's alternative to the applied value cannot exist beside it";
  const causes = invalid.map((place) => ({ field: `${place}.name`, message }));
  const problem = `StatefulSet.apps "${write.desired.metadata.name}" is invalid: ${invalid.join(', ')}: ${message}`;
  throw new StatusError(problem, { code: 422, reason: 'Invalid', details: { causes } });
}

function invalidPlaces(write: Write, object: KubeObject): readonly string[] {
  const { desired, subresource } = write;
  if (desired.kind !== 'StatefulSet' || desired.apiVersion !== 'apps/v1' || subresource !== undefined) return [];
  return places.filter((place) => foreignAlternatives(write, object, [place]).length > 0);
}
