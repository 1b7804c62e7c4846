/** Keeps a webhook from writing an integer that was rounded when the cache read it. The integers of the request itself keep their digits. */
import type { JsonPatchOperation } from '@k8sop/builders';
import { assertNotRounded } from '@k8sop/runtime/internal';
import { hasLargeIntegers } from '../exact-json.ts';
import type { ReviewRequest } from './admission-review.ts';

/** @throws RuntimeError `INTEGER_ROUNDED`, which names the field. */
export function assertExactPatch(patch: readonly JsonPatchOperation[], { withDigits = String }: ReviewRequest): void {
  for (const change of patch) {
    const json = 'value' in change ? JSON.stringify(change.value) : '';
    if (hasLargeIntegers(json)) assertNotRounded(`{${JSON.stringify(fieldOf(change.path))}:${withDigits(json)}}`);
  }
}

/** `/spec/containers/1` becomes `spec.containers[1]`. */
function fieldOf(pointer: string): string {
  return pointer
    .slice(1)
    .replaceAll(/\/(\d+)(?=\/|$)/g, '[$1]')
    .replaceAll('/', '.');
}
