/** The options that `checkRecovery` and `checkSpecs` share. Pure. */
import { RuntimeError } from '@k8sop/runtime';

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
