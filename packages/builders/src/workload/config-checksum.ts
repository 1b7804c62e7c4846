/** The guarantee of `.restartOnChange()`: new content gives the pods a new annotation. */
import { objectAt, readAt } from '../edit/field-path.ts';
import type { Outcome, Violation } from '../limits/guarantee.ts';

export const checksumAnnotation = 'checksum/config';

const annotationsPath = ['spec', 'template', 'metadata', 'annotations'];
const marker = 'k8sop-probe';

/** The checksum reaches the pods, unless a later edit names that annotation. */
export function keepsChecksum<T extends object>({ finished, typed, probe }: Outcome<T>): Violation | undefined {
  if (checksumOf(finished) === checksumOf(typed)) return undefined;
  const probed = probe((draft) => {
    Object.assign(objectAt(draft, annotationsPath), { [checksumAnnotation]: marker, [marker]: marker });
  });
  if (probed === undefined) return undefined;
  const isEarlierEdit = checksumOf(probed) === marker;
  const isMapReplaced = checksumOf(probed) === undefined && annotationOf(probed, marker) === undefined;
  if (!isEarlierEdit && !isMapReplaced) return undefined;
  return {
    name: 'K8SOP_LOST_LIMIT/checksum-overwritten',
    problem: `an edit overwrites the pod annotation ${checksumAnnotation} of .restartOnChange(), so new content restarts nothing`,
    remedy:
      'Replace the edit with .podAnnotations() before .restartOnChange(), which restarts the pods once; to restart nothing, omit .restartOnChange()',
  };
}

/** A hash of `stringData` would restart pods without end in programs that draw a password or a salt in each reconcile. */
export function unhashedStringData<T extends object>({ finished, typed }: Outcome<T>): Violation | undefined {
  if (checksumOf(finished) !== checksumOf(typed)) return undefined;
  return {
    name: 'K8SOP_LOST_LIMIT/unhashed-string-data',
    problem: ".restartOnChange() ignores a Secret's field stringData, so a new value there restarts nothing",
    remedy:
      'Move the values to .data(); if they are random or salted, leave that Secret out of the call. Either change restarts the pods once',
  };
}

function checksumOf(workload: object): unknown {
  return annotationOf(workload, checksumAnnotation);
}

function annotationOf(workload: object, key: string): unknown {
  return readAt(workload, [...annotationsPath, key]);
}
