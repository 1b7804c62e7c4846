/** The labels for which a selector or a map got `undefined`. Its output has no trace of them. */
import { isObject } from '../is-object.ts';

/** The key of a label, or `undefined` if the key, or a whole map of labels, was missing. */
export type MissingLabel = string | undefined;

const byBuilder = new WeakMap<object, readonly MissingLabel[]>();

/** The missing labels of a builder, a plain selector or a record. */
export function missingLabelsOf(selector: unknown): readonly MissingLabel[] {
  if (selector === undefined) return [undefined];
  if (!isObject(selector)) return [];
  return byBuilder.get(selector) ?? Object.entries(selector).flatMap(missingInEntry);
}

function missingInEntry([key, value]: readonly [string, unknown]): readonly MissingLabel[] {
  if (key === 'matchLabels' || key === 'matchExpressions') return missingLabelsOf(value);
  return value === undefined ? [key] : [];
}

/** Records the missing labels of a new builder. */
export function noteMissingLabels(builder: object, missing: readonly MissingLabel[]): void {
  if (missing.length > 0) byBuilder.set(builder, [...new Set(missing)]);
}
