/** Defaults, rules, extensions and refinements. A CRD has each of them once for a value, so those of every member must be there. */
import { ownField } from '../../own-field.ts';
import { sameJson } from '../../syntax/same-json.ts';
import { keyRules } from '../convert/convert-object.ts';
import { clientOnlyMark, type JsonSchema } from '../schema/schema-marks.ts';
import type { Loss, Place } from './loss.ts';
import { allMembersOf, childAt, childrenOf, fieldsOf, listOf, partsOf } from './schema-parts.ts';

export function lostSettings(outer: unknown, place: Place): Loss[] {
  return partsOf(outer, place.definitions).flatMap(({ schema, definitions }) => {
    const here = { ...place, definitions, isMember: place.isMember && schema === outer };
    const own = lostKeywords(schema, here).map((keyword) => ({ keyword, place: here }));
    const members = allMembersOf(schema);
    const ofMembers = members.flatMap((member) => lostSettings(member, { ...here, isMember: members.length > 1 }));
    const below = childrenOf(schema).flatMap(({ step, schema: inner }) => {
      const converted = childAt(place.converted, step);
      if (converted === undefined) return []; // `lostRestrictions` reports the whole child
      return lostSettings(inner, { path: place.path + step, converted, definitions, isMember: false });
    });
    return [...own, ...ofMembers, ...below];
  });
}

/** The other keywords restrict values. */
export function isSetting(keyword: string): boolean {
  return /^(default|additionalProperties|patternProperties|x-kubernetes-.*)$/.test(keyword);
}

function lostKeywords(schema: JsonSchema, place: Place): string[] {
  const lost = Object.keys(schema).filter((keyword) => isSetting(keyword) && !isKept(keyword, schema[keyword], place));
  const mark = schema['clientOnly'] === true ? undefined : clientOnlyMark(schema);
  return mark === undefined ? lost : [...lost, `Type.${mark}`];
}

function isKept(keyword: string, value: unknown, { converted, isMember }: Place): boolean {
  if (value === undefined || (value === false && keyword !== 'default')) return true;
  const hasRule = (rule: unknown): boolean =>
    listOf(converted['x-kubernetes-validations']).some((kept) => sameJson(kept, rule));
  switch (keyword) {
    case 'x-kubernetes-validations':
      return listOf(value).every(hasRule);
    case 'patternProperties':
      return Object.keys(fieldsOf(value)).flatMap(keyRules).every(hasRule);
    case 'additionalProperties':
      return value !== true || 'x-kubernetes-preserve-unknown-fields' in converted || keyword in converted;
    default: {
      // A setting beside a reference or a nullable type overrides the inner one on purpose.
      const kept = ownField(converted, keyword);
      return isMember ? sameJson(kept, value) : kept !== undefined;
    }
  }
}
