/**
 * Kubernetes expands `$(NAME)` only if NAME precedes the variable. A forward reference may still be meant: it gets the value of
 * `envFrom`. So a variable moves only where a merge has broken its reference.
 */
import type { V1EnvVar } from '../gen/core/v1.ts';
import { isObject } from '../is-object.ts';
import { referencesIn } from '../syntax/variable-references.ts';
import type { Edit } from './edit.ts';
import { readAt } from './field-path.ts';

type Name = unknown;

/** `list` in an order that resolves each reference which the order of `former` resolves. */
export function keepingReferences<V>(list: V[], former: readonly unknown[]): V[] {
  return list.reduceRight((ordered, variable) => {
    const name = nameOf(variable);
    const resolved = referencesOf(variable).filter((used) => precedes(former, used, name));
    return resolved.reduce((one, used) => movedBehind(one, name, used), ordered);
  }, list);
}

/** `list`, in which each variable of a call follows those that an earlier `.merge()` has named. `typed` has the variables of all calls. */
export function behindMergedVariables<T extends { env?: V1EnvVar[] }>(
  list: V1EnvVar[],
  typed: readonly V1EnvVar[],
  edits: readonly Edit<T>[],
): V1EnvVar[] {
  let ordered = list;
  for (const { patch = {}, fields } of edits) {
    const merged = readAt(patch, ['env']);
    if (!Array.isArray(merged)) continue;
    for (const variable of typed.slice(fields.env?.length).toReversed()) {
      const finished = list[indexOf(list, variable.name)];
      for (const used of referencesOf(variable)) {
        if (indexOf(merged, used) < 0 || !referencesOf(finished).includes(used)) continue;
        ordered = movedBehind(ordered, variable.name, used);
      }
    }
  }
  return ordered;
}

/** Moves `name` directly behind `used`, with the variables that depend on it. Variables that refer to each other stay. */
function movedBehind<V>(list: V[], name: Name, used: string): V[] {
  if (!precedes(list, name, used)) return list;
  const end = indexOf(list, used) + 1;
  const moved = new Set([name]);
  for (const variable of list.slice(indexOf(list, name), end)) {
    if (referencesOf(variable).some((one) => moved.has(one))) moved.add(nameOf(variable));
  }
  if (moved.has(used)) return list;
  const isMoved = (variable: V): boolean => moved.has(nameOf(variable));
  const start = list.slice(0, end);
  return [...start.filter((variable) => !isMoved(variable)), ...start.filter(isMoved), ...list.slice(end)];
}

function precedes(list: readonly unknown[], first: Name, second: Name): boolean {
  const index = indexOf(list, first);
  return index >= 0 && index < indexOf(list, second);
}

function indexOf(list: readonly unknown[], name: Name): number {
  return list.findIndex((variable) => nameOf(variable) === name);
}

function nameOf(variable: unknown): Name {
  return isObject(variable) ? variable['name'] : undefined;
}

function referencesOf(variable: unknown): readonly string[] {
  return isObject(variable) && typeof variable['value'] === 'string' ? referencesIn(variable['value']) : [];
}
