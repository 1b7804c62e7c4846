/** The API server validates a manifest after merging it with the fields of other managers, and its error does not name them. */
import { isServerStatus, StatusError } from '../client/status-error.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import type { Tried } from './attempt.ts';
import { applyEntry, type FieldSet, foreignEntries } from './field-set.ts';
import { readCurrent } from './same-object.ts';

/** The error of `tried`. A 422 gains the other managers that own fields beside the rejected ones, and the ways out. */
export async function explainRejection<T extends KubeObject>({
  client,
  request,
  attempt,
  error,
}: Tried<T>): Promise<unknown> {
  if (!isServerStatus(error, 422)) return error;
  const { kind, desired, signal } = request;
  const { live: seen, isCovered } = attempt;
  // A cache keeps the entries of other managers only beside one of ours.
  const isKnown =
    seen === undefined ? isCovered : request.subresource !== undefined || applyEntry(seen, request) !== undefined;
  const live = isKnown
    ? seen
    : await readCurrent(client, { kind, key: keyOf(desired), signal, isWatched: isCovered }).catch(() => seen);
  const parents = (error.details.causes ?? []).map(({ field = '' }) =>
    field
      .replaceAll(/\[[^\]]*\]/g, '')
      .split('.')
      .filter((_, at, { length }) => at === 0 || at < length - 1),
  );
  const beside = (live === undefined ? [] : foreignEntries(live, request)).filter(({ fieldsV1 }) =>
    parents.some((path) => ownsBelow(fieldsV1 as FieldSet, path)),
  );
  if (beside.length === 0) return error;
  const managers = [...new Set(beside.map(({ manager }) => JSON.stringify(manager)))].join(', ');
  const fix = 'if the manifest is valid by itself, make it fit those fields, or revert them';
  const { code, reason, details } = error;
  return new StatusError(`${error.message}; other field managers own fields beside these (${managers}): ${fix}`, {
    code,
    reason,
    details,
  });
}

/** The index in an error is that of the merged list, so any item counts. */
function ownsBelow(node: FieldSet | undefined, path: readonly string[]): boolean {
  const [name, ...rest] = path;
  if (node === undefined || name === undefined) return node !== undefined;
  return (
    ownsBelow(node[`f:${name}`], rest) ||
    Object.keys(node).some((key) => key.startsWith('k:') && ownsBelow(node[key], path))
  );
}
