/**
 * Sends one apply with the preconditions that it needs, and resolves conflicts with other field managers according to
 * `onConflict`. `consistent-writer.ts` decides whether the apply is needed at all.
 */
import { kindOf } from '@k8sop/builders/kinds';
import type { ApplyOptions, KubeClient, WriteResult } from '../client/kube-client.ts';
import { isServerStatus, isStatusError, type StatusError } from '../client/status-error.ts';
import { RuntimeError } from '../errors.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { keyOf, keyTextOf } from '../object/object-key.ts';
import { isOwnedBy, ownershipFields } from '../object/owner-ref.ts';
import { fenceAnnotation } from './desired-match.ts';
import { findDisplacement } from './displacing-fields.ts';
import { emptiedContainers, emptyContainers, hasLostContainer, vanishedFields } from './emptied-containers.ts';
import { withItemKeys, withKeysOfEmptyItems } from './empty-items.ts';
import { contentManagers } from './field-set.ts';
import { describeConflicts, fieldConflicts, withoutFields } from './field-conflicts.ts';
import { replicasManager } from './kept-replicas.ts';
import { claimConflictingDefaults } from './conflicting-defaults.ts';
import type { ApplyRequest, FieldConflict } from './object-writer.ts';
import { readCurrent, writeToSameObject } from './same-object.ts';

/** The object as the cache showed it before the apply. */
export interface SeenObject<T extends KubeObject> {
  readonly live: T | undefined;
  /** Whether `live` lacks all but its metadata. */
  readonly metadataOnly: boolean;
  /** Whether an absent `live` means that the object does not exist. */
  readonly isCovered: boolean;
}

/** The preconditions that the server checks before it writes. */
type Lock = Pick<KubeObject['metadata'], 'uid' | 'resourceVersion'>;

interface Sent<T> {
  readonly result: WriteResult<T>;
  /** Whether the write was applied to exactly the cached version. */
  readonly guarded: boolean;
}

/**
 * Makes an apply create-only. The API server ignores the resourceVersion of an apply that creates, and compares it otherwise. No etcd
 * revision is this high.
 */
const mustNotExist: Lock = { resourceVersion: '9007199254740991' };
/**
 * Attempts of an apply with `admit`. The last one has only the UID as its precondition, so that an object that keeps
 * changing is still written.
 */
const admittedAttempts = 3;

/** Applies again where the API server has rejected or dropped a map or a list that the apply empties. */
export async function sendApply<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  seen: SeenObject<T>,
): Promise<Sent<T>> {
  const isRepeatable = request.dryRun !== true && request.desired.metadata.resourceVersion === undefined;
  const again = async (live: T): Promise<Sent<T>> => {
    const { result } = await sendOverDefaults(client, request, { live, metadataOnly: false, isCovered: true });
    return { result, guarded: false };
  };
  const sent = await sendOverDefaults(client, request, seen).catch(async (error: unknown) => {
    const live = isRepeatable ? await withEmptiedContainers(client, request, seen, error) : undefined;
    if (live === undefined) throw error;
    return again(live);
  });
  const { created, object } = sent.result;
  return isRepeatable && !created && hasLostContainer(request, object) ? again(object) : sent;
}

/** The object after `emptyContainers`; undefined where `rejection` has another cause. */
async function withEmptiedContainers<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  { isCovered }: SeenObject<T>,
  rejection: unknown,
): Promise<T | undefined> {
  const { kind, desired, subresource, signal } = request;
  const fields = vanishedFields(rejection);
  if (fields.length === 0 || kindOf(kind.apiVersion, kind.kind) !== undefined) return undefined;
  const address = { kind, key: keyOf(desired), signal, isWatched: isCovered || subresource === 'status' };
  const live = await readCurrent(client, address).catch((error: unknown) => {
    throw isStatusError(error, 403) ? rejection : error;
  });
  if (live === undefined || (desired.metadata.uid ?? live.metadata.uid) !== live.metadata.uid) return undefined;
  const emptied = emptiedContainers(request, live, fields);
  if (emptied.length === 0) return undefined;
  await request.admit?.(live);
  return emptyContainers(client, request, live, emptied).catch(async (error: unknown) => {
    if (!isServerStatus(error, 422)) throw error;
    // A validation rule ties the container to another field. An apply that omits the container changes both in one step.
    const omitting = { ...request, rebase: undefined, desired: withoutFields(desired, emptied) };
    const sent = await sendOverDefaults(client, omitting, { live, metadataOnly: false, isCovered: true }).catch(
      (other: unknown) => {
        throw isServerStatus(other, 422) ? error : other;
      },
    );
    return sent.result.object;
  });
}

/** Retries once where a server-side default, or a field of another manager, makes the merged object invalid. */
async function sendOverDefaults<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  seen: SeenObject<T>,
): Promise<Sent<T>> {
  if (request.subresource === 'status' && request.desired.metadata.uid !== undefined)
    return sendStatus(client, request, seen);
  try {
    return await sendLocked(client, request, seen);
  } catch (error) {
    const live = await claimConflictingDefaults(client, request, { rejection: error, uid: seen.live?.metadata.uid });
    if (live === undefined)
      return { result: await applyOverDisplacement(client, request, seen, error), guarded: false };
    await request.admit?.(live);
    return { result: await applyResolving(client, locked(request, lockOn(live)), live), guarded: false };
  }
}

