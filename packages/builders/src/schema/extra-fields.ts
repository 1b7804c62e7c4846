/** Finds the fields of an object that its type definition does not have. */
import type { Problem } from '../builder-error.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { closest } from './closest.ts';
import { type FindDefinition, typeOfKind } from './definitions.ts';

/** Ordered by path; none for kinds that `find` does not know. */
export function extraFields(object: KubeObject, find: FindDefinition): readonly Problem[] {
  const problems: Problem[] = [];
  visit(object, typeOfKind(object.apiVersion, object.kind), '', problems, find);
  return problems.toSorted((a, b) => (a.path < b.path ? -1 : 1));
}

function visit(value: unknown, type: string, path: string, problems: Problem[], find: FindDefinition): void {
  if (typeof value !== 'object' || value === null) return;
  if (type.startsWith('[') && Array.isArray(value)) {
    for (const [index, item] of value.entries()) visit(item, type.slice(1), `${path}[${index}]`, problems, find);
  }
  if (type.startsWith('{')) {
    for (const [key, item] of Object.entries(value)) visit(item, type.slice(1), `${path}.${key}`, problems, find);
  }
  const fields = Array.isArray(value) ? undefined : find(type)?.fields;
  if (fields === undefined) return;
  for (const [name, child] of Object.entries(value)) {
    const at = path === '' ? name : `${path}.${name}`;
    const field = fields.get(name);
    if (field !== undefined) visit(child, field.type, at, problems, find);
    else problems.push({ code: 'UNKNOWN_FIELD', path: at, message: noField(name, [...fields.keys()]) });
  }
}

/** The message for a field that is none of the `known` ones. */
export function noField(name: string, known: readonly string[]): string {
  const near = closest(name, known);
  return near === undefined ? `there is no field "${name}"` : `there is no field "${name}"; did you mean "${near}"?`;
}
