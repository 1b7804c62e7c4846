/** Compiles the source of an expression to a function of its variables. */
import { CelCompileError } from './cel-error.ts';
import { type CelType, dynType } from './cel-type.ts';
import type { CelValue } from './cel-value.ts';
import { type CheckedExpression, checkExpression } from './check-expression.ts';
import type { CostMeter } from './cost-meter.ts';
import { compileSteps } from './evaluate.ts';
import { parseExpression } from './parse-expression.ts';

/** @throws CelError, CelCostError */
export type Program = (variables: ReadonlyMap<string, CelValue>, meter: CostMeter) => CelValue;

export type CompiledExpression =
  | { readonly ok: true; readonly program: Program; readonly checked: CheckedExpression; readonly result: CelType }
  | { readonly ok: false; readonly problem: string };

export function compileProgram(source: string, variables: ReadonlyMap<string, CelType>): CompiledExpression {
  try {
    const checked = checkExpression(source, parseExpression(source), variables);
    return { ok: true, program: compileSteps(checked), checked, result: checked.types.get(checked.root) ?? dynType };
  } catch (error) {
    if (!(error instanceof CelCompileError)) throw error;
    return { ok: false, problem: `compilation failed: ${error.message}` };
  }
}
