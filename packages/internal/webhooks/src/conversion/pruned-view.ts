/** Step 2 of a conversion for server-side apply: converts the object, and leaves out each field whose mark the API server has pruned. */
import type { VersionContent } from '@k8sop/builders/crd';
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { ApplyCall } from './apply-call.ts';
import { type Marked, markOf } from './apply-marks.ts';
import { attempt } from '../attempt.ts';
import { pathsOf, select } from './field-paths.ts';
import { memberOf, objectFrom } from '../json-object.ts';
import type { Version, VersionedObject } from './version.ts';
import { withoutRemainders, withRemainder } from './whole-object.ts';

/**
 * The object in `version`. A field of a pruned object stays for one of three reasons: its mark is left, a manager of the version in
 * which the object was pruned owns it, or an update owns it inside an item of another manager.
 * @throws RuntimeError `CONVERSION_FAILED`
 */
export function prunedView(call: ApplyCall, version: Version): VersionedObject {
  const { object, from, beforePruning } = call;
  if (beforePruning === undefined || version === from) return convert(call, object, version);
  const merged = convert(call, mergedObject(object, beforePruning), version);
  // Each version's own name is a path, so without that mark no path of `version` had one.
  if (!hasMark(call, version.name)) return merged;
  const addedBack = new Set(pathsOf({ ...merged, ...ownedContent(call, beforePruning, version) }, version));
  const updated = new Set(beforePruning.updated);
  // `PATH[]` stands for the items of a list. If only the list itself has a mark, its items never had any, and it stays whole.
  const isKept = (path: string): boolean =>
    hasMark(call, path) ||
    (path.endsWith('[]') ? !hasMark(call, path.slice(0, -2)) : addedBack.has(path) || updated.has(markOf(from, path)));
  return { ...merged, ...select(merged, version, isKept) };
}

/** The object before pruning. Its remainder only fits that content. */
function mergedObject(pruned: VersionedObject, { content, remainder }: Marked): VersionedObject {
  const object = typeof remainder === 'string' ? withRemainder(pruned, remainder) : pruned;
  return { ...object, spec: undefined, status: undefined, ...content };
}

/** The fields of `version` that `up` and `down` derive from what the managers of `call.from` own. */
function ownedContent(call: ApplyCall, beforePruning: Marked, version: Version): VersionContent {
  const { object, from } = call;
  const owned = beforePruning.owned && new Set(beforePruning.owned);
  // A path without its own mark was not in the pruned copy, so the API server has added it for a manager.
  const wasAddedBack = (path: string): boolean => !hasMark(call, path);
  const mayBeOwned = (path: string): boolean => owned === undefined || owned.has(markOf(from, path));
  const ownedPart = select(object, from, (path, isLeaf) => !isLeaf || wasAddedBack(path) || mayBeOwned(path));
  const plain = (content: VersionContent): VersionedObject =>
    convert(call, withoutRemainders({ ...object, ...content }), version);
  // `up` and `down` may return some fields for any object. No manager owns those.
  const constant = attempt(() => plain({ spec: {}, status: object.status && {} }));
  const { spec, status } =
    attempt(() => (beyond(plain(ownedPart), constant) as VersionContent | undefined) ?? {}) ?? plain({});
  return { spec, status };
}

function hasMark({ marks, from }: ApplyCall, path: string): boolean {
  return marks.has(markOf(from, path));
}

function convert({ converter, request }: ApplyCall, object: VersionedObject, to: Version): VersionedObject {
  return converter.convert(object, to.apiVersion, { isApply: true, keepsUnknownFields: to.name === request.origin });
}

/** The part of `value` that differs from `base`. */
function beyond(value: unknown, base: unknown): unknown {
  if (!isObject(value) || !isObject(base)) return sameJson(value, base) ? undefined : value;
  const rest = objectFrom(Object.keys(value), (name) => beyond(value[name], memberOf(base, name)));
  return Object.keys(rest).length === 0 ? undefined : rest;
}
