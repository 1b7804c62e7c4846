/**
 * JSON patches that add or remove one finalizer or one annotation, and nothing else. Pure.
 *
 * Each begins with a `test`, so the patch fails instead of overwriting what another writer did between our read and
 * our write. A missing list or map is guarded by the resourceVersion, because RFC 6902 forbids `test` on a missing path.
 */

import type { JsonPatchOperation } from '../../client/kube-client.ts';
import { pointerTo } from '../../object/json-pointer.ts';
import type { KubeObject } from '../../object/kube-object.ts';

const finalizersPath = '/metadata/finalizers';
const annotationsPath = '/metadata/annotations';

/**
 * The patch that adds `name`, and an annotation of that name with the value `mark`; undefined when both are there
 * already. An existing annotation of an existing finalizer is kept.
 */
export function addFinalizerPatch(
  object: KubeObject,
  name: string,
  mark?: string,
): readonly JsonPatchOperation[] | undefined {
  const { finalizers: present = [], annotations } = object.metadata;
  const isHeld = present.includes(name);
  const marked = annotations?.[name];
  const isMarked = mark === undefined || marked === mark || (isHeld && marked !== undefined);
  if (isHeld && isMarked) return undefined;
  const isMissing = (present.length === 0 && !isHeld) || (!isMarked && annotations === undefined);
  return [
    isMissing ? versionTest(object) : { op: 'test', path: finalizersPath, value: present },
    ...(isHeld ? [] : [listAddition(name, present.length === 0)]),
    ...(isMarked ? [] : [markAddition(name, mark, annotations === undefined)]),
  ];
}

/** The patch that removes `name` and its annotation, guarded by the UID; undefined if it is already absent. */
export function removeFinalizerPatch(object: KubeObject, name: string): readonly JsonPatchOperation[] | undefined {
  const at = object.metadata.finalizers?.indexOf(name) ?? -1;
  if (at < 0) return undefined;
  const path = `${finalizersPath}/${at}`;
  const { uid, annotations } = object.metadata;
  return [
    ...(uid === undefined ? [] : [{ op: 'test', path: '/metadata/uid', value: uid } as const]),
    { op: 'test', path, value: name },
    { op: 'remove', path },
    ...(annotations?.[name] === undefined ? [] : [{ op: 'remove', path: pathOfMark(name) } as const]),
  ];
}

/**
 * The patch that sets an annotation, or removes it for `undefined`, guarded by the resourceVersion; undefined when
 * nothing would change.
 */
export function annotationPatch(
  object: KubeObject,
  name: string,
  value: string | undefined,
): readonly JsonPatchOperation[] | undefined {
  const { annotations } = object.metadata;
  if (annotations?.[name] === value) return undefined;
  const change: JsonPatchOperation =
    value === undefined
      ? { op: 'remove', path: pathOfMark(name) }
      : markAddition(name, value, annotations === undefined);
  return [versionTest(object), change];
}

function versionTest({ metadata }: KubeObject): JsonPatchOperation {
  return { op: 'test', path: '/metadata/resourceVersion', value: metadata.resourceVersion };
}

function listAddition(name: string, isFirst: boolean): JsonPatchOperation {
  return isFirst
    ? { op: 'add', path: finalizersPath, value: [name] }
    : { op: 'add', path: `${finalizersPath}/-`, value: name };
}

function markAddition(name: string, mark: string | undefined, isFirst: boolean): JsonPatchOperation {
  return isFirst
    ? { op: 'add', path: annotationsPath, value: { [name]: mark } }
    : { op: 'add', path: pathOfMark(name), value: mark };
}

function pathOfMark(name: string): string {
  return annotationsPath + pointerTo([name]);
}
