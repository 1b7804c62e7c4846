/**
 * The `matchConditions` of webhooks and policies: the last filter before they're invoked.
 *
 * @see
 * https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/#matching-requests-matchconditions
 */
import { boolType } from '../../cel/cel-type.ts';
import type { CelValue } from '../../cel/cel-value.ts';
import { isJsonObject, type JsonObject } from '../../store/kube-object.ts';
import {
  compileForRequest,
  ExpressionBudget,
  OutOfBudget,
  type RequestExpression,
} from '../../cel/request-expression.ts';
import { objectsAt, textAt } from '../../store/read-member.ts';

/** A quarter of a policy's cost budget. */
const conditionBudget = 2_500_000;

const compiled = new WeakMap<JsonObject, readonly RequestExpression[]>();

/** `owner` is a webhook, or the spec of a policy. The conditions of a policy may use `params`. */
export function conditionsOf(owner: JsonObject): readonly RequestExpression[] {
  let conditions = compiled.get(owner);
  if (conditions === undefined) {
    const params = isJsonObject(owner['paramKind']);
    conditions = objectsAt(owner, 'matchConditions').map((condition) =>
      compileForRequest(textAt(condition, 'expression'), [boolType], { params, authorizer: true }),
    );
    compiled.set(owner, conditions);
  }
  return conditions;
}

export type ConditionResult =
  | { readonly matches: boolean; readonly problem?: undefined }
  /** No condition is false, but not all are known to be true: the failure policy decides. */
  | { readonly matches: false; readonly problem: string };

export function checkConditions(
  conditions: readonly RequestExpression[],
  values: ReadonlyMap<string, CelValue>,
): ConditionResult {
  const budget = new ExpressionBudget(conditionBudget);
  const problems = new Set<string>();
  try {
    for (const condition of conditions) {
      const outcome = budget.evaluate(condition, values);
      if ('problem' in outcome) problems.add(outcome.problem);
      else if (outcome.value === false) return { matches: false };
    }
  } catch (error) {
    if (!(error instanceof OutOfBudget)) throw error;
    return { matches: false, problem: error.message };
  }
  if (problems.size === 0) return { matches: true };
  const [first = ''] = problems;
  return { matches: false, problem: problems.size === 1 ? first : `[${[...problems].join(', ')}]` };
}
