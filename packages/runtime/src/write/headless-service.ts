/**
 * The API server keeps the address of a Service if an update has none. An apply that drops `clusterIP: None` would therefore succeed, and
 * leave the Service headless. It is rejected here as the server rejects the opposite change, so `onImmutable` can replace the Service.
 */
import { StatusError } from '../client/status-error.ts';
import { valueAt } from '../object/json-pointer.ts';
import { asJson, type KubeObject } from '../object/kube-object.ts';
import type { WriteClient } from './attempt.ts';
import { fieldOf, liveRoot } from './live-field.ts';
import type { ApplyRequest } from './object-writer.ts';
import { readLive } from './repairs/outdated-read.ts';
import type { SeenObject } from './write-caches.ts';

/** Whether the manifest of a Service asks for an allocated address, although only we have set the address of `live`. */
export function dropsClusterIP<T extends KubeObject>(request: ApplyRequest<T>, live: T | undefined): boolean {
  const { desired, subresource } = request;
  if (live === undefined || desired.kind !== 'Service' || desired.apiVersion !== 'v1' || subresource) return false;
  const specField = (...path: string[]): unknown => valueAt(asJson(desired), ['spec', ...path]);
  if (specField('clusterIP') || specField('clusterIPs', '0')) return false;
  // For the other types the API server decides, and it also checks their node ports, which a dry run of a successor does not.
  if ((specField('type') || 'ClusterIP') !== 'ClusterIP') return false;
  const { own, others } = ['spec', 'clusterIP'].reduce(fieldOf, liveRoot(live, request));
  return own !== undefined && others.length === 0;
}

/** For a manifest that drops `clusterIP`. @throws StatusError 422 if the Service is headless. */
export async function assertNotHeadless<T extends KubeObject>(
  client: WriteClient,
  request: ApplyRequest<T>,
  seen: SeenObject<T>,
): Promise<void> {
  const live = seen.metadataOnly ? (await readLive(client, request))?.live : seen.live;
  if (live === undefined || valueAt(asJson(live), ['spec', 'clusterIP']) !== 'None') return;
  const field = 'spec.clusterIP';
  const message =
    'may not change once set: the Service is headless, and the manifest lacks clusterIP: None; ' +
    'set it, or recreate the Service to give it an address';
  const problem = `Service "${live.metadata.name}" is invalid: ${field}: ${message}`;
  throw new StatusError(problem, { code: 422, reason: 'Invalid', details: { causes: [{ field, message }] } });
}
