/** `fieldPath` of a rule: names of fields below the rule's schema, as `.a.b` or `['a']['b']`, without list indexes. */
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';

const step = /^(?:\.([^.[\]]+)|\['((?:\\.|[^'\\])*)'\])/;

export interface FieldAt {
  /** In the notation of field errors. */
  readonly path: string;
  readonly schema: JsonObject;
}

/** `undefined` when the schema has no such field. */
export function resolveFieldPath(path: string, schema: JsonObject): FieldAt | undefined {
  let rest = path;
  let at: JsonObject = schema;
  let shown = '';
  while (rest !== '') {
    const match = step.exec(rest);
    if (match === null) return undefined;
    rest = rest.slice(match[0].length);
    const name = match[1] ?? (match[2] ?? '').replaceAll(/\\(.)/g, '$1');
    const properties = at['properties'];
    const child = isJsonObject(properties) ? ownMember(properties, name) : at['additionalProperties'];
    if (!isJsonObject(child)) return undefined;
    shown = isJsonObject(properties) ? (shown === '' ? name : `${shown}.${name}`) : `${shown}[${name}]`;
    at = child;
  }
  return { path: shown, schema: at };
}

function ownMember(object: JsonObject, name: string): JsonObject[string] | undefined {
  return Object.hasOwn(object, name) ? object[name] : undefined;
}
