/** A field that excludes other fields must exist, and must have no default. */
import { freeForm } from '../cel/cel.ts';
import type { ReportCrd } from '../crd-problem.ts';
import type { StructuralSchema, ValidationRule, ValueValidation } from '../schema/structural-schema.ts';
import { pruneValue } from '../schema/structural-value.ts';
import { childrenOf, listOf } from './schema-parts.ts';

export function checkExclusions(schema: StructuralSchema, path: string, reject: ReportCrd): void {
  const rules = listOf(schema['x-kubernetes-validations']) as readonly ValidationRule[];
  const restrictions = [schema, ...rules.flatMap((rule) => freeForm(rule) ?? [])];
  for (const name of new Set(restrictions.flatMap((restriction) => exclusiveNames(restriction, false)))) {
    if (schema.properties?.[name]?.default !== undefined) {
      const problem =
        'the API server always sets this default, and so rejects each alternative that excludes the field';
      reject('CRD_DEFAULT', `${path}.${name}`, `${problem}. Make the field optional, and apply the default in code`);
    } else if (isPruned(name, schema)) {
      reject(
        'CRD_CEL',
        path,
        `a rule names "${name}", which the schema does not have. Correct the name, or add the field`,
      );
    }
  }
  for (const child of childrenOf({ ...schema }))
    checkExclusions(child.schema as StructuralSchema, path + child.step, reject);
}

/** The fields that a `not` requires, and those that are a whole branch of a `oneOf`. */
function exclusiveNames(restriction: ValueValidation, isNegated: boolean): string[] {
  const { required = [], not, allOf = [], anyOf = [], oneOf = [] } = restriction;
  const ofBranches = oneOf.flatMap((branch) => (Object.keys(branch).length === 1 ? soleName(branch) : []));
  return [
    ...(isNegated ? required : ofBranches),
    ...[...allOf, ...anyOf, ...oneOf].flatMap((inner) => exclusiveNames(inner, isNegated)),
    ...(not === undefined ? [] : exclusiveNames(not, !isNegated)),
  ];
}

function soleName({ required = [] }: ValueValidation): string[] {
  return required.length === 1 ? required : [];
}

function isPruned(name: string, schema: StructuralSchema): boolean {
  return Object.keys(pruneValue({ [name]: true }, schema) as object).length === 0;
}
