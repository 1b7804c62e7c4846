/** The API server validates a manifest after merging it with the fields of other managers, and its error does not name them. */
import { isCustom } from '@k8sop/builders/internal';
import { isServerStatus, StatusError } from '../client/status-error.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import { manifestOf, type Tried } from './attempt.ts';
import { applyEntry, type FieldSet, foreignEntries } from './field-set.ts';
import { mergedContent } from './merged-content.ts';
import type { ApplyRequest } from './object-writer.ts';
import { readCurrent } from './same-object.ts';

/** The error of `tried`. A 422 gains the fields to set, and the other managers that own fields beside the rejected ones. */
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
  if (live === undefined) return error;
  const rejected = (error.details.causes ?? []).map(({ field = '' }) => withoutIndexes(field));
  const hints = [...fieldsToSet({ request, attempt }, live, rejected), ...managersBeside(request, live, rejected)];
  if (hints.length === 0) return error;
  const { message, code, reason, details } = error;
  return new StatusError([message, ...hints].join('; '), { code, reason, details });
}

/** The omitted fields of a custom resource that neither an apply nor a content patch can remove. */
function fieldsToSet<T extends KubeObject>(
  { request, attempt }: Pick<Tried<T>, 'request' | 'attempt'>,
  live: T,
  rejected: readonly string[],
): readonly string[] {
  if (!isCustom(request.kind)) return [];
  const { removed, harmed } = mergedContent({ ...request, desired: manifestOf(request, attempt) }, live);
  if (harmed.length > 0) {
    const fix = 'set it in the manifest, or remove it with ctx.patch and null';
    return [`k8sop does not remove ${harmed.join(', ')}, which holds fields of another manager: ${fix}`];
  }
  // A field that is still there after a content patch has its default.
  const defaults = removed.filter((path) => rejected.some((field) => withoutIndexes(path).startsWith(`${field}.`)));
  if (attempt.isPatched !== true || defaults.length === 0) return [];
  const problem = 'an apply cannot remove the last field of a map while that field has its default value';
  return [`${problem}: set ${defaults.join(', ')} in the manifest`];
}

function managersBeside<T extends KubeObject>(
  request: ApplyRequest<T>,
  live: T,
  rejected: readonly string[],
): readonly string[] {
  const parents = rejected.map((field) => field.split('.')).map((path) => (path.length > 1 ? path.slice(0, -1) : path));
  const beside = foreignEntries(live, request).filter(({ fieldsV1 }) =>
    parents.some((path) => ownsBelow(fieldsV1 as FieldSet, path)),
  );
  if (beside.length === 0) return [];
  const managers = [...new Set(beside.map(({ manager }) => JSON.stringify(manager)))].join(', ');
  const fix = 'if the manifest is valid by itself, make it fit those fields, or revert them';
  return [`other field managers own fields beside these (${managers}): ${fix}`];
}

function withoutIndexes(path: string): string {
  return path.replaceAll(/\[[^\]]*\]/g, '');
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
