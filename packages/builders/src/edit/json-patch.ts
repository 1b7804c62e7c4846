/**
 * JSON patch (RFC 6902). The input isn't modified; containers on the path to a change are copied, each once per patch,
 * so that the cost grows with the patch and not with patch times object.
 *
 * The builders' `.patch()` and the embedded API server share it.
 * As in Kubernetes' implementation, `add` to a list accepts `-` and an index, a removal of a missing path fails,
 * `replace` sets a missing member, and negative indices count from the end: -1 is the last item, or the position after
 * it for `add`. Messages use its wording, too.
 *
 * @see https://github.com/evanphx/json-patch/tree/v4.13.0
 */
import { isObject } from '../is-object.ts';
import { setField } from '../own-field.ts';
import { sameJson } from '../syntax/same-json.ts';
import type { JsonValue } from './merge-node.ts';

type JsonObject = Record<string, JsonValue>;

export interface PatchOperation {
  readonly op: string;
  readonly path: string;
  readonly from?: string;
  readonly value?: JsonValue;
}

export type JsonPatchResult =
  | { readonly ok: true; readonly value: JsonValue }
  | { readonly ok: false; readonly operation: number; readonly message: string };

/**
 * The maximum total JSON size of a patch's `copy` operations, as in Kubernetes. Repeated doubling must not exhaust
 * memory.
 */
const copyLimit = 3 * 1024 * 1024;

/** The state of one patch application. */
interface Progress {
  /** Containers that this patch created, and may therefore change in place. */
  own: WeakSet<object>;
  copied: number;
}

/** Applies all operations or none. */
export function applyJsonPatch(target: JsonValue, operations: readonly PatchOperation[]): JsonPatchResult {
  let value: JsonValue | undefined = target;
  const progress: Progress = { own: new WeakSet(), copied: 0 };
  for (const [index, operation] of operations.entries()) {
    const step: Step = applyOperation(value, operation, progress);
    if (!step.ok) return { ok: false, operation: index, message: step.message };
    value = step.value;
  }
  return { ok: true, value: value ?? null };
}

type Step =
  { readonly ok: true; readonly value: JsonValue | undefined } | { readonly ok: false; readonly message: string };

function fail(message: string): Step {
  return { ok: false, message };
}

function applyOperation(target: JsonValue | undefined, operation: PatchOperation, progress: Progress): Step {
  const path = parsePointer(operation.path);
  if (path === undefined) return fail(`path "${operation.path}" is not a JSON pointer`);
  switch (operation.op) {
    case 'add':
      return write(target, path, { mode: 'add', path: operation.path, value: operation.value ?? null }, progress);
    case 'replace':
      return write(target, path, { mode: 'replace', path: operation.path, value: operation.value ?? null }, progress);
    case 'remove':
      return write(target, path, { mode: 'remove', path: operation.path }, progress);
    case 'test':
      return test(target, path, operation);
    case 'copy':
    case 'move':
      return transfer(target, path, operation, progress);
    default:
      return fail(`unknown operation "${operation.op}"; op must be one of add, remove, replace, move, copy, test`);
  }
}

function test(target: JsonValue | undefined, path: readonly string[], operation: PatchOperation): Step {
  const found = read(target, path);
  const matches = found === undefined ? operation.value === null : sameJson(found, operation.value);
  return matches ? { ok: true, value: target } : fail(`testing value ${operation.path} failed: test failed`);
}

function transfer(
  target: JsonValue | undefined,
  path: readonly string[],
  operation: PatchOperation,
  progress: Progress,
): Step {
  const from = parsePointer(operation.from ?? '\0');
  if (from === undefined) return fail(`from "${operation.from}" is not a JSON pointer`);
  const value = read(target, from);
  if (value === undefined) return fail(`from "${operation.from}" does not exist`);
  const add: Change = { mode: 'add', path: operation.path, value };
  if (operation.op === 'copy') {
    progress.copied += JSON.stringify(value).length;
    if (progress.copied > copyLimit) return fail(`copies add up to more than ${copyLimit} bytes`);
    progress.own = new WeakSet(); // the copied containers are now in two places
    return write(target, path, add, progress);
  }
  const removed = write(target, from, { mode: 'remove', path: operation.from ?? '' }, progress);
  return removed.ok ? write(removed.value, path, add, progress) : removed;
}

