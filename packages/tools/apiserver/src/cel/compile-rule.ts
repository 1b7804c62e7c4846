/**
 * One rule of `x-kubernetes-validations`, compiled against the schema that contains it.
 *
 * @see
 * https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/#validation-rules
 */
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';
import type { CelType } from './cel-type.ts';
import { compileProgram, type Program } from './compile-program.ts';
import { estimateCost } from './estimate-cost.ts';

/** A rule as written in its schema. */
export interface RuleText {
  readonly rule: string;
  readonly message: string;
  readonly messageExpression: string;
  readonly reason: string | undefined;
  readonly fieldPath: string;
  readonly optionalOldSelf: boolean | undefined;
}

export type CompiledProgram =
  | { readonly ok: true; readonly program: Program; readonly cost: number; readonly usesOldSelf: boolean }
  | { readonly ok: false; readonly problem: string };

export interface CompiledRule {
  readonly text: RuleText;
  readonly condition: CompiledProgram;
  /** Absent without messageExpression. */
  readonly message: CompiledProgram | undefined;
}

/** The rules written at a schema, not below it. */
export function rulesAt(schema: JsonObject): RuleText[] {
  const rules = schema['x-kubernetes-validations'];
  if (!Array.isArray(rules)) return [];
  return rules.filter((rule) => isJsonObject(rule)).map(readRule);
}

function readRule(rule: JsonObject): RuleText {
  const text = (name: string): string => (typeof rule[name] === 'string' ? rule[name] : '');
  return {
    rule: text('rule'),
    message: text('message'),
    messageExpression: text('messageExpression'),
    reason: typeof rule['reason'] === 'string' ? rule['reason'] : undefined,
    fieldPath: text('fieldPath'),
    optionalOldSelf: typeof rule['optionalOldSelf'] === 'boolean' ? rule['optionalOldSelf'] : undefined,
  };
}

export function compileRule(text: RuleText, self: CelType): CompiledRule {
  const oldSelf: CelType = text.optionalOldSelf === true ? { kind: 'optional', value: self } : self;
  const variables = new Map([
    ['self', self],
    ['oldSelf', oldSelf],
  ]);
  const condition = compileResult(text.rule, variables, 'bool', '');
  const message =
    text.messageExpression.trim() === ''
      ? undefined
      : compileResult(text.messageExpression, variables, 'string', 'messageExpression ');
  return { text, condition, message };
}

const wrongResults = {
  bool: 'cel expression must evaluate to a bool',
  string: 'messageExpression must evaluate to a string',
};

function compileResult(
  source: string,
  variables: ReadonlyMap<string, CelType>,
  result: 'bool' | 'string',
  subject: string,
): CompiledProgram {
  const compiled = compileProgram(source, variables);
  if (!compiled.ok) return { ok: false, problem: `${subject}${compiled.problem}` };
  if (compiled.result.kind !== result) return { ok: false, problem: wrongResults[result] };
  const { checked, program } = compiled;
  return { ok: true, program, cost: estimateCost(checked), usesOldSelf: checked.variables.has('oldSelf') };
}
