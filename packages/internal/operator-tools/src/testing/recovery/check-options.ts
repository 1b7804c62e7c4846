/** Checks what callers pass to both `checkRecovery` and `checkSpecs`. */
import { warn } from '../own-warnings.ts';
import { RuntimeError } from '@k8sop/runtime';
import type { Outcome } from './cluster-history.ts';
import { unreadable } from './comparable-tree.ts';

/** Whether one of `patterns` is `name`, or its beginning up to a `separator`. */
export function selects(patterns: string | readonly string[] | undefined, name: string, separator: RegExp): boolean {
  return [patterns ?? []]
    .flat()
    .some((pattern) => name === pattern || (name.startsWith(pattern) && separator.test(name.charAt(pattern.length))));
}

/** @throws RuntimeError `OPTION_INVALID` unless `value` is a list of paths */
export function assertNames(option: string, value: unknown, example: string): void {
  if (Array.isArray(value) && value.every((path) => typeof path === 'string' && path !== '')) return;
  const message = `${option} is ${JSON.stringify(value)}; pass a list of paths, such as ['${example}']`;
  throw new RuntimeError('OPTION_INVALID', message);
}

/** @throws RuntimeError `OPTION_INVALID` unless `budget` is a number of runs */
export function assertBudget(check: string, budget: unknown): void {
  if (typeof budget === 'number' && budget >= 0) return;
  throw new RuntimeError('OPTION_INVALID', `${check}: budget is ${String(budget)}; pass a number of runs, or Infinity`);
}

/** Outside state that cannot be read would be equal in all runs. */
export function warnOfUnreadableResult(check: string, { state }: Outcome): void {
  if (!JSON.stringify(state['result'] ?? null).includes(unreadable)) return;
  const fix = 'return its data, or a function that returns the data, or give it a toJSON method';
  warn('K8SOP_UNREADABLE_RESULT', `${check} cannot compare an object in the result that has no public fields; ${fix}`);
}
