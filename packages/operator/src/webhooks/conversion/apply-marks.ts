/**
 * Lets server-side apply remove a field that another version keeps in a remainder, or inside an atomic list.
 *
 * To find what an applier dropped, the API server converts two objects to the version of each other manager: the merged object, and a
 * pruned copy. It keeps the paths of the first that the second has or that this version's managers own, and converts the result back.
 * Only paths count, and a remainder is a single path. So these conversions add one empty annotation, a mark, per path of each
 * version. A mark that is missing on the way back names a pruned path. Marks are valid for one `resourceVersion`.
 *
 * @see prune() in https://github.com/kubernetes-sigs/structured-merge-diff/blob/v6.3.0/merge/update.go
 */
import type { VersionContent } from '@k8sop/builders/crd';
import { sameJson } from '@k8sop/builders/syntax';
import { fitsAnnotations, remainderAnnotation } from '../conversion-annotations.ts';
import type { Converter, Version, VersionedObject } from './converter.ts';
import { child, type Entry, pathsOf, pathsOfEntry, select } from './field-paths.ts';
import { isJsonObject, memberOf, objectFrom, parseJson } from '../json-object.ts';
import { withoutRemainders, withRemainder } from './whole-object.ts';

const stateAnnotation = `${remainderAnnotation}-apply`;
const markPrefix = 'k8sop.dev/f-';

/** Values come from the merged object, so this is its state even when marks are missing. */
interface State {
  readonly resourceVersion?: string | undefined;
  /** The applier's version. The API server has accepted the fields that the object had there, also those unknown to this pod. */
  readonly origin: string;
  /** Whether to mark a conversion back to `origin`. Its result may be stored, or shown by a dry run, so that needs a reason. */
  readonly marksOrigin: boolean;
  readonly marked?: {
    readonly apiVersion: string;
    readonly count: number;
    readonly content: VersionContent;
    /** Marks of the paths that managers of this version own. Undefined in `origin`, where the applier's new paths are unknown. */
    readonly owned?: readonly string[] | undefined;
    /** Marks of `updatedPaths`. */
    readonly updated: readonly string[];
    /** For `updated`, because the API server prunes the annotation if the pruned copy has no remainder. */
    readonly remainder?: string | undefined;
  };
}

/** Objects on their way from or to storage have a `uid`, or `managedFields`, and no `resourceVersion`. Pruning may remove all three. */
export function isForFieldManager(object: VersionedObject): boolean {
  return object.metadata.resourceVersion !== undefined || isStripped(object);
}

function isStripped({ metadata }: VersionedObject): boolean {
  return metadata.uid === undefined && metadata.managedFields === undefined;
}

export function withoutApplyMarks(object: VersionedObject): VersionedObject {
  if (object.metadata.annotations?.[stateAnnotation] === undefined) return object;
  const { annotations, ...metadata } = object.metadata;
  const kept = Object.entries(annotations).filter(([key]) => key !== stateAnnotation && !key.startsWith(markPrefix));
  return { ...object, metadata: kept.length === 0 ? metadata : { ...metadata, annotations: Object.fromEntries(kept) } };
}

