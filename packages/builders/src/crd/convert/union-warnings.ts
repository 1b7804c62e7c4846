/** A union becomes one structural schema, which cannot keep every rule and default of its members. */
import type { StructuralSchema } from '../schema/structural-schema.ts';
import type { Conversion } from './conversion.ts';

type Place = 'intOrString' | 'oneOrMany' | 'tag';

const wholeDefault = 'Set it only on the whole union, with Type.Union(members, { default })';

/** By the part of a union that has lost a rule or a default. */
const remedies: Record<Place, { readonly rule: string; readonly default: string }> = {
  intOrString: { rule: 'Move it to the whole union, with withRules(union, cel(…))', default: wholeDefault },
  // This union has no type, so the API server accepts no rule on it.
  oneOrMany: { rule: 'Check the value with .validate() instead, or accept only the list', default: wholeDefault },
  tag: {
    rule: "Move it to the whole union, and name the tag, as in withRules(union, cel('self.type == oldSelf.type'))",
    default: 'Remove it, and set the tag with .defaults()',
  },
};

/** The union keeps only the value restrictions of `parts`. */
export function warnOfLostRules(
  place: Place,
  parts: readonly StructuralSchema[],
  path: string,
  { warn }: Conversion,
): void {
  if (parts.some((part) => part['x-kubernetes-validations'] !== undefined))
    warn(path, `the CRD cannot keep this rule of a union member. ${remedies[place].rule}`);
  if (parts.some((part) => part.default !== undefined))
    warn(path, `the CRD cannot keep this default of a union member. ${remedies[place].default}`);
}

/** Without a tag, code recognises a member by its keys, and a default adds its key to every member. */
export function warnOfUntaggedMembers(members: readonly StructuralSchema[], path: string, { warn }: Conversion): void {
  if (members.some(({ oneOf }) => oneOf !== undefined)) {
    warn(
      path,
      'the CRD cannot keep the oneOf of a member in a union without a tag. Give the members a literal tag, or use withRules(union, cel(…))',
    );
  }
  for (const [name, schema] of members.flatMap(({ properties = {} }) => Object.entries(properties))) {
    if (schema.default === undefined || members.every(({ properties }) => properties?.[name] !== undefined)) continue;
    warn(
      `${path}.${name}`,
      'the API server stores this default in every member of the union. Make the field optional and apply the default in code, or give the members a literal tag',
    );
  }
}
