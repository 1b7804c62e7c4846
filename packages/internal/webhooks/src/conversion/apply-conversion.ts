/**
 * One call of the conversion webhook during a server-side apply. docs/adr/0017-marks-for-server-side-apply.md traces all of its calls.
 *
 * To find what an applier dropped, the API server converts two objects to the version of each other manager: the merged object, and a
 * pruned copy. It keeps the paths of the first that the second has or that this version's managers own, and converts the result back.
 * Only paths count, and a remainder is a single path. So these conversions add a mark per path (apply-marks.ts).
 *
 * @see prune() in https://github.com/kubernetes-sigs/structured-merge-diff/blob/v6.3.0/merge/update.go
 */
import { type ApplyCall, readCall } from './apply-call.ts';
import { type Marked, markOf, withApplyMarks } from './apply-marks.ts';
import { attempt } from '../attempt.ts';
import { remainderAnnotation } from '../conversion-annotations.ts';
import type { Converter, Version, VersionedObject } from './converter.ts';
import { type Entry, pathsOf, pathsOfEntry } from './field-paths.ts';
import { updatedPaths } from './foreign-owners.ts';
import { prunedView } from './pruned-view.ts';

/** @throws RuntimeError `CONVERSION_FAILED` */
export function convertForFieldManager(
  converter: Converter,
  given: VersionedObject,
  apiVersion: string,
): VersionedObject {
  const call = readCall(converter, given);
  const to = converter.version(apiVersion);
  const result = prunedView(call, to);
  return needsMarks(call, to) ? addMarks(call, result, to) : result;
}

/** Step 3: whether the API server may go on to prune the result, or to compare paths with it. */
function needsMarks(call: ApplyCall, to: Version): boolean {
  if (call.isPrunedCopy) return true;
  if (to.name === call.request.origin) return call.request.marksOrigin;
  return call.converter.versions.some((version) => hasApplier(call, version));
}

/**
 * Step 4: adds a mark for each path that `result` has in other versions, and where needed for its paths in `to`. Without room for marks,
 * dropped fields stay.
 */
function addMarks(call: ApplyCall, result: VersionedObject, to: Version): VersionedObject {
  const { converter, object, request } = call;
  const marksFor = (paths: readonly string[]): string[] => paths.map((path) => markOf(to, path));
  const others = versionsToMark(call, to);
  const owned = ownedPaths(call, to);
  // Marks of the paths of `to` tell a field that was in the pruned copy from one that the API server added back.
  const marksTargetPaths = others.length > 0 && (call.isPrunedCopy || owned !== undefined);
  const marks = marksFor([
    ...others.flatMap((version) => attempt(() => pathsOf(prunedView(call, version), version)) ?? []),
    ...(marksTargetPaths ? pathsOf(result, to) : []),
  ]);
  const updated = entriesOf(call).flatMap(
    (entry) => attempt(() => updatedPaths(converter, object, entry, others)) ?? [],
  );
  const before: Marked = {
    apiVersion: to.apiVersion,
    // The API server converts through `origin` without pruning there. One extra mark is counted for a pruned object, so that the next
    // `readCall` still finds marks missing.
    count: new Set(marks).size + Number(call.beforePruning !== undefined),
    content: { spec: result.spec, status: result.status },
    owned: owned && marksFor(owned),
    updated: marksFor(updated),
    remainder: updated.length === 0 ? undefined : result.metadata.annotations?.[remainderAnnotation],
  };
  return withApplyMarks(result, { ...request, marked: before }, marks) ?? withApplyMarks(result, request) ?? result;
}

/** The other versions that the API server may visit. A pruned copy may have lost the `managedFields` that name them. */
function versionsToMark(call: ApplyCall, to: Version): readonly Version[] {
  const others = call.converter.versions.filter((version) => version !== to);
  if (call.isPrunedCopy) return others;
  if (!others.some((version) => hasApplier(call, version))) return [];
  return others.filter((version) => version.name === call.request.origin || entriesOf(call, version).length > 0);
}

/** The paths that the managers of `to` own; undefined where the applier's new manifest may add to them. */
function ownedPaths(call: ApplyCall, to: Version): readonly string[] | undefined {
  // `origin` is wrong if a release that predates marks served the first call. So a version without managers counts as the origin, too:
  // the API server visits no other such version.
  const entries = to.name === call.request.origin ? [] : entriesOf(call, to);
  return entries.length === 0 ? undefined : entries.flatMap((entry) => pathsOfEntry(entry, to));
}

function hasApplier(call: ApplyCall, version: Version): boolean {
  return entriesOf(call, version).some(({ operation }) => operation === 'Apply');
}

/** The `managedFields` from before the apply: all of them, or those of one version. */
function entriesOf({ object }: ApplyCall, version?: Version): readonly Entry[] {
  const entries = object.metadata.managedFields ?? [];
  return entries.filter(({ apiVersion }) => version === undefined || apiVersion === version.apiVersion);
}
