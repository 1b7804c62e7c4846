/** Step 1 of a conversion for server-side apply: works out, from the object alone, whether the API server has pruned it. */
import { applyStateOf, type ApplyState, type Marked, marksOf, withoutApplyMarks } from './apply-marks.ts';
import type { Converter, Version, VersionedObject } from './converter.ts';
import { needsMarksInOrigin } from './foreign-owners.ts';

export interface ApplyCall {
  readonly converter: Converter;
  /** Without marks and state. */
  readonly object: VersionedObject;
  readonly from: Version;
  /** The part of the state that holds for the whole request. */
  readonly request: Omit<ApplyState, 'marked'>;
  /** The marks that the object still has. */
  readonly marks: ReadonlySet<string>;
  /** Set if the API server has removed marks since the previous call. */
  readonly beforePruning: Marked | undefined;
  /** Whether the object is known to be the pruned copy. A first call cannot always tell. */
  readonly isPrunedCopy: boolean;
}

/** Objects on their way from or to storage have a `uid`, or `managedFields`, and no `resourceVersion`. Pruning may remove all three. */
export function isForFieldManager(object: VersionedObject): boolean {
  return object.metadata.resourceVersion !== undefined || isStripped(object);
}

/** @throws RuntimeError `CONVERSION_FAILED` for an unknown version */
export function readCall(converter: Converter, given: VersionedObject): ApplyCall {
  const from = converter.version(given.apiVersion);
  const [object, marks] = [withoutApplyMarks(given), marksOf(given)];
  const { origin = from.name, marksOrigin = needsMarksInOrigin(converter, object), marked } = applyStateOf(given);
  const lostMarks = marked?.apiVersion === from.apiVersion && marks.size < marked.count;
  return {
    converter,
    object,
    from,
    request: { resourceVersion: given.metadata.resourceVersion, origin, marksOrigin },
    marks,
    beforePruning: lostMarks ? marked : undefined,
    isPrunedCopy: lostMarks || isStripped(given),
  };
}

function isStripped({ metadata }: VersionedObject): boolean {
  return metadata.uid === undefined && metadata.managedFields === undefined;
}
