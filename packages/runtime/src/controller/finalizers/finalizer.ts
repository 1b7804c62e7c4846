/**
 * Adds and removes one finalizer without ever touching another writer's entry.
 *
 * Guarantees: the patch carries a `test` of what we read, so a concurrent change makes it fail; then the live object
 * is read and the patch built anew, five times at most. What the server refuses for another reason is thrown. A vanished
 * object, or another incarnation under the name, ends the attempt quietly.
 */

import { sameJson } from '@k8sop/builders/syntax';
import type { JsonPatchOperation, KubeClient } from '../../client/kube-client.ts';
import { isObjectMissing, isOvertaken } from '../../client/status-error.ts';
import type { ObjectWriter, WriteOptions } from '../../write/object-writer.ts';
import { RuntimeError } from '../../errors.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { formatKey, keyOf } from '../../object/object-key.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import { addFinalizerPatch, removeFinalizerPatch } from './finalizer-patch.ts';

/** Attempts before `FINALIZER_CONTENDED`. */
export const MAX_FINALIZER_ATTEMPTS = 5;

export interface FinalizerPorts {
  readonly client: Pick<KubeClient, 'get'>;
  readonly writer: Pick<ObjectWriter, 'jsonPatch'>;
}

/** The default name of a controller's finalizer: `webapp.example.com/finalizer`, or the controller's own name after the slash. */
export function defaultFinalizer(kind: ResourceKind, name = 'finalizer'): string {
  const slash = kind.apiVersion.indexOf('/');
  const group = slash < 0 ? 'core' : kind.apiVersion.slice(0, slash);
  return `${kind.kind.toLowerCase()}.${group}/${name}`;
}

/**
 * The object with the finalizer, and with `mark` beside it; undefined when it vanished or began to be deleted meanwhile.
 * @throws RuntimeError `FINALIZER_CONTENDED` after five lost races.
 */
export function ensureFinalizer<T extends KubeObject>(
  ports: FinalizerPorts,
  kind: ResourceKind<T>,
  object: T,
  name: string,
  options: WriteOptions,
  mark?: string,
): Promise<T | undefined> {
  const build = (present: KubeObject): Patch | undefined => addFinalizerPatch(present, name, mark);
  return patchUntilSettled(ports, kind, object, { what: name, options, build, onlyLiving: true });
}

/**
 * The object without the finalizer; undefined when it vanished.
 * @throws RuntimeError `FINALIZER_CONTENDED` after five lost races.
 */
export function releaseFinalizer<T extends KubeObject>(
  ports: FinalizerPorts,
  kind: ResourceKind<T>,
  object: T,
  name: string,
  options: WriteOptions,
): Promise<T | undefined> {
  const build = (present: KubeObject): Patch | undefined => removeFinalizerPatch(present, name);
  return patchUntilSettled(ports, kind, object, { what: name, options, build, onlyLiving: false });
}

/** Releases one after the other; undefined when the object vanished. */
export async function releaseFinalizers<T extends KubeObject>(
  ports: FinalizerPorts,
  kind: ResourceKind<T>,
  object: T,
  [first, ...rest]: readonly string[],
  options: WriteOptions,
): Promise<T | undefined> {
  if (first === undefined) return object;
  const left = await releaseFinalizer(ports, kind, object, first, options);
  return left === undefined ? undefined : releaseFinalizers(ports, kind, left, rest, options);
}

type Patch = readonly JsonPatchOperation[];

interface Change {
  /** What is written, for the error. */
  readonly what: string;
  readonly options: WriteOptions;
  /** Undefined when nothing has to change. */
  readonly build: (object: KubeObject) => Patch | undefined;
  readonly onlyLiving: boolean;
}

/** Sends the patch; after a lost race, builds it anew from the live object. */
export async function patchUntilSettled<T extends KubeObject>(
  { client, writer }: FinalizerPorts,
  kind: ResourceKind<T>,
  first: T,
  { what, options, build, onlyLiving }: Change,
): Promise<T | undefined> {
  const key = keyOf(first);
  let object = first;
  let refusal: unknown;
  for (let attempt = 1; attempt <= MAX_FINALIZER_ATTEMPTS; attempt++) {
    const patch = build(object);
    if (patch === undefined) return object;
    try {
      return await writer.jsonPatch(kind, key, patch, options);
    } catch (error) {
      if (isObjectMissing(error)) return undefined;
      if (!isOvertaken(error)) throw error;
      refusal = error;
    }
    const live = await client.get(kind, key, { signal: options.signal });
    if (live === undefined || live.metadata.uid !== first.metadata.uid) return undefined;
    if (onlyLiving && live.metadata.deletionTimestamp !== undefined) return undefined;
    // A patch that would be the same again met no race: the server refuses the object itself.
    if (sameJson(build(live), patch)) throw refusal;
    object = live;
  }
  throw new RuntimeError(
    'FINALIZER_CONTENDED',
    `metadata of ${kind.kind} ${formatKey(key)} changed under ${MAX_FINALIZER_ATTEMPTS} attempts to write ` +
      `${JSON.stringify(what)}; another controller rewrites it continually`,
    { cause: refusal },
  );
}
