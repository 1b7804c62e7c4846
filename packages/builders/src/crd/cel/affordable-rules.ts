/**
 * Rules such as that of `exactlyOneOf()` have a schema equivalent that costs nothing. The schema replaces a rule that runs so often that
 * the API server could reject the CRD for its cost. Elsewhere the rule stays, because its message is clearer.
 */
import { freeForm } from './cel.ts';
import { ruleCost } from './rule-cost.ts';
import type { StructuralSchema } from '../schema/structural-schema.ts';
import { countOf, multiplied, valueSize } from './value-size.ts';

/** A tenth of the cost limit of one rule, which leaves room for several rules. */
const affordableCost = 1_000_000;

/** `schema` with affordable rules; `times` counts how many of its values one object can have, undefined without bound. */
export function withAffordableRules(schema: StructuralSchema, times: number | undefined): StructuralSchema {
  const result = { ...schema };
  if (schema.properties !== undefined) {
    const entries = Object.entries(schema.properties);
    result.properties = Object.fromEntries(entries.map(([name, child]) => [name, withAffordableRules(child, times)]));
  }
  if (schema.additionalProperties !== undefined) {
    const count = multiplied(times, schema.maxProperties);
    result.additionalProperties = withAffordableRules(schema.additionalProperties, count);
  }
  if (schema.items !== undefined) result.items = withAffordableRules(schema.items, multiplied(times, schema.maxItems));
  return replaceRules(result, times);
}

function replaceRules(schema: StructuralSchema, times: number | undefined): StructuralSchema {
  const { 'x-kubernetes-validations': rules = [], ...rest } = schema;
  const self = rules.some((rule) => freeForm(rule) !== undefined) ? valueSize(schema) : undefined;
  if (self === undefined) return schema;
  const isExpensive = (rule: string): boolean => ruleCost(rule, self) * countOf(self, times) > affordableCost;
  const replaced = rules.filter((rule) => freeForm(rule) !== undefined && isExpensive(rule.rule));
  if (replaced.length === 0) return schema;
  const kept = rules.filter((rule) => !replaced.includes(rule));
  return {
    ...rest,
    ...(kept.length > 0 && { 'x-kubernetes-validations': kept }),
    allOf: [...(schema.allOf ?? []), ...replaced.flatMap((rule) => freeForm(rule) ?? [])],
  };
}
