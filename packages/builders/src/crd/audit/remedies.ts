/** What to write instead of a keyword that a CRD lacks. */
import type { Loss } from './loss.ts';

const oneObject = 'Write one Type.Object with that option, and check the rest with cel()';
const oneUnion = 'Write one Type.Union of all members, each with a literal tag';

const byKeyword: ReadonlyMap<string, string> = new Map([
  [
    'default',
    'Set a default only on the whole union, with Type.Union(members, { default }); set a tag with .defaults()',
  ],
  [
    'x-kubernetes-validations',
    "Move the rule to the whole union, with withRules(union, cel(…)); for a tag, name it, as in cel('self.type == oldSelf.type')",
  ],
  ['additionalProperties', oneObject],
  ['additionalProperties: false', oneUnion],
  ['a nested union', oneUnion],
  [
    'oneOf',
    'Give objects a literal tag, or write one object with exactlyOneOf(); if a value may fit several members, write anyOf',
  ],
  ['uniqueItems', 'Set it on a Type.Array, with minItems and maxItems in place of a tuple'],
  ['enum', 'Write a Type.Union of literals'],
  ['const', 'Write a Type.Union of literals'],
  ['Type.Refine', 'Check the value with pattern, cel() or .validate()'],
  ['Type.Codec', 'Convert the value in code'],
]);

export function remedyFor({ keyword, place: { converted, isMember } }: Loss): string {
  const isUntyped = converted.type === undefined && converted['x-kubernetes-preserve-unknown-fields'] === true;
  if (isUntyped && converted.items === undefined)
    return `x-kubernetes-preserve-unknown-fields on a union or an intersection turns off its validation. ${oneObject}`;
  // The API server accepts no CEL rule on `string | string[]`.
  if (isUntyped && keyword !== 'default') return 'Check the value with .validate(), or accept only the list';
  const remedy = byKeyword.get(keyword);
  if (remedy !== undefined) return remedy;
  if (converted.enum !== undefined) return 'List only the values that meet the restriction';
  if (isMember && converted.type === 'object') return 'Give the members a literal tag, or use withRules(union, cel(…))';
  return 'Check the value with cel() or .validate(), or set the keyword on a plain type, such as a member that is not an object';
}
