/**
 * Sends one apply: first under the version that the cache knows, then without it, and decides conflicts with other managers as its
 * author asked. Not here: whether the apply is needed, see `consistent-writer.ts`.
 */
import type { KubeClient, WriteResult } from '../client/kube-client.ts';
import { isStatusError, type StatusError } from '../client/status-error.ts';
import { RuntimeError } from '../errors.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import { isOwnedBy } from '../object/owner-ref.ts';
import { FENCE_ANNOTATION } from './desired-match.ts';
import { describeConflicts, fieldConflicts, withoutField } from './field-conflicts.ts';
import { KEEPER } from './kept-replicas.ts';
import { claimConflictingDefaults } from './conflicting-defaults.ts';
import type { ApplyRequest, FieldConflict } from './object-writer.ts';

/** The object as the cache showed it before the apply. */
export interface SeenObject<T extends KubeObject> {
  readonly live: T | undefined;
  /** Whether `live` lacks all but its metadata. */
  readonly metadataOnly: boolean;
}

/** What the server compares with the object before it writes. */
type Lock = Pick<KubeObject['metadata'], 'uid' | 'resourceVersion'>;

/** Once more where a default stood in the way. */
export async function sendApply<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  seen: SeenObject<T>,
): Promise<{ readonly result: WriteResult<T>; readonly guarded: boolean }> {
  try {
    return await sendLocked(client, request, seen);
  } catch (error) {
    const live = await claimConflictingDefaults(client, request, { refusal: error, uid: seen.live?.metadata.uid });
    if (live === undefined) throw error;
    const { uid, resourceVersion } = live.metadata;
    const metadata = { uid, resourceVersion, ...request.desired.metadata };
    const desired = { ...request.desired, metadata };
    return { result: await applyResolving(client, { ...request, desired }, live), guarded: false };
  }
}

/** First under the known version, where one is given; without it when that version is outdated. */
async function sendLocked<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  { live, metadataOnly }: SeenObject<T>,
): Promise<{ readonly result: WriteResult<T>; readonly guarded: boolean }> {
  const lock = lockOf(request, live, metadataOnly);
  if (lock !== undefined) {
    const { desired } = request;
    // A uid that the caller states stands: its object may have been replaced by another of the same name.
    const metadata = { ...lock, ...desired.metadata };
    try {
      const result = await applyResolving(client, { ...request, desired: { ...desired, metadata } }, live);
      return { result, guarded: true };
    } catch (error) {
      if (!isStatusError(error, 409)) {
        throw error;
      }
    }
    if (request.admit !== undefined) {
      const met = await readLive(client, request);
      if (met !== undefined) await request.admit(met.live);
    }
  }
  return { result: await applyResolving(client, request, live), guarded: false };
}

async function applyResolving<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  live: T | undefined,
): Promise<WriteResult<T>> {
  try {
    return await applyOnce(client, request, request.desired, false);
  } catch (error) {
    const conflicts = isStatusError(error, 409) ? fieldConflicts(error) : [];
    if (conflicts.length === 0) {
      throw error;
    }
    return resolve(client, request, { live, conflicts, error: error as StatusError });
  }
}

async function resolve<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  refusal: {
    readonly live: T | undefined;
    readonly conflicts: readonly FieldConflict[];
    readonly error: StatusError;
  },
): Promise<WriteResult<T>> {
  const { desired, onConflicts } = request;
  const { conflicts, error } = refusal;
  if (conflicts.every(({ manager }) => manager === KEEPER)) return applyOnce(client, request, desired, true);
  const policy = request.onConflict ?? 'owner';
  const take = policy === 'take' || (policy === 'owner' && (await isOurs(client, request, refusal.live)));
  if (take) {
    onConflicts?.(conflicts, 'taken');
    return applyOnce(client, request, desired, true);
  }
  if (policy === 'yield') {
    onConflicts?.(conflicts, 'yielded');
    const reduced = conflicts.reduce((object, conflict) => withoutField(object, conflict.field), desired);
    return applyOnce(client, request, reduced, false);
  }
  onConflicts?.(conflicts, 'failed');
  throw new RuntimeError(
    'APPLY_CONFLICT',
    `${desired.kind} "${desired.metadata.name ?? ''}": ${describeConflicts(conflicts)}; set onConflict to take or yield these fields, or stop setting them`,
    { cause: error, details: conflicts },
  );
}

async function isOurs<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  cached: T | undefined,
): Promise<boolean> {
  const { kind, desired, ownerUid, signal } = request;
  if (ownerUid === undefined) {
    return false;
  }
  const live = cached ?? (await client.get(kind, keyOf(desired), { signal }));
  return live !== undefined && isOwnedBy(live, ownerUid);
}

function applyOnce<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  desired: T,
  force: boolean,
): Promise<WriteResult<T>> {
  const { kind, fieldManager, subresource, fence, signal, dryRun } = request;
  const stamp = fence?.stamp ?? '';
  const stamped = stamp === '' || subresource !== undefined ? desired : withFence(desired, stamp);
  return client.apply(kind, stamped, {
    fieldManager,
    force,
    signal,
    ...(subresource === undefined ? {} : { subresource }),
    ...(fence === undefined ? {} : { fence }),
    ...(dryRun === undefined ? {} : { dryRun }),
  });
}

/** The object as the server has it; nothing where the operator may write the kind and not read it. */
export async function readLive<T extends KubeObject>(
  client: KubeClient,
  { kind, desired, signal }: ApplyRequest<T>,
): Promise<{ readonly live: T | undefined } | undefined> {
  try {
    return { live: await client.get(kind, keyOf(desired), { signal }) };
  } catch (error) {
    if (isStatusError(error, 403)) return undefined;
    throw error;
  }
}

/**
 * What the first attempt of an apply demands of the object.
 *
 * Under an election: that the object has not changed since the state we saw. A leader that was paused while a write left sends it when
 * it goes on, however late. What made it write makes its successor write, too, so the server refuses the late write, and the fence
 * stops the second attempt, which demands nothing. Of a metadata-only object only an unchanged version proves that a change was ours. And
 * an owner was admitted to the object that we saw, not to its successor.
 */
function lockOf<T extends KubeObject>(
  { desired, dryRun, fence, admit }: ApplyRequest<T>,
  live: T | undefined,
  metadataOnly: boolean,
): Lock | undefined {
  const elected = fence !== undefined && fence.stamp !== '';
  const own = desired.metadata.resourceVersion !== undefined;
  if (live === undefined || dryRun === true || own || !(elected || metadataOnly || admit !== undefined))
    return undefined;
  const { uid, resourceVersion } = live.metadata;
  return { ...(uid === undefined ? {} : { uid }), ...(resourceVersion === undefined ? {} : { resourceVersion }) };
}

function withFence<T extends KubeObject>(desired: T, stamp: string): T {
  const annotations = { ...desired.metadata.annotations, [FENCE_ANNOTATION]: stamp };
  return { ...desired, metadata: { ...desired.metadata, annotations } };
}
