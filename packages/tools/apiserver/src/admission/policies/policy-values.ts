/** The CEL variables of a policy: the request, its namespace, the parameter, and the policy's own variables. */
import { CelCostError, CelError } from '../../cel/cel-error.ts';
import type { CelKey, CelValue } from '../../cel/cel-value.ts';
import type { PolicyVariable } from '../../cel/policy-expressions.ts';
import type { ExpressionBudget } from '../../cel/request-expression.ts';
import type { KubeObject } from '../../store/kube-object.ts';
import type { AdmissionRequest, Cluster } from '../match/admission-request.ts';
import { namespaceObject } from '../match/match-request.ts';
import { celValue } from '../match/request-values.ts';

/** Adds `namespaceObject` and `variables` to the `values` that match conditions see. */
export function policyValues(
  cluster: Cluster,
  { served, namespace }: AdmissionRequest,
  values: ReadonlyMap<string, CelValue>,
  variables: readonly PolicyVariable[],
  budget: ExpressionBudget,
): Map<string, CelValue> {
  const all = new Map(values);
  const around = served.qualifiedName === 'namespaces' ? undefined : namespaceObject(cluster, namespace);
  all.set('namespaceObject', celValue(around));
  all.set('variables', new LazyVariables(variables, all, budget));
  return all;
}

export function withParameter(values: Map<string, CelValue>, parameter: KubeObject | undefined): Map<string, CelValue> {
  return values.set('params', celValue(parameter));
}

/** Each variable is evaluated once, on first use. */
class LazyVariables extends Map<CelKey, CelValue> {
  readonly #variables: ReadonlyMap<CelKey, PolicyVariable>;
  readonly #values: ReadonlyMap<string, CelValue>;
  readonly #budget: ExpressionBudget;

  constructor(variables: readonly PolicyVariable[], values: ReadonlyMap<string, CelValue>, budget: ExpressionBudget) {
    super();
    this.#variables = new Map(variables.map((variable) => [variable.name, variable]));
    this.#values = values;
    this.#budget = budget;
  }

  override get(name: CelKey): CelValue | undefined {
    const variable = this.#variables.get(name);
    if (variable === undefined) return undefined;
    if (!super.has(name)) super.set(name, this.#evaluate(variable));
    return super.get(name);
  }

  override has(name: CelKey): boolean {
    return this.#variables.has(name);
  }

  /** @throws CelError, OutOfBudget */
  #evaluate({ name, expression: { compiled } }: PolicyVariable): CelValue {
    if (!compiled.ok) throw new CelError(`composited variable "${name}" fails to compile: ${compiled.problem}`);
    try {
      return this.#budget.run(compiled.program, this.#values);
    } catch (error) {
      if (!(error instanceof CelError || error instanceof CelCostError)) throw error;
      throw new CelError(`composited variable "${name}" fails to evaluate: ${error.message}`);
    }
  }
}
