/**
 * Keeps `onImmutable` from replacing a child whose manifest has the immutable part that the child was created with (`manifest-hash.ts`). If
 * the API server rejects that part, a mutator has changed it. The apply is then sent with the stored values, so that its other changes arrive.
 */
import { isServerStatus, StatusError, type StatusErrorOptions } from '../client/status-error.ts';
import { asJson, type KubeObject } from '../object/kube-object.ts';
import { keyOf, keyTextOf } from '../object/object-key.ts';
import { isKept, isOwnedBy } from '../object/owner-ref.ts';
import type { Tried } from './attempt.ts';
import { hasSameImmutablePart, immutablePartOf, usesHash } from './manifest-hash.ts';
import type { ResolvedConflicts } from './object-writer.ts';

/** A 422 that `onImmutable` must not answer with a replacement. */
export class UnchangedChildError extends StatusError {}

/** The live child, if `tried` was rejected although the immutable part of its manifest is unchanged. */
export async function unchangedChild<T extends KubeObject>(
  { client, request, error }: Tried<T>,
  resolved: readonly ResolvedConflicts[],
): Promise<T | undefined> {
  const { kind, desired, signal, ownerUid = '' } = request;
  if (!usesHash(request) || !isServerStatus(error, 422) || revertsPodSpec(desired, resolved)) return undefined;
  const live = await client.get(kind, keyOf(desired), { signal });
  if (live === undefined || live.metadata.deletionTimestamp !== undefined) return undefined;
  const hasMarks = isOwnedBy(live, ownerUid) && (isKept(live) || !isKept(desired));
  return hasMarks && hasSameImmutablePart(request, live) ? live : undefined;
}

/** `manifest`, with the stored values in the immutable fields that it sets. */
export function withImmutablePartOf<T extends KubeObject>(live: T, manifest: T): T {
  const stored = immutablePartOf(live);
  const values = Object.keys(immutablePartOf(manifest)).map((name) => [name, stored[name]]);
  return { ...manifest, spec: { ...(asJson(manifest)['spec'] as object), ...Object.fromEntries(values) } };
}

export function notReplaced(child: KubeObject, rejection: StatusError): UnchangedChildError {
  const problem = `${child.kind} ${keyTextOf(child)} is not replaced, because no immutable field of its manifest has changed`;
  const fix = 'correct the manifest, or delete the object yourself';
  const message = `${problem}; ${fix}. The update was rejected: ${rejection.message}`;
  return new UnchangedChildError(message, rejection as StatusErrorOptions);
}

/** If the API server rejects the revert of a hand edit of a Pod's spec, only a replacement can revert that edit. */
function revertsPodSpec({ kind }: KubeObject, resolved: readonly ResolvedConflicts[]): boolean {
  const taken = resolved.flatMap(({ action, conflicts }) => (action === 'taken' ? conflicts : []));
  return kind === 'Pod' && taken.some(({ field }) => field.startsWith('.spec.'));
}
