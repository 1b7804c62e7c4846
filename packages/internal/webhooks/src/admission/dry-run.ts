/**
 * Keeps marks out of the result of a dry run, where GitOps tools would report them as drift.
 *
 * The API server converts that result to the storage version and back. The conversion webhook gets the same two requests when an
 * applier moves its manifest to another version, and then it has to add marks. Only admission knows which of the two is happening.
 */
import { allowed, patched, type ReviewRequest, type Verdict } from './admission-review.ts';
import { withApplyMarks, withoutApplyMarks } from '../conversion/apply-marks.ts';

/** CEL. Without an applier of another version, no conversion to the request's version adds marks. */
export const mayShowMarks: string =
  'has(request.dryRun) && request.dryRun && has(object.metadata.managedFields) && ' +
  "object.metadata.managedFields.exists(entry, entry.operation == 'Apply' && entry.apiVersion != object.apiVersion)";

/** Sets a state that asks for no marks. The conversion back to the request's version removes that state. */
export function announceDryRun({ object }: ReviewRequest): Verdict {
  const { resourceVersion } = object.metadata;
  const origin = object.apiVersion.slice(object.apiVersion.indexOf('/') + 1);
  const announced = withApplyMarks(withoutApplyMarks(object), { resourceVersion, origin, marksOrigin: false });
  if (announced === undefined) return allowed;
  return patched([{ op: 'add', path: '/metadata/annotations', value: announced.metadata.annotations }]);
}
