/** Restrictions of values. A restriction is kept if every value that the CRD accepts meets it. */
import { sameJson } from '../../syntax/same-json.ts';
import { documentationKeywords, strippedKeywords } from '../convert/keyword.ts';
import { type JsonSchema, listedValues } from '../schema/schema-marks.ts';
import { areDisjoint } from './disjoint.ts';
import { casesOf, type Facts, factsAt, factsOf, valuesOf } from './facts.ts';
import { implies } from './implies.ts';
import type { Loss, Place } from './loss.ts';
import { isSetting } from './lost-settings.ts';
import { allMembersOf, type Child, childAt, childrenOf, fieldsOf, listOf, membersOf, partsOf } from './schema-parts.ts';

/** Keywords whose schemas are compared one by one, and keywords that restrict nothing. */
const structure = /^(\$ref|allOf|anyOf|oneOf|properties|items|additionalItems|nullable|externalDocs)$/;

/** The losses of each child, by its schema in the CRD. Nested unions would otherwise take exponential time. */
const compared = new WeakMap<object, Map<unknown, Loss[]>>();

export function lostRestrictions(outer: unknown, place: Place, facts: Facts = factsOf(place.converted)): Loss[] {
  return partsOf(outer, place.definitions).flatMap(({ schema, definitions }) => {
    const here = { ...place, definitions };
    return [
      ...lostKeywords(schema, here, facts).map((keyword) => ({ keyword, place: here })),
      ...lostOfUnion(membersOf(schema, 'anyOf'), here, facts),
      ...lostOfUnion(membersOf(schema, 'oneOf'), here, facts),
      ...childrenOf(schema).flatMap((child) => lostOfChild(child, here, facts)),
    ];
  });
}

function lostKeywords(schema: JsonSchema, place: Place, facts: Facts): string[] {
  const restrictions = { ...schema, ...('required' in schema && { required: requiredOf(schema, place) }) };
  const lost = Object.keys(restrictions).filter(
    (keyword) => restricts(keyword, schema[keyword], place) && !implies(facts, keyword, restrictions),
  );
  const isOneOfLost = canOverlap(membersOf(schema, 'oneOf'), place) && !implies(facts, 'oneOf', schema);
  return isOneOfLost ? [...lost, 'oneOf'] : lost;
}

function restricts(keyword: string, value: unknown, { isMember }: Place): boolean {
  if (structure.test(keyword) || isSetting(keyword)) return false;
  if (strippedKeywords.has(keyword) || documentationKeywords.has(keyword)) return false;
  // The width of an integer beside a string is that of Kubernetes' IntOrString.
  if (keyword === 'format') return value !== 'int-or-string' && value !== 'int64' && !(value === 'int32' && isMember);
  return value !== undefined && (value !== false || keyword === 'const');
}

/** A property with a default is never missing. */
function requiredOf(schema: JsonSchema, { converted }: Place): string[] {
  const names = listOf(schema['required']).map(String);
  return names.filter((name) => converted.properties?.[name]?.default === undefined);
}

function canOverlap(members: readonly JsonSchema[], { definitions }: Place): boolean {
  return members.some((one, index) => members.slice(0, index).some((other) => !areDisjoint(one, other, definitions)));
}

function lostOfChild({ keyword, step, schema }: Child, place: Place, facts: Facts): Loss[] {
  const converted = childAt(place.converted, step);
  if (converted === undefined || schema === false) return [{ keyword, place }];
  if (sameJson(schema, converted)) return []; // most of a large built-in type
  const inner = { ...place, path: place.path + step, converted, isMember: false };
  const known = factsAt(facts, step);
  if (known.length > factsOf(converted).length) return lostRestrictions(schema, inner, known);
  const bySchema = compared.get(converted) ?? new Map<unknown, Loss[]>();
  const losses = bySchema.get(schema) ?? lostRestrictions(schema, inner);
  compared.set(converted, bySchema.set(schema, losses));
  return losses;
}

/**
 * A union is kept if the CRD implies one member, or if each of the CRD's cases does. Otherwise the closest member names the losses.
 *
 * The members' `literals` are collected once for all cases. Comparing each value with each member would take cubic time.
 */
function lostOfUnion(
  members: readonly JsonSchema[],
  place: Place,
  facts: Facts,
  literals: ReadonlySet<unknown> = new Set(members.flatMap(literalsOf)),
): Loss[] {
  if (members.length < 2) return members.flatMap((member) => lostRestrictions(member, place, facts));
  if (valuesOf(facts)?.every((value) => literals.has(value))) return [];
  const splits = casesOf(facts).map((cases) => cases.flatMap((one) => lostOfUnion(members, place, one, literals)));
  if (splits.some((losses) => losses.length === 0)) return [];
  const possible = possibleMembers(members, place, facts);
  const names = place.isMember
    ? Object.keys(place.converted.properties ?? {})
    : members.flatMap((member) => namesIn(member, place.definitions));
  const ofMembers = (possible.length > 0 ? possible : members).map((member) => [
    ...lostRestrictions(member, { ...place, isMember: true }, facts),
    ...(admitsForeignField(member, names, facts) ? [{ keyword: 'additionalProperties: false', place }] : []),
  ]);
  const losses = shortest(ofMembers);
  if (losses.length > 0 && splits.length > 0) return shortest(splits);
  const isTagLost = place.isMember && losses.some((loss) => loss.keyword === 'const' && loss.place.path !== place.path);
  return isTagLost ? [{ keyword: 'a nested union', place }] : losses;
}

/** Values that certainly fit `schema`: those of a literal, of an enum, or of a union of such, if nothing else restricts them. */
function literalsOf(schema: JsonSchema): unknown[] {
  const isAnnotation = (keyword: string): boolean =>
    strippedKeywords.has(keyword) || documentationKeywords.has(keyword);
  const [keyword, ...further] = Object.keys(schema).filter((one) => one !== 'type' && !isAnnotation(one));
  if (further.length > 0) return [];
  const values = keyword === 'anyOf' ? membersOf(schema, 'anyOf').flatMap(literalsOf) : (listedValues(schema) ?? []);
  return values.filter((value) => schema['type'] === undefined || schema['type'] === typeof value);
}

/** The members that a value with these facts may fit. */
function possibleMembers(members: readonly JsonSchema[], { definitions }: Place, facts: Facts): JsonSchema[] {
  const values = valuesOf(facts);
  return members.filter((member) => {
    const listed = listedValues(member);
    if (values !== undefined && listed !== undefined) return listed.some((value) => values.includes(value));
    return !facts.some((fact) => areDisjoint(member, fact, definitions));
  });
}

/** The API server prunes unknown fields, but it knows `names`: the fields of this union, and of the unions around it. */
function admitsForeignField(member: JsonSchema, names: readonly string[], facts: Facts): boolean {
  if (member['additionalProperties'] !== false || member['properties'] === undefined) return false;
  const excluded = facts.flatMap(({ not }) => not?.anyOf ?? []).flatMap(({ required = [] }) => required);
  const harmless = new Set([...Object.keys(fieldsOf(member['properties'])), ...excluded]);
  return names.some((name) => !harmless.has(name));
}

/** The fields of an object, also those of its parts and members. */
function namesIn(object: JsonSchema, outer: JsonSchema): string[] {
  return partsOf(object, outer).flatMap(({ schema, definitions }) => [
    ...Object.keys(fieldsOf(schema['properties'])),
    ...allMembersOf(schema).flatMap((member) => namesIn(member, definitions)),
  ]);
}

function shortest(lists: readonly Loss[][]): Loss[] {
  return lists.reduce((best, list) => (list.length < best.length ? list : best));
}
