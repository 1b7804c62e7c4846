/**
 * Kubernetes expands `$(NAME)` in an environment variable only if NAME is defined earlier in the list. A forward reference can be intentional,
 * because it resolves to a value from `envFrom`. A variable is therefore moved only if a merge has put it before a variable that it
 * references.
 */
import type { V1EnvVar } from '../gen/core/v1.ts';
import { isObject } from '../is-object.ts';
import { referencesIn } from '../syntax/variable-references.ts';
import type { Edit } from './edit.ts';
import { readAt } from './field-path.ts';

type Name = unknown;

/** Reorders `list` so that each reference that resolved in `former` still resolves. */
export function keepingReferences<V>(list: V[], former: readonly unknown[]): V[] {
  return list.reduceRight((ordered, variable) => {
    const name = nameOf(variable);
    const resolved = referencesOf(variable).filter((used) => precedes(former, used, name));
    return resolved.reduce((one, used) => movedBehind(one, name, used), ordered);
  }, list);
}

/**
 * Moves a typed call's variable after the variables that it references, if an earlier `.merge()` has set them. `typed` has the environment
 * variables that all builder calls have set.
 */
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

/** Moves the variable `name`, and those that depend on it, directly after `used`. A reference cycle is left unchanged. */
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