/** Treats displacing fields as conflicts. @throws `rejection` where there are none. */
async function applyOverDisplacement<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  seen: SeenObject<T>,
  rejection: unknown,
): Promise<WriteResult<T>> {
  const { kind, desired, fieldManager, subresource, dryRun, signal, fence } = request;
  const isMerged = seen.live !== undefined && contentManagers(seen.live, request).length > 0;
  if (!isServerStatus(rejection, 422) || !isMerged || subresource !== undefined || dryRun === true) throw rejection;
  const keepRejection = (error: unknown): never => {
    throw isStatusError(error) && error.code < 500 ? rejection : error;
  };
  const live = await readCurrent(client, { kind, key: keyOf(desired), signal, isWatched: true }).catch(keepRejection);
  if (live === undefined || live.metadata.uid !== seen.live?.metadata.uid) throw rejection;
  const found = await findDisplacement(client, request, live).catch(keepRejection);
  if (found === undefined) throw rejection;
  await request.admit?.(live);
  if ((await decideConflicts(client, request, { live, conflicts: found.conflicts })) === 'yielded')
    return applyResolving(client, locked({ ...request, desired: found.yielded as T }, lockOn(live)), live);
  const operations = [
    { op: 'replace', path: '/metadata/resourceVersion', value: live.metadata.resourceVersion },
    { op: 'replace', path: '/metadata/managedFields', value: found.claimed },
  ] as const;
  const { object } = await client.jsonPatch(kind, keyOf(live), operations, {
    fieldManager,
    signal,
    ...(fence && { fence }),
  });
  return applyResolving(client, locked(request, lockOn(object)), object);
}

/** @throws RuntimeError `OBJECT_DELETED` when the object is gone or was recreated. */
function sendStatus<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  seen: SeenObject<T>,
): Promise<Sent<T>> {
  const { kind, desired, signal } = request;
  const { uid, resourceVersion } = desired.metadata;
  return writeToSameObject(client, {
    kind,
    key: keyOf(desired),
    signal,
    isWatched: true,
    uid,
    seen: seen.live,
    isPinned: resourceVersion !== undefined,
    send: async (live) => ({
      result: await applyResolving(
        client,
        locked({ ...request, desired: request.rebase?.(live) ?? desired }, lockOn(live)),
        live,
      ),
      guarded: live === seen.live,
    }),
    gone: () =>
      new RuntimeError(
        'OBJECT_DELETED',
        `${kind.kind} ${keyTextOf(desired)} was deleted during its reconcile, so its status is not written`,
      ),
  });
}

/**
 * Uses the seen state as the precondition. If that state is stale, an apply with `admit` reads and admits the object
 * again.
 */
async function sendLocked<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  seen: SeenObject<T>,
): Promise<Sent<T>> {
  let { live } = seen;
  let lock = firstLock(request, seen);
  for (let attempt = 1; lock !== undefined; attempt++) {
    try {
      // A conflict in a create-only apply shows that an object exists which has not been admitted.
      const result = await (live === undefined
        ? applyOnce(client, request, locked(request, lock).desired, false)
        : applyResolving(client, locked(request, lock), live));
      return { result, guarded: attempt === 1 && live !== undefined };
    } catch (error) {
      if (!isServerStatus(error, 409) || attempt === admittedAttempts) throw error;
    }
    const current = request.admit === undefined ? undefined : await readLive(client, request);
    if (current === undefined) break;
    ({ live } = current);
    await request.admit?.(live);
    lock = attempt + 1 === admittedAttempts && live !== undefined ? { uid: live.metadata.uid ?? '' } : lockOn(live);
  }
  return { result: await applyResolving(client, request, live), guarded: false };
}

/** A UID in the manifest wins: its object may have been replaced by another of the same name. */
function locked<T extends KubeObject>(request: ApplyRequest<T>, lock: Lock): ApplyRequest<T> {
  const { desired } = request;
  return { ...request, desired: { ...desired, metadata: { ...lock, ...desired.metadata } } };
}

async function applyResolving<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  live: T | undefined,
): Promise<WriteResult<T>> {
  try {
    return await applyOnce(client, request, request.desired, false);
  } catch (error) {
    const conflicts = isServerStatus(error, 409) ? fieldConflicts(error) : [];
    if (conflicts.length === 0) {
      throw error;
    }
    return resolve(client, request, { live, conflicts, error: error as StatusError });
  }
}

interface ConflictInfo<T> {
  readonly live: T | undefined;
  readonly conflicts: readonly FieldConflict[];
  /** The response that named the conflicts. */
  readonly error?: StatusError;
}