function parsePointer(pointer: unknown): string[] | undefined {
  if (typeof pointer !== 'string') return undefined;
  if (pointer === '') return [];
  if (!pointer.startsWith('/')) return undefined;
  return pointer
    .slice(1)
    .split('/')
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'));
}

function read(target: JsonValue | undefined, path: readonly string[]): JsonValue | undefined {
  let value = target;
  for (const part of path) {
    if (Array.isArray(value)) value = value[arrayIndex(part, value.length) ?? -1];
    else if (isObject(value) && Object.hasOwn(value, part)) value = value[part];
    else return undefined;
  }
  return value;
}

interface Change {
  readonly mode: 'add' | 'replace' | 'remove';
  /** The whole path, for messages. */
  readonly path: string;
  readonly value?: JsonValue;
}

function write(target: JsonValue | undefined, path: readonly string[], change: Change, progress: Progress): Step {
  const [head, ...tail] = path;
  if (head === undefined) return { ok: true, value: change.value };
  if (Array.isArray(target)) return writeIntoArray(target, head, tail, change, progress);
  if (isObject(target)) return writeIntoObject(target, head, tail, change, progress);
  return fail(missingPath(change));
}

function writeIntoObject(
  target: JsonObject,
  head: string,
  tail: readonly string[],
  change: Change,
  progress: Progress,
): Step {
  const { mode, path, value = null } = change;
  const exists = Object.hasOwn(target, head);
  if (!exists && tail.length > 0) return fail(missingPath(change));
  if (!exists && mode === 'remove') {
    return fail(`error in remove for path: '${path}': Unable to remove nonexistent key: ${head}: missing value`);
  }
  const copy = owned(target, () => ({ ...target }), progress);
  if (tail.length > 0) {
    const inner = write(target[head], tail, change, progress);
    if (!inner.ok) return inner;
    if (inner.value !== undefined) setField(copy, head, inner.value);
  } else if (mode === 'remove') delete copy[head];
  else setField(copy, head, value);
  return { ok: true, value: copy };
}

function writeIntoArray(
  target: JsonValue[],
  head: string,
  tail: readonly string[],
  change: Change,
  progress: Progress,
): Step {
  const { mode, value = null } = change;
  const inserts = tail.length === 0 && mode === 'add';
  const index = inserts && head === '-' ? target.length : arrayIndex(head, inserts ? target.length + 1 : target.length);
  if (index === undefined) {
    if (tail.length > 0) return fail(missingPath(change));
    const reason = /^-?\d+$/.test(head)
      ? `Unable to access invalid index: ${head}: invalid index referenced`
      : `strconv.Atoi: parsing ${JSON.stringify(head)}: invalid syntax`;
    return fail(`error in ${mode} for path: '${change.path}': ${reason}`);
  }
  const copy = owned(target, () => [...target], progress);
  if (tail.length > 0) {
    const inner = write(target[index], tail, change, progress);
    if (!inner.ok) return inner;
    if (inner.value !== undefined) copy[index] = inner.value;
  } else if (mode === 'remove') copy.splice(index, 1);
  else copy.splice(index, inserts ? 0 : 1, value);
  return { ok: true, value: copy };
}

function missingPath({ mode, path }: Change): string {
  return `${mode} operation does not apply: doc is missing path: "${path}": missing value`;
}

function owned<T extends object>(target: T, copyOf: () => T, progress: Progress): T {
  if (progress.own.has(target)) return target;
  const copy = copyOf();
  progress.own.add(copy);
  return copy;
}

/** The position that an index names among `count`, counted from the end when it is negative. */
function arrayIndex(part: string, count: number): number | undefined {
  if (!/^(0|-?[1-9]\d*)$/.test(part)) return undefined;
  const index = Number(part) < 0 ? Number(part) + count : Number(part);
  return index >= 0 && index < count ? index : undefined;
}
