/** Building blocks of defaulting: each returns its input untouched when there is nothing to fill in. */
import { isJsonObject, type JsonObject } from '../../store/kube-object.ts';
import type { JsonValue } from '../schema-node.ts';

/** These are pointers in Go, so `''` is a value, which validation rejects. */
const podCounts: ReadonlySet<string> = new Set(['maxSurge', 'maxUnavailable']);

/** Sets the fields that are absent, null or the empty string. */
export function fill(object: JsonObject, defaults: JsonObject): JsonObject {
  let out = object;
  for (const [name, value] of Object.entries(defaults)) {
    const given = object[name];
    if (given !== undefined && given !== null && (given !== '' || podCounts.has(name))) continue;
    if (out === object) out = { ...object };
    out[name] = value;
  }
  return out;
}

/** Changes a member that is an object; an absent one stays absent. */
export function changeObject(object: JsonObject, name: string, change: (member: JsonObject) => JsonObject): JsonObject {
  const member = object[name];
  if (!isJsonObject(member)) return object;
  const changed = change(member);
  return changed === member ? object : { ...object, [name]: changed };
}

/** Changes every object of a list member. */
export function changeEach(object: JsonObject, name: string, change: (item: JsonObject) => JsonObject): JsonObject {
  const list = object[name];
  if (!Array.isArray(list)) return object;
  let changed = false;
  const items: JsonValue[] = list.map((item) => {
    const next = isJsonObject(item) ? change(item) : item;
    changed ||= next !== item;
    return next;
  });
  return changed ? { ...object, [name]: items } : object;
}

/** Changes the object at a path of members. */
export function changeAt(
  object: JsonObject,
  path: readonly string[],
  change: (member: JsonObject) => JsonObject,
): JsonObject {
  const [first, ...rest] = path;
  if (first === undefined) return change(object);
  return changeObject(object, first, (member) => changeAt(member, rest, change));
}

export type Defaults = (object: JsonObject) => JsonObject;

/** By `group/Kind`, or `Kind` of the core group. */
export type DefaultsByKind = Readonly<Record<string, Defaults>>;

/** Defaults of the spec; an object without one stays as it is. */
export function onSpec(change: Defaults): Defaults {
  return (object) => changeObject(object, 'spec', change);
}
