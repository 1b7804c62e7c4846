/** The API server skips the rule of `immutable()` unless both values exist, so a user could remove the value and then set another. */
import type { ConversionProblem } from '../convert/convert-schema.ts';
import type { StructuralSchema, ValidationRule } from '../schema/structural-schema.ts';
import { celName, hasCelName, immutableRule } from './cel.ts';

/**
 * `root` with a rule on the parent of each immutable field of the spec that could be removed. The members of a union are merged by now,
 * so a change of the member cannot remove such a field either.
 *
 * A status is left alone: the operator replaces it as a whole, and could not write one that omits the field.
 */
export function withImmutableFieldsKept(
  root: StructuralSchema,
  prefix: string,
  problems: ConversionProblem[],
): StructuralSchema {
  const { status, ...others } = root.properties ?? {};
  const kept = withRemovalRules({ ...root, properties: others }, [], (keys) => {
    const problem = 'CEL cannot name this field, so no rule can keep it from being removed';
    const remedy =
      'Make it required or give it a default, and do not allow null; or rename it to letters, digits and _ . - /, with no leading digit';
    problems.push({ code: 'CRD_CEL', path: prefix + keys.join('.'), message: `${problem}. ${remedy}` });
  });
  return status === undefined ? kept : { ...kept, properties: { ...kept.properties, status } };
}

function withRemovalRules(
  schema: StructuralSchema,
  keys: readonly string[],
  reportName: (keys: readonly string[]) => void,
): StructuralSchema {
  const { properties, items, additionalProperties } = schema;
  const inner = (field: StructuralSchema, key: string): StructuralSchema =>
    withRemovalRules(field, [...keys, key], reportName);
  const fields = Object.entries(properties ?? {}).map(([name, field]) => [name, inner(field, name)] as const);
  const removable = removableFields(schema);
  for (const name of removable) if (!hasCelName(name)) reportName([...keys, name]);
  const rules = removable.filter(hasCelName).map(removalRule);
  return {
    ...schema,
    ...(properties && { properties: Object.fromEntries(fields) }),
    ...(items && { items: inner(items, '*') }),
    ...(additionalProperties && { additionalProperties: inner(additionalProperties, '*') }),
    ...(rules.length > 0 && { 'x-kubernetes-validations': [...(schema['x-kubernetes-validations'] ?? []), ...rules] }),
  };
}

/** For CEL, a field that is null is absent. */
function removableFields({ properties = {}, required = [] }: StructuralSchema): readonly string[] {
  return Object.entries(properties)
    .filter(([, field]) => field['x-kubernetes-validations']?.some(({ rule }) => rule === immutableRule))
    .filter(([name, field]) => field.nullable === true || (!required.includes(name) && field.default === undefined))
    .map(([name]) => name);
}

function removalRule(name: string): ValidationRule {
  return {
    rule: `!has(oldSelf.${celName(name)}) || has(self.${celName(name)})`,
    message: `${name} is immutable, and cannot be removed`,
  };
}