async function resolve<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  rejection: ConflictInfo<T>,
): Promise<WriteResult<T>> {
  const { desired } = request;
  // `admit` has decided who owns the object, whichever manager wrote the old marks.
  const isConflicting = ({ field, manager }: FieldConflict): boolean =>
    request.supersedes?.includes(manager) !== true && (request.admit === undefined || !ownershipFields.includes(field));
  const conflicts = rejection.conflicts.filter(isConflicting);
  if (conflicts.every(({ manager }) => manager === replicasManager)) return applyOnce(client, request, desired, true);
  if ((await decideConflicts(client, request, { ...rejection, conflicts })) === 'taken')
    return applyOnce(client, request, desired, true);
  let isAmbiguous = false;
  let reduced = withoutFields(desired, conflicts, () => (isAmbiguous = true));
  if (isAmbiguous)
    reduced = withoutFields(await withItemKeys(client, request.kind, desired, optionsOf(request, true)), conflicts);
  return applyOnce(client, request, reduced, conflicts.length < rejection.conflicts.length);
}

/**
 * Applies the request's `onConflict` policy, and reports the decision.
 * @throws RuntimeError `APPLY_CONFLICT`
 */
export async function decideConflicts<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  { live, conflicts, error }: ConflictInfo<T>,
): Promise<'taken' | 'yielded'> {
  const { desired, onConflicts, onConflict = 'owner' } = request;
  const takes = onConflict === 'take' || (onConflict === 'owner' && (await isOurs(client, request, live)));
  const action = takes ? 'taken' : onConflict === 'yield' ? 'yielded' : 'failed';
  onConflicts?.(conflicts, action);
  if (action !== 'failed') return action;
  throw new RuntimeError(
    'APPLY_CONFLICT',
    `${desired.kind} "${desired.metadata.name ?? ''}": ${describeConflicts(conflicts)}; set onConflict to take or yield these fields, or stop setting them`,
    { ...(error && { cause: error }), details: conflicts },
  );
}

async function isOurs<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  cached: T | undefined,
): Promise<boolean> {
  const { kind, desired, ownerUid, isOwn, signal } = request;
  if (ownerUid === undefined) {
    return false;
  }
  const live = cached ?? (await client.get(kind, keyOf(desired), { signal }));
  return live !== undefined && (isOwnedBy(live, ownerUid) || isOwn?.(live) === true);
}

async function applyOnce<T extends KubeObject>(
  client: KubeClient,
  request: ApplyRequest<T>,
  desired: T,
  force: boolean,
): Promise<WriteResult<T>> {
  const { kind, subresource, fence } = request;
  const stamp = fence?.stamp ?? '';
  const stamped = stamp === '' || subresource !== undefined ? desired : withFence(desired, stamp);
  const options = optionsOf(request, force);
  return client.apply(kind, await withKeysOfEmptyItems(client, kind, stamped, options), options);
}

function optionsOf<T extends KubeObject>(request: ApplyRequest<T>, force: boolean): ApplyOptions {
  const { fieldManager, subresource, fence, signal, dryRun } = request;
  return {
    fieldManager,
    force,
    signal,
    ...(subresource === undefined ? {} : { subresource }),
    ...(fence === undefined ? {} : { fence }),
    ...(dryRun === undefined ? {} : { dryRun }),
  };
}

/** The object as the server has it; nothing where the operator may write the kind and not read it. */
export async function readLive<T extends KubeObject>(
  client: KubeClient,
  { kind, desired, mustRead, signal }: ApplyRequest<T>,
): Promise<{ readonly live: T | undefined } | undefined> {
  try {
    return { live: await client.get(kind, keyOf(desired), { signal }) };
  } catch (error) {
    if (isStatusError(error, 403) && mustRead !== true) return undefined;
    throw error;
  }
}

/**
 * The preconditions of the first attempt of an apply.
 *
 * With leader election: that the object has not changed since the state we saw. A leader that was paused during a write
 * sends it when it resumes, however late. What made it write makes its successor write, too, so the server rejects the
 * late write, and the fence stops the second attempt. Of a metadata-only object only an unchanged version proves that a
 * change was ours. And an owner was admitted to the object that we saw, or to its absence, not to an object that a
 * lagging cache hides.
 */
function firstLock<T extends KubeObject>(
  { desired, dryRun, fence, admit }: ApplyRequest<T>,
  { live, metadataOnly, isCovered }: SeenObject<T>,
): Lock | undefined {
  if (dryRun === true || desired.metadata.resourceVersion !== undefined) return undefined;
  if (live === undefined) return admit !== undefined && isCovered ? mustNotExist : undefined;
  const elected = fence !== undefined && fence.stamp !== '';
  return elected || metadataOnly || admit !== undefined ? lockOn(live) : undefined;
}

function lockOn(live: KubeObject | undefined): Lock {
  if (live === undefined) return mustNotExist;
  const { uid, resourceVersion } = live.metadata;
  return { ...(uid === undefined ? {} : { uid }), ...(resourceVersion === undefined ? {} : { resourceVersion }) };
}

function withFence<T extends KubeObject>(desired: T, stamp: string): T {
  const annotations = { ...desired.metadata.annotations, [fenceAnnotation]: stamp };
  return { ...desired, metadata: { ...desired.metadata, annotations } };
}
