/**
 * Validates a value against the CEL rules of its schema. All rules share a cost budget and each call has a limit;
 * exceeding either stops validation with an error.
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { FieldError } from '../schema/field-error.ts';
import {
  duplicate,
  duplicateWithoutValue,
  forbidden,
  invalidValue,
  invalidWithoutValue,
  required,
} from '../schema/field-errors.ts';
import type { JsonValue } from '../schema/schema-node.ts';
import { isJsonObject } from '../store/kube-object.ts';
import { textAt } from '../store/read-member.ts';
import { CelCostError, CelError } from './cel-error.ts';
import { CelOptional, type CelValue } from './cel-value.ts';
import type { CompiledProgram, CompiledRule, RuleText } from './compile-rule.ts';
import { CostMeter } from './cost-meter.ts';
import { resolveFieldPath } from './field-path.ts';
import type { RuleTree } from './rule-tree.ts';
import { SchemaValues } from './schema-value.ts';

/** Kubernetes' budget for one object, about a second of work, and its limit for one rule. */
const objectBudget = 10_000_000;
const callLimit = 1_000_000;
const maxMessageBytes = 5 * 1024;

/**
 * `old` is the stored value in an update. Transition rules read it as `oldSelf`, and errors in unchanged parts are
 * ratcheted.
 */
export function ruleErrors(tree: RuleTree, value: JsonValue, old: JsonValue | undefined): FieldError[] {
  const run = new RuleRun();
  try {
    run.visit(tree, { value, old, path: '', unchanged: false });
  } catch (error) {
    if (!(error instanceof BudgetExhausted)) throw error;
  }
  return run.errors;
}

/** Stops validation; the last error gives the reason. */
class BudgetExhausted extends Error {}

interface Place {
  readonly value: JsonValue;
  /** The correlated stored value; `undefined` when there is none. */
  readonly old: JsonValue | undefined;
  readonly path: string;
  /** True inside a value that the update didn't change. */
  readonly unchanged: boolean;
}

class RuleRun {
  readonly errors: FieldError[] = [];
  readonly #values = new SchemaValues();
  #budget = objectBudget;

  visit(tree: RuleTree, place: Place, mayRatchet = true): void {
    const { value, old } = place;
    if (value === null) return;
    const unchanged = place.unchanged || (mayRatchet && old !== undefined && sameJson(value, old));
    const here = { ...place, old: old === null ? undefined : old, unchanged };
    if (tree.rules.length > 0) this.#applyRules(tree, here);
    for (const part of tree.allOf) this.visit(part, here, false);
    if (Array.isArray(value)) this.#visitItems(tree, here, value);
    else if (isJsonObject(value)) this.#visitMembers(tree, here);
  }