/** @throws RuntimeError `CONVERSION_FAILED` */
export function convertForFieldManager(
  converter: Converter,
  given: VersionedObject,
  apiVersion: string,
): VersionedObject {
  const [from, to] = [converter.version(given.apiVersion), converter.version(apiVersion)];
  const { resourceVersion, annotations = {}, managedFields = [] } = given.metadata;
  const object = withoutApplyMarks(given);
  const found = parseJson(annotations[stateAnnotation]) as State | null | undefined;
  const isCurrent = resourceVersion === undefined || found?.resourceVersion === resourceVersion;
  const {
    origin = from.name,
    marksOrigin = hasSharedRemainder(converter, object) || hasUpdatedItems(converter, object),
    marked,
  } = (isCurrent && found) || ({} as Partial<State>);
  const convert = (source: VersionedObject, version: Version): VersionedObject =>
    converter.convert(source, version.apiVersion, { isApply: true, keepsUnknownFields: version.name === origin });
  const present = new Set(Object.keys(annotations).filter((key) => key.startsWith(markPrefix)));
  const isPruned = marked?.apiVersion === from.apiVersion && present.size < marked.count;

  const viewIn = (version: Version): VersionedObject => {
    if (!isPruned || version === from) return convert(object, version);
    const merged = typeof marked.remainder === 'string' ? withRemainder(object, marked.remainder) : object;
    const whole = convert({ ...merged, spec: undefined, status: undefined, ...marked.content }, version);
    const owned = marked.owned && new Set(marked.owned);
    const has = (path: string): boolean => present.has(markOf(from, path));
    // A path without its own mark was not in the pruned copy, so the API server has added it for a manager.
    const ownedPart = select(
      object,
      from,
      (path, isLeaf) => !isLeaf || !has(path) || owned?.has(markOf(from, path)) !== false,
    );
    const plain = (content: VersionContent): VersionedObject =>
      convert(withoutRemainders({ ...object, ...content }), version);
    // `up` and `down` may return some fields for any object. No manager owns those.
    const constant = attempt(() => plain({ spec: {}, status: object.status && {} }));
    const derived =
      attempt(() => (beyond(plain(ownedPart), constant) as VersionContent | undefined) ?? {}) ?? plain({});
    const addedBack = new Set(pathsOf({ ...whole, spec: derived.spec, status: derived.status }, version));
    const updated = new Set(marked.updated);
    const isKept = (path: string): boolean =>
      has(path) ||
      (path.endsWith('[]') ? !has(path.slice(0, -2)) : addedBack.has(path) || updated.has(markOf(from, path)));
    return has(version.name) ? { ...whole, ...select(whole, version, isKept) } : whole;
  };

  const result = viewIn(to);
  const isPrunedCopy = isPruned || isStripped(given);
  const isApplied = (version: Version): boolean =>
    managedFields.some((entry) => entry.operation === 'Apply' && entry.apiVersion === version.apiVersion);
  const isMarked = isPrunedCopy || (to.name === origin ? marksOrigin : converter.versions.some(isApplied));
  if (!isMarked) return result;
  const state: State = { resourceVersion, origin, marksOrigin };
  const foreign = converter.versions.filter((version) => version !== to);
  const isVisited = (version: Version): boolean =>
    version.name === origin || managedFields.some((entry) => entry.apiVersion === version.apiVersion);
  const others = isPrunedCopy ? foreign : foreign.some(isApplied) ? foreign.filter(isVisited) : [];
  // If a pod without marks made the first conversion, `origin` is wrong. A version without managers can only be the applier's.
  const entries = to.name === origin ? [] : managedFields.filter((entry) => entry.apiVersion === apiVersion);
  const owned =
    entries.length === 0
      ? undefined
      : entries.flatMap((entry) => pathsOfEntry(entry, to).map((path) => markOf(to, path)));
  const marks = [
    ...others.flatMap((version) => attempt(() => pathsOf(viewIn(version), version)) ?? []),
    ...(others.length > 0 && (isPrunedCopy || owned !== undefined) ? pathsOf(result, to) : []),
  ].map((path) => markOf(to, path));
  const updated = managedFields
    .flatMap((entry) => attempt(() => updatedPaths(converter, object, entry, others)) ?? [])
    .map((path) => markOf(to, path));
  const content = { spec: result.spec, status: result.status };
  const remainder = updated.length === 0 ? undefined : result.metadata.annotations?.[remainderAnnotation];
  // The API server converts through `origin` without pruning there, so a pruned object has to stay recognizable.
  const count = new Set(marks).size + Number(isPruned);
  const withMarks = {
    ...result.metadata.annotations,
    ...objectFrom(marks, () => ''),
    [stateAnnotation]: JSON.stringify({
      ...state,
      marked: { apiVersion, count, content, owned, updated, remainder },
    }),
  } as Record<string, string>;
  const withState = { ...result.metadata.annotations, [stateAnnotation]: JSON.stringify(state) };
  const fitting = [withMarks, withState].find(fitsAnnotations);
  return fitting === undefined ? result : { ...result, metadata: { ...result.metadata, annotations: fitting } };
}

/**
 * The paths in `versions` of the fields that an update owns inside foreign items. The API server adds owned paths back
 * one version at a time, so it forgets a field whose item only a later version adds.
 */
function updatedPaths(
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

/** The part of `value` that differs from `base`. */
function beyond(value: unknown, base: unknown): unknown {
  if (!isJsonObject(value) || !isJsonObject(base)) return sameJson(value, base) ? undefined : value;
  const rest = objectFrom(Object.keys(value), (name) => beyond(value[name], memberOf(base, name)));
  return Object.keys(rest).length === 0 ? undefined : rest;
}

function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

/** `shownIn` is part of it, because an earlier release copies marks into other versions. */
function markOf(shownIn: Version, path: string): string {
  return markPrefix + child(path, shownIn.name);
}
