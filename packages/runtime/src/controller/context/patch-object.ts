/**
 * `ctx.patch`: a merge patch of an object that the handler has read.
 *
 * Guarantees: the patch carries the object's UID, so it never changes a successor of the same name. A patch that
 * replaces a list also carries the resourceVersion. After a conflict it is retried only if its lists are still as they
 * were read.
 */
import { sameJson } from '@k8sop/builders/syntax';
import type { KubeClient } from '../../client/kube-client.ts';
import { isObjectMissing, isServerStatus, isStatusError } from '../../client/status-error.ts';
import { RuntimeError } from '../../errors.ts';
import { asJson, type JsonObject, type KubeObject } from '../../object/kube-object.ts';
import { keyOf, keyTextOf } from '../../object/object-key.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import { isObject } from '../../write/desired-match.ts';
import { patchedFields, valueAt } from '../../write/merge-patch.ts';
import type { ObjectWriter, WriteOptions } from '../../write/object-writer.ts';
import { RequeueError } from '../loop/author-errors.ts';
import type { KindRegistry } from './kind-registry.ts';

const maxAttempts = 5;
/** The maximum length of a field manager name. */
const maxManagerLength = 128;
const managerSuffix = '/patch';

export interface PatchPorts {
  readonly client: Pick<KubeClient, 'get' | 'mergePatch'>;
  readonly writer: Pick<ObjectWriter, 'mergePatch'>;
  readonly kinds: Pick<KindRegistry, 'resolve'>;
}

/** @throws RequeueError when the object was deleted or replaced since `read`, or a list of the patch has changed. */
export async function patchObject(
  ports: PatchPorts,
  read: KubeObject,
  given: object,
  write: WriteOptions,
): Promise<KubeObject> {
  assertArguments(read, given);
  const kind = ports.kinds.resolve(read);
  const patch = JSON.parse(JSON.stringify(given)) as JsonObject; // the caller may mutate it while the write is pending
  const lists = patchedFields(patch).filter(({ value }) => Array.isArray(value));
  const metadata = isObject(patch['metadata']) ? patch['metadata'] : {};
  const { uid } = read.metadata;
  let base = read;
  for (let attempt = 1; ; attempt++) {
    const guard = lists.length === 0 ? { uid } : { uid, resourceVersion: base.metadata.resourceVersion };
    try {
      return await send(ports, kind, read, { ...patch, metadata: { ...guard, ...metadata } }, write);
    } catch (error) {
      if (isObjectMissing(error) || isOtherUid(error)) throw outdated(read, 'was deleted', error);
      if (!isServerStatus(error, 409)) throw error;
      const mayRetry = attempt < maxAttempts && lists.length > 0 && metadata['resourceVersion'] === undefined;
      const live = mayRetry ? await readAgain(ports, kind, read, write) : undefined;
      if (live === undefined || live.metadata.uid !== uid) throw outdated(read, 'has changed', error);
      const changed = lists.find(({ path }) => !sameJson(valueAt(asJson(read), path), valueAt(asJson(live), path)));
      if (changed !== undefined) throw outdated(read, `has another ${changed.path.join('.')}`, error);
      base = live;
    }
  }
}

/**
 * Patches have their own field manager, because an entry of the controller's manager would mark the object as created
 * by it.
 */
async function send(
  { client, writer }: PatchPorts,
  kind: ResourceKind,
  object: KubeObject,
  patch: JsonObject,
  { fieldManager = '', ...write }: WriteOptions,
): Promise<KubeObject> {
  const own = fieldManager.slice(0, maxManagerLength - managerSuffix.length) + managerSuffix;
  const request = [kind, keyOf(object), patch, { ...write, fieldManager: own }] as const;
  return (await writer.mergePatch?.(...request)) ?? (await client.mergePatch(...request)).object;
}

/** Undefined also without permission to `get`: the next reconcile then reads the object from its cache. */
function readAgain(
  { client }: PatchPorts,
  kind: ResourceKind,
  object: KubeObject,
  { signal }: WriteOptions,
): Promise<KubeObject | undefined> {
  return client.get(kind, keyOf(object), { signal }).catch((error: unknown) => {
    if (isStatusError(error, 403)) return undefined;
    throw error;
  });
}

function isOtherUid(error: unknown): boolean {
  return isServerStatus(error, 422) && error.details.causes?.some(({ field }) => field === 'metadata.uid') === true;
}

function outdated(object: KubeObject, what: string, cause: unknown): RequeueError {
  const message = `${object.kind} ${keyTextOf(object)} ${what} since it was read, so it was not patched`;
  return new RequeueError(message, { after: '1s', cause });
}

function assertArguments(object: KubeObject, patch: unknown): void {
  const { uid, resourceVersion } = Object(Object(object).metadata) as KubeObject['metadata'];
  if (uid === undefined || resourceVersion === undefined) {
    const fix = 'pass ctx.resource, or a result of ctx.get, ctx.list or ctx.apply';
    throw new RuntimeError('OPTION_INVALID', `ctx.patch(): the object has no uid or resourceVersion; ${fix}`);
  }
  if (typeof patch === 'object' && patch !== null && !Array.isArray(patch)) return;
  const shown = Array.isArray(patch) ? 'a list' : patch === null ? 'null' : typeof patch;
  const fix = "pass the fields to merge, such as { metadata: { labels: { tier: 'web' } } }";
  throw new RuntimeError('OPTION_INVALID', `ctx.patch(): the patch is ${shown}; ${fix}`);
}