  #visitItems({ items, schema }: RuleTree, place: Place, list: readonly JsonValue[]): void {
    if (items === undefined) return;
    const findOld = oldItemFinder(place.old, schema['x-kubernetes-list-map-keys'], schema['x-kubernetes-list-type']);
    list.forEach((value, index) => {
      this.visit(items, { ...place, value, old: findOld(value), path: `${place.path}[${index}]` });
    });
  }

  #visitMembers({ properties, additionalProperties }: RuleTree, place: Place): void {
    const { value, path } = place;
    if (!isJsonObject(value)) return;
    const old = isJsonObject(place.old) ? place.old : undefined;
    for (const [name, member] of Object.entries(value)) {
      const known = properties.get(name);
      const tree = known ?? additionalProperties;
      if (tree === undefined) continue;
      const at = known === undefined ? `${path}[${name}]` : path === '' ? name : `${path}.${name}`;
      this.visit(tree, {
        ...place,
        value: member,
        old: old !== undefined && Object.hasOwn(old, name) ? old[name] : undefined,
        path: at,
      });
    }
  }

  #applyRules(tree: RuleTree, place: Place): void {
    if (this.#budget <= 0) this.#stop(tree, place.path, exhausted);
    const self = this.#convert(place.value, tree, place.path);
    if (self === undefined) return;
    const old = place.old === undefined ? undefined : this.#convertOld(place.old, tree);
    for (const rule of tree.rules) this.#applyRule(rule, tree, place, self, old);
  }

  /** `undefined`, with an error for the path, when the value doesn't fit its schema. */
  #convert(value: JsonValue, tree: RuleTree, path: string): CelValue | undefined {
    try {
      return this.#values.convert(value, tree.schema, tree.isRoot);
    } catch (error) {
      if (!(error instanceof CelError)) throw error;
      this.errors.push(failure(tree, path, error.message));
      return undefined;
    }
  }

  /** A stored value that doesn't fit the current schema counts as absent. */
  #convertOld(value: JsonValue, tree: RuleTree): CelValue | undefined {
    try {
      return this.#values.convert(value, tree.schema, tree.isRoot);
    } catch (error) {
      if (!(error instanceof CelError)) throw error;
      return undefined;
    }
  }

  #applyRule(rule: CompiledRule, tree: RuleTree, place: Place, self: CelValue, old: CelValue | undefined): void {
    const { condition, text } = rule;
    if (!condition.ok) {
      this.errors.push(failure(tree, place.path, `rule compile error: ${condition.problem}`));
      return;
    }
    if (condition.usesOldSelf && old === undefined && text.optionalOldSelf !== true) return;
    const variables = new Map([['self', self]]);
    if (text.optionalOldSelf === true)
      variables.set('oldSelf', old === undefined ? CelOptional.none : new CelOptional(old));
    else if (old !== undefined) variables.set('oldSelf', old);
    const outcome = this.#evaluate(condition, variables);
    if (this.#budget < 0) this.#stop(tree, place.path, exhausted);
    if (outcome.problem !== undefined) this.#failed(outcome.problem, text, tree, place.path);
    else if (outcome.value !== true && (condition.usesOldSelf || !place.unchanged)) {
      this.errors.push(this.#violation(rule, tree, place, variables));
    }
  }

  #evaluate(
    program: Extract<CompiledProgram, { ok: true }>,
    variables: ReadonlyMap<string, CelValue>,
  ): { value?: CelValue; problem?: Error } {
    const meter = new CostMeter(callLimit);
    try {
      return { value: program.program(variables, meter) };
    } catch (error) {
      if (!(error instanceof CelError || error instanceof CelCostError)) throw error;
      return { problem: error };
    } finally {
      this.#budget -= Math.ceil(meter.spent);
    }
  }

  #failed(problem: Error, text: RuleText, tree: RuleTree, path: string): void {
    const rule = shownRule(text);
    if (problem instanceof CelCostError) {
      this.#stop(
        tree,
        path,
        `'${problem.message}': no further validation rules will be run due to call cost exceeds limit for rule: ${rule}`,
      );
    }
    const detail = problem.message.startsWith('no such overload')
      ? `'${problem.message}': call arguments did not match a supported operator, function or macro signature for rule: ${rule}`
      : `${problem.message} evaluating rule: ${rule}`;
    this.errors.push(failure(tree, path, detail));
  }

  #violation(rule: CompiledRule, tree: RuleTree, place: Place, variables: ReadonlyMap<string, CelValue>): FieldError {
    const { text } = rule;
    const { path, value } = place;
    const isScalar = !isJsonObject(value) && !Array.isArray(value);
    const field = text.fieldPath === '' ? '' : (resolveFieldPath(text.fieldPath, tree.schema)?.path ?? '');
    const at = shown(field === '' ? path : path === '' ? field : `${path}.${field}`);
    const detail = this.#message(rule, variables) ?? (text.message.trim() || `failed rule: ${shownRule(text)}`);
    switch (text.reason ?? '') {
      case 'FieldValueForbidden':
        return forbidden(at, detail);
      case 'FieldValueRequired':
        return required(at, detail);
      case 'FieldValueDuplicate':
        return isScalar ? duplicate(at, value) : duplicateWithoutValue(at);
      default:
        return isScalar ? invalidValue(at, value, detail) : invalidWithoutValue(at, detail);
    }
  }

  /** A message expression that fails, or gives an empty, too long or multi-line string, is ignored. */
  #message({ message }: CompiledRule, variables: ReadonlyMap<string, CelValue>): string | undefined {
    if (message?.ok !== true) return undefined;
    const { value } = this.#evaluate(message, variables);
    if (typeof value !== 'string') return undefined;
    const text = value.trim();
    return text === '' || text.includes('\n') || Buffer.byteLength(text) > maxMessageBytes ? undefined : text;
  }

  #stop(tree: RuleTree, path: string, detail: string): never {
    this.errors.push(failure(tree, path, detail));
    throw new BudgetExhausted();
  }
}

const exhausted = 'validation failed due to running out of cost budget, no further validation rules will be run';

/** A rule that can't be evaluated: Kubernetes shows the type in place of the value. */
function failure({ schema, isRoot }: RuleTree, path: string, detail: string): FieldError {
  return invalidValue(shown(path), isRoot ? 'object' : textAt(schema, 'type'), detail);
}

function shown(path: string): string {
  return path === '' ? '<nil>' : path;
}

function shownRule({ message, rule }: RuleText): string {
  return message === '' ? rule.trim() : message.trim();
}

/** Correlates an item with its stored counterpart: by its keys in associative lists, and not at all in other lists. */
function oldItemFinder(
  old: JsonValue | undefined,
  keys: JsonValue | undefined,
  listType: JsonValue | undefined,
): (item: JsonValue) => JsonValue | undefined {
  if (!Array.isArray(old) || listType !== 'map' || !Array.isArray(keys)) return () => undefined;
  const identity = (item: JsonValue): string | undefined =>
    isJsonObject(item)
      ? JSON.stringify(keys.map((key) => (typeof key === 'string' ? (item[key] ?? null) : null)))
      : undefined;
  const known = new Map(old.map((item) => [identity(item), item]));
  return (item) => known.get(identity(item));
}
