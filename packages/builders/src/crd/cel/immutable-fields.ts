/** The API server skips the rule of `immutable()` unless both values exist, so a user could remove the value and then set another. */
import type { StructuralSchema, ValidationRule } from '../schema/structural-schema.ts';
import { celName, immutableRule } from './cel.ts';

/**
 * `root` with a rule on the parent of each immutable field of the spec that could be removed. The members of a union are merged by now,
 * so a change of the member cannot remove such a field either.
 *
 * A status is left alone: the operator replaces it as a whole, and could not write one that omits the field.
 */
export function withImmutableFieldsKept(root: StructuralSchema): StructuralSchema {
  const { status, ...others } = root.properties ?? {};
  const kept = withRemovalRules({ ...root, properties: others });
  return status === undefined ? kept : { ...kept, properties: { ...kept.properties, status } };
}

function withRemovalRules(schema: StructuralSchema): StructuralSchema {
  const { properties, items, additionalProperties } = schema;
  const fields = Object.entries(properties ?? {}).map(([name, field]) => [name, withRemovalRules(field)] as const);
  const rules = removalRules(schema);
  return {
    ...schema,
    ...(properties && { properties: Object.fromEntries(fields) }),
    ...(items && { items: withRemovalRules(items) }),
    ...(additionalProperties && { additionalProperties: withRemovalRules(additionalProperties) }),
    ...(rules.length > 0 && { 'x-kubernetes-validations': [...(schema['x-kubernetes-validations'] ?? []), ...rules] }),
  };
}

/** For CEL, a field that is null is absent. */
function removalRules({ properties = {}, required = [] }: StructuralSchema): readonly ValidationRule[] {
  return Object.entries(properties)
    .filter(([, field]) => field['x-kubernetes-validations']?.some(({ rule }) => rule === immutableRule))
    .filter(([name, field]) => field.nullable === true || (!required.includes(name) && field.default === undefined))
    .map(([name]) => ({
      rule: `!has(oldSelf.${celName(name)}) || has(self.${celName(name)})`,
      message: `${name} is immutable, and cannot be removed`,
    }));
}
