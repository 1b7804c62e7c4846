/**
 * Custom resources can't be created while their CRD is terminating. The CRD's deletion waits until the last one is
 * gone.
 */
import { forbidden, qualified, type ResourceName } from '../rest/reply/status-error.ts';
import type { Collection } from '../store/collection.ts';

/** @throws StatusError 403. */
export function admitCustomCreation(definitions: Collection, resource: ResourceName, name: string): void {
  const definition = definitions.get(qualified(resource.group, resource.plural));
  if (definition?.object.metadata.deletionTimestamp === undefined) return;
  throw forbidden(resource, name, 'create not allowed while custom resource definition is terminating');
}
