/**
 * The temporary annotations with which server-side apply removes a field that a version keeps in a remainder, or inside an atomic list.
 *
 * A mark is an empty annotation that stands for one path of one version. The API server prunes it like any other path, so a mark that
 * is missing in the next call names a pruned field. One more annotation, the state, carries the rest from call to call.
 * Pods of two releases serve one apply, so both formats are fixed. Not here: when to add marks (apply-conversion.ts).
 */
import type { VersionContent } from '@k8sop/builders/crd';
import { fitsAnnotations, remainderAnnotation } from '../conversion-annotations.ts';
import { child } from './field-paths.ts';
import { objectFrom, parseJson } from '../json-object.ts';
import type { Version, VersionedObject } from './version.ts';

const stateAnnotation = `${remainderAnnotation}-apply`;
const markPrefix = 'k8sop.dev/f-';

/** The API server takes all values from the merged object, so this is the merged object's state even when marks are missing. */
export interface ApplyState {
  /** The state and the marks are ignored at any other `resourceVersion`. */
  readonly resourceVersion?: string | undefined;
  /** The version of the request. The API server has accepted the fields that the object had there, also those unknown to this pod. */
  readonly origin: string;
  /** Whether a conversion back to `origin` adds marks. Its result may be stored, or shown by a dry run, so that needs a reason. */
  readonly marksOrigin: boolean;
  readonly marked?: Marked | undefined;
}

/** The object as it was when it got its marks. */
export interface Marked {
  readonly apiVersion: string;
  /** An object with fewer marks than this was pruned. */
  readonly count: number;
  readonly content: VersionContent;
  /** Marks of the paths that managers of this version own. Undefined in `origin`, where the applier's new paths are unknown. */
  readonly owned?: readonly string[] | undefined;
  /** Marks of `updatedPaths`. */
  readonly updated: readonly string[];
  /** For `updated`, because the API server prunes the annotation if the pruned copy has no remainder. */
  readonly remainder?: string | undefined;
}

/** `shownIn` is part of the mark, because an earlier release copies marks into other versions. */
export function markOf(shownIn: Version, path: string): string {
  return markPrefix + child(path, shownIn.name);
}

export function marksOf({ metadata }: VersionedObject): ReadonlySet<string> {
  return new Set(Object.keys(metadata.annotations ?? {}).filter((key) => key.startsWith(markPrefix)));
}

/** Empty in the first call of a request: a stored state belongs to an earlier `resourceVersion`. */
export function applyStateOf({ metadata: { annotations, resourceVersion } }: VersionedObject): Partial<ApplyState> {
  const found = parseJson(annotations?.[stateAnnotation]) as ApplyState | null | undefined;
  const isCurrent = resourceVersion === undefined || found?.resourceVersion === resourceVersion;
  return (isCurrent && found) || {};
}

/** Undefined if the annotations would exceed their limit. */
export function withApplyMarks(
  object: VersionedObject,
  state: ApplyState,
  marks: readonly string[] = [],
): VersionedObject | undefined {
  const annotations = {
    ...object.metadata.annotations,
    ...objectFrom(marks, () => ''),
    [stateAnnotation]: JSON.stringify(state),
  } as Record<string, string>;
  return fitsAnnotations(annotations) ? { ...object, metadata: { ...object.metadata, annotations } } : undefined;
}

/** `object` without marks and state. */
export function withoutApplyMarks(object: VersionedObject): VersionedObject {
  if (object.metadata.annotations?.[stateAnnotation] === undefined) return object;
  const { annotations, ...metadata } = object.metadata;
  const kept = Object.entries(annotations).filter(([key]) => key !== stateAnnotation && !key.startsWith(markPrefix));
  return { ...object, metadata: kept.length === 0 ? metadata : { ...metadata, annotations: Object.fromEntries(kept) } };
}
