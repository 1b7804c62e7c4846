/** Converts the result of an expression to JSON, for patches and apply configurations. */
import type { JsonValue } from '../schema/schema-node.ts';
import { setMember } from '../store/set-member.ts';
import type { JsonObject } from '../store/kube-object.ts';
import { CelError } from './cel-error.ts';
import {
  CelDuration,
  CelStruct,
  CelTimestamp,
  CelUint,
  type CelValue,
  isCelList,
  isCelMap,
  typeNameOf,
} from './cel-value.ts';
import { formatDuration, formatTimestamp } from './time-text.ts';

/** @throws CelError for values that JSON can't represent, and structs whose type belongs to another field. */
export function toJson(value: CelValue): JsonValue {
  if (value === null || typeof value === 'boolean' || typeof value === 'string') return value;
  if (typeof value === 'bigint') return Number(value);
  if (typeof value === 'number') {
    if (Number.isFinite(value)) return value;
    throw new CelError(`cannot convert ${value} to JSON`);
  }
  if (value instanceof CelUint) return Number(value.value);
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  if (value instanceof CelTimestamp) return formatTimestamp(value);
  if (value instanceof CelDuration) return formatDuration(value);
  if (isCelList(value)) return value.map((item) => toJson(item));
  if (isCelMap(value)) return membersToJson(value);
  if (value instanceof CelStruct) {
    for (const [name, member] of value.fields) checkType(member, `${value.type}.${name}`);
    return membersToJson(value.fields);
  }
  throw new CelError(`cannot convert a value of type ${typeNameOf(value)} to JSON`);
}

function membersToJson(members: Iterable<readonly [unknown, CelValue]>): JsonObject {
  const object: JsonObject = {};
  for (const [key, member] of members) setMember(object, String(key), toJson(member));
  return object;
}

/** A struct's type is named after its path: `Object.spec.template` is the field `template` of `Object.spec`. */
function checkType(value: CelValue, expected: string): void {
  if (value instanceof CelStruct && value.type !== expected) {
    const detail = `unexpected type name "${value.type}", expected "${expected}"`;
    throw new CelError(`type mismatch: ${detail}, which matches field name path from root Object type`);
  }
  if (value === null || typeof value !== 'object') return;
  if (isCelList(value)) for (const item of value) checkType(item, expected);
  else if (isCelMap(value)) for (const member of value.values()) checkType(member, expected);
}
