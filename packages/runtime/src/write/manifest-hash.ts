/**
 * A Job or a Pod that `onImmutable` may replace holds a hash of its manifest. A mutator that acts only on creation, such as one that rewrites
 * images, makes the API server reject the same manifest as an update. Replacing the child for that would run finished work again.
 *
 * Like the fence annotation, the hash is added to a request as it is sent, so it never causes a request. Stored data: a release that
 * computes another hash for the same manifest runs those Jobs again.
 */
import { hash } from 'node:crypto';
import { canonical } from '@k8sop/builders/internal';
import type { KubeClient } from '../client/kube-client.ts';
import { isServerStatus } from '../client/status-error.ts';
import { valueAt } from '../object/json-pointer.ts';
import { asJson, type KubeObject } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import { isKept, isOwnedBy } from '../object/owner-ref.ts';
import type { ApplyRequest, ResolvedConflicts } from './object-writer.ts';

export const hashAnnotation = 'k8sop.dev/manifest-hash';

export function runsOnce({ apiVersion, kind }: KubeObject): boolean {
  return (apiVersion === 'batch/v1' && kind === 'Job') || (apiVersion === 'v1' && kind === 'Pod');
}

/** The hash that an apply to `live` stores. An object that was created without one never gets one. */
export function hashToStore<T extends KubeObject>(request: ApplyRequest<T>, live: T | undefined): string | undefined {
  if (request.isReplaceable !== true || !runsOnce(request.desired)) return undefined;
  return live === undefined || storedHash(live) !== undefined ? hashOf(request.desired) : undefined;
}

/** The live child, if `error` rejects the manifest that the child has accepted before. */
export async function unchangedChild<T extends KubeObject>(
  client: Pick<KubeClient, 'get'>,
  request: ApplyRequest<T>,
  error: unknown,
): Promise<T | undefined> {
  const { kind, desired, signal, ownerUid = '' } = request;
  if (request.isReplaceable !== true || !runsOnce(desired) || !isServerStatus(error, 422)) return undefined;
  const live = await client.get(kind, keyOf(desired), { signal });
  if (live === undefined || live.metadata.deletionTimestamp !== undefined) return undefined;
  const hasMarks = isOwnedBy(live, ownerUid) && (isKept(live) || !isKept(desired));
  return hasMarks && storedHash(live) === hashOf(desired) ? live : undefined;
}

/** Whether the apply reverts an edit of a Pod's spec. If that is rejected, only a replacement can revert it. */
export function takesPodSpec({ kind }: KubeObject, resolved: readonly ResolvedConflicts[]): boolean {
  const taken = resolved.flatMap(({ action, conflicts }) => (action === 'taken' ? conflicts : []));
  return kind === 'Pod' && taken.some(({ field }) => field.startsWith('.spec.'));
}

/** `manifest` with the immutable part of the unchanged child, so that an apply can still revert edits of its other fields. */
export function withPodSpecOf<T extends KubeObject>(live: T, manifest: T): T {
  const { spec } = asJson(live);
  if (manifest.kind === 'Pod') return { ...manifest, spec };
  return { ...manifest, spec: { ...(asJson(manifest)['spec'] as object), template: valueAt(spec, ['template']) } };
}

function storedHash({ metadata }: KubeObject): string | undefined {
  return metadata.annotations?.[hashAnnotation];
}

/** Without the marks of the owner, whose UID changes with a restore, and whatever the order of the keys. */
function hashOf(manifest: KubeObject): string {
  const { labels, annotations, finalizers } = manifest.metadata;
  const content = [
    withoutMarks(labels ?? {}),
    withoutMarks(annotations ?? {}),
    finalizers ?? [],
    asJson(manifest)['spec'],
  ];
  return hash('sha256', JSON.stringify(canonical(content))).slice(0, 32);
}

function withoutMarks(entries: object): object {
  return Object.fromEntries(Object.entries(entries).filter(([name]) => !name.startsWith('k8sop.dev/')));
}
