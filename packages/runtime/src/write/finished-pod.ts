/** The API server accepts a new image for a Pod that has finished, but no kubelet runs it. The Pod would count as complete for that image. */
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { StatusError } from '../client/status-error.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import type { WriteClient } from './attempt.ts';
import { hasHashOf, hasSameImmutablePart, storedHash, usesHash } from './manifest-hash.ts';
import type { ApplyRequest } from './object-writer.ts';

/**
 * Only the hash shows that the manifest has changed, because the stored image may be a mutator's.
 * @throws StatusError as for an immutable field, so that `onImmutable` replaces the Pod.
 */
export async function assertImagesCanRun<T extends KubeObject>(
  client: WriteClient,
  request: ApplyRequest<T>,
  seen: T | undefined,
): Promise<void> {
  const { kind, desired, signal } = request;
  if (desired.kind !== 'Pod' || !usesHash(request)) return;
  if (seen === undefined || storedHash(seen) === undefined || hasHashOf(seen, desired)) return;
  const live = await client.get(kind, keyOf(desired), { signal });
  if (live === undefined || !hasFinished(asPod(live)) || hasSameImmutablePart(request, live)) return;
  const stored = imagesOf(asPod(live));
  if (imagesOf(asPod(desired)).every((image) => stored.includes(image))) return;
  const message = `Pod "${desired.metadata.name}" has finished, so its image may not change`;
  throw new StatusError(message, { code: 422, reason: 'Invalid' });
}

function hasFinished({ status }: V1Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

function imagesOf({ spec }: V1Pod): readonly string[] {
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map(({ name, image }) => `${name} ${image}`);
}

function asPod(object: KubeObject): V1Pod {
  return object as V1Pod;
}
