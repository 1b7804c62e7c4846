/**
 * The JSON patch (RFC 6902) between two values. Pure.
 *
 * Guarantees: the patch holds no value that `before` has at the same place, or in an item that only moved. Whatever JavaScript cannot
 * represent, such as an integer above 2^53, therefore stays as the API server has it.
 */
import type { JsonPatchOperation } from '@k8sop/builders';
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { stringify } from 'safe-stable-stringify';
import { memberOf } from '../json-object.ts';

export function jsonPatch(before: unknown, after: unknown): readonly JsonPatchOperation[] {
  return [...changes(before, after, '')];
}

/** Whether `whole` has every field of `part`, with the same value. Lists must have the same length. */
export function contains(whole: unknown, part: unknown): boolean {
  if (Array.isArray(whole) && Array.isArray(part)) {
    return whole.length === part.length && part.every((item, index) => contains(whole[index], item));
  }
  if (!isObject(whole) || !isObject(part)) return whole === part;
  return Object.keys(part).every((name) => contains(memberOf(whole, name), part[name]));
}

function* changes(before: unknown, after: unknown, path: string): Generator<JsonPatchOperation> {
  if (before === after) return;
  if (Array.isArray(before) && Array.isArray(after)) {
    if (!sameJson(before, after)) yield* listChanges(before, after, path);
  } else if (isObject(before) && isObject(after)) {
    for (const name of new Set([...Object.keys(before), ...Object.keys(after)])) {
      const member = `${path}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`;
      yield* changes(memberOf(before, name), memberOf(after, name), member);
    }
  } else if (after === undefined) yield { op: 'remove', path };
  else yield { op: before === undefined ? 'add' : 'replace', path, value: after };
}

function* listChanges(
  before: readonly unknown[],
  after: readonly unknown[],
  path: string,
): Generator<JsonPatchOperation> {
  const origins = originsOf(before, after);
  const used = new Set(origins);
  for (let index = before.length - 1; index >= 0; index -= 1) {
    if (!used.has(index)) yield { op: 'remove', path: `${path}/${index}` };
  }
  /** The items behind `position`, by their index in `before`; the next one is last. */
  const waiting = [...before.keys()].filter((index) => used.has(index)).reverse();
  let position = 0;
  for (const [index, item] of after.entries()) {
    const [origin, here] = [origins[index], `${path}/${position}`];
    if (origin === undefined) {
      yield { op: 'add', path: here, value: item };
    } else {
      const found = waiting.lastIndexOf(origin);
      const distance = waiting.length - 1 - found;
      if (distance > 0) yield { op: 'move', from: `${path}/${position + distance}`, path: here };
      waiting.splice(found, 1);
      yield* changes(before[origin], item, here);
    }
    position += 1;
  }
}

/** For each item of `after`, its index in `before`: that of an equal item, else of one with its name, else of the next one that is left. */
function originsOf(before: readonly unknown[], after: readonly unknown[]): readonly (number | undefined)[] {
  const origins: (number | undefined)[] = after.map(() => undefined);
  const identities: ((item: unknown) => unknown)[] = [stringify, (item) => memberOf(item, 'name') ?? item, () => 0];
  for (const identify of identities) {
    const used = new Set(origins);
    const free = [...before.keys()].filter((index) => !used.has(index)).reverse();
    const candidates = Map.groupBy(free, (index) => identify(before[index]));
    for (const [index, item] of after.entries()) origins[index] ??= candidates.get(identify(item))?.pop();
  }
  return origins;
}
