/** What `managedFields` reveal about the managers of other versions. Not here: the marks that result (apply-conversion.ts). */
import { attempt } from '../attempt.ts';
import type { Converter, Version, VersionedObject } from './converter.ts';
import { type Entry, pathsOf, pathsOfEntry, select } from './field-paths.ts';
import { memberOf } from '../json-object.ts';
import { withoutRemainders } from './whole-object.ts';

/** Whether an applier that moves its manifest to the object's version needs marks there to drop its fields, and no others. */
export function needsMarksInOrigin(converter: Converter, object: VersionedObject): boolean {
  return hasSharedRemainder(converter, object) || hasUpdatedItems(converter, object);
}

/**
 * The paths in `versions` of the fields that an update owns inside foreign items. The API server adds owned paths back
 * one version at a time, so it forgets a field whose item only a later version adds.
 */
export function updatedPaths(
  converter: Converter,
  object: VersionedObject,
  entry: Entry,
  versions: readonly Version[],
): readonly string[] {
  const source = converter.version(entry.apiVersion ?? '');
  const toItems = versions.length > 0 ? pathsOfEntry(entry, source, 'to foreign items') : [];
  if (toItems.length === 0) return [];
  const view = converter.convert(object, source.apiVersion, { isApply: true });
  const [all = [], outer] = [pathsOfEntry(entry, source, 'into foreign items'), toItems].map((paths) => {
    const kept = new Set(paths);
    const part = withoutRemainders({
      ...view,
      ...select(view, source, (path) => kept.has(path) || path.endsWith('[]')),
    });
    return versions.flatMap((version) =>
      pathsOf(converter.convert(part, version.apiVersion, { isApply: true }), version),
    );
  });
  const unowned = new Set(outer);
  return all.filter((path) => !unowned.has(path));
}

/** Whether an applier that moves to the object's version could drop one of `updatedPaths`. */
function hasUpdatedItems({ versions }: Converter, { apiVersion, metadata }: VersionedObject): boolean {
  const entries = (metadata.managedFields ?? []).filter((entry) => entry.apiVersion !== apiVersion);
  const hasForeignItems = (entry: Entry): boolean =>
    versions.some(
      (one) => one.apiVersion === entry.apiVersion && pathsOfEntry(entry, one, 'to foreign items').length > 0,
    );
  return entries.length > 1 && entries.some(({ operation }) => operation === 'Apply') && entries.some(hasForeignItems);
}

/** Whether an applier of another version has fields in a remainder that may hold more. Otherwise the remainder is pruned as a whole. */
function hasSharedRemainder(converter: Converter, object: VersionedObject): boolean {
  const entries = (object.metadata.managedFields ?? []).filter(({ apiVersion }) => apiVersion !== object.apiVersion);
  const appliesHiddenField = (entry: Entry): boolean => {
    const version = converter.versions.find(({ apiVersion }) => apiVersion === entry.apiVersion);
    if (version === undefined || entry.operation !== 'Apply') return false;
    const [all, plain] = [object, withoutRemainders(object)].map(
      (source) =>
        new Set(attempt(() => pathsOf(converter.convert(source, version.apiVersion, { isApply: true }), version))),
    );
    return pathsOfEntry(entry, version).some((path) => all?.has(path) === true && plain?.has(path) === false);
  };
  return ['f:spec', 'f:status'].some((part) => {
    const peers = entries.filter(({ fieldsV1 }) => memberOf(fieldsV1, part) !== undefined);
    const mayHoldMore = peers.length > 1 || (part === 'f:spec' && converter.versions.length > 2);
    return mayHoldMore && peers.some(appliesHiddenField);
  });
}
