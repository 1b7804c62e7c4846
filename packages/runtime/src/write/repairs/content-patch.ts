/**
 * Server-side apply cannot write two things to a custom resource. When it removes the last entry of a map or a list, it leaves `null`
 * or drops the field, with each parent that it leaves empty. And it merges an explicit `null` like an empty value, so a default stays.
 *
 * So one JSON patch writes the whole content of the manifest, and the apply after it only records who owns the fields. The patch leaves
 * an entry in `managedFields`, which counts as ours for as long as it is there: a crash between the requests loses nothing.
 */
import type { JsonPatchOperation } from '../../client/kube-client.ts';
import { isServerStatus, isStatusError } from '../../client/status-error.ts';
import { RuntimeError } from '../../errors.ts';
import { asJson, type JsonValue, type KubeObject } from '../../object/kube-object.ts';
import { keyOf } from '../../object/object-key.ts';
import { asRead, attemptOn, lockOn, manifestOf, optionsOf, type Repair, type Tried } from '../attempt.ts';
import { derivedManager, patchEntry } from '../field-set.ts';
import { explainRejection } from '../invalid-apply.ts';
import { holds, mergedContent } from '../merged-content.ts';
import { hasLostContainer, isCustom, mayMiss } from '../missed-content.ts';
import { maxAttempts, readCurrent } from '../same-object.ts';

export const contentPatch: Repair = {
  name: 'content patch',
  isTriggered({ request, attempt, result, error }) {
    if (attempt.isPatched === true || request.dryRun === true || !isCustom(request.kind)) return false;
    const write = { ...request, desired: manifestOf(request, attempt) };
    if (result !== undefined)
      return !result.created && (hasLostContainer(write, result.object) || mayMiss(write, asRead(result.object)));
    const { live, isCovered, metadataOnly } = attempt;
    return (
      isServerStatus(error, 422) &&
      (live === undefined ? !isCovered : metadataOnly || mergedContent(write, live).removed.length > 0)
    );
  },

  async next(tried, uses) {
    const { request, attempt, result } = tried;
    const isApplied = result !== undefined && !attempt.isProbe;
    const live = isApplied ? result.object : await read(tried);
    if (
      live === undefined ||
      uses === maxAttempts ||
      (attempt.desired.metadata.uid ?? live.metadata.uid) !== live.metadata.uid
    )
      return undefined;
    const write = { ...request, desired: manifestOf(request, attempt) };
    const { operations, removed, clears, setsNull } = mergedContent(write, live);
    if (removed.length === 0 && !clears) return undefined;
    assertExact(write.desired, operations);
    const again = async (current: typeof live | undefined) => {
      await request.admit?.(current);
      return attemptOn(request, asRead(current), lockOn(current));
    };
    // Only an apply finds conflicts, so it must have seen the very version that is patched.
    if (!isApplied && live.metadata.resourceVersion !== attempt.lock?.resourceVersion) return again(live);
    // As a replaced value, an outdated resourceVersion gets a 409. A failed test would get a 422.
    const lock = { op: 'replace', path: '/metadata/resourceVersion', value: live.metadata.resourceVersion } as const;
    try {
      // A patch drops a `null` that the schema does not allow, and the apply after it would fail.
      if (setsNull && mergedContent(write, await patch(tried, [lock, ...operations], true)).setsNull) return undefined;
      const patched = await patch(tried, [lock, ...operations]);
      return { ...asRead(patched), desired: attempt.desired, lock: lockOn(patched), isProbe: false, isPatched: true };
    } catch (error) {
      if (isServerStatus(error, 409)) return again(await read(tried));
      throw await explainRejection({ ...tried, error });
    }
  },
};

/** JSON.parse has rounded a large integer of the stored object, and the patch would store that. The manifest's own are as the author wants them. */
function assertExact(desired: KubeObject, operations: readonly JsonPatchOperation[]): void {
  const isRounded = (value: unknown): boolean =>
    Number.isInteger(value) && !Number.isSafeInteger(value) && !holds(asJson(desired), (own) => own === value);
  if (!holds(operations as JsonValue, isRounded)) return;
  const problem = 'needs a content patch, which would round an integer above 2^53 that the manifest does not set';
  const message = `${desired.kind} "${desired.metadata.name}" ${problem}; remove the dropped fields with ctx.patch and null`;
  throw new RuntimeError('APPLY_CONFLICT', message, { details: [] });
}

/** Returns `applied` without the entry of a patch. A write to the status cannot change `managedFields`, so that entry stays. */
export async function dropPatchEntry<T extends KubeObject>(tried: Tried<T>, applied: T): Promise<T> {
  const { request, attempt } = tried;
  const entry = patchEntry(applied, request);
  if (entry === undefined || request.subresource !== undefined || request.dryRun === true) return applied;
  if (
    attempt.isPatched !== true &&
    mergedContent({ ...request, desired: manifestOf(request, attempt) }, applied).removed.length > 0
  )
    return applied;
  const path = `/metadata/managedFields/${applied.metadata.managedFields?.indexOf(entry)}`;
  const operations = [
    { op: 'test', path: '/metadata/resourceVersion', value: applied.metadata.resourceVersion },
    { op: 'remove', path },
  ] as const;
  return patch(tried, operations).catch((error: unknown) =>
    isStatusError(error) ? applied : Promise.reject(error as Error),
  );
}

async function patch<T extends KubeObject>(
  { client, request }: Tried<T>,
  operations: readonly JsonPatchOperation[],
  dryRun = false,
): Promise<T> {
  const options = { ...optionsOf(request), fieldManager: derivedManager(request.fieldManager, 'apply'), dryRun };
  return (await client.jsonPatch(request.kind, keyOf(request.desired), operations, options)).object;
}

/** A cache may lack the entries of other managers. Undefined also where RBAC forbids the read. */
function read<T extends KubeObject>({ client, request, attempt }: Tried<T>): Promise<T | undefined> {
  const { kind, desired, signal } = request;
  return readCurrent(client, { kind, key: keyOf(desired), signal, isWatched: attempt.isCovered }).catch(
    (error: unknown) => (isStatusError(error, 403) ? undefined : Promise.reject(error as Error)),
  );
}
