/** The labels for which a selector or a map got `undefined`. Its output has no trace of them. */
import { isObject } from '../is-object.ts';

/** The key of a label; `''` if a call got no key; `undefined` if a selector began without its whole map, which any other label repairs. */
export type MissingLabel = string | undefined;

const byBuilder = new WeakMap<object, readonly MissingLabel[]>();

/** The missing labels of a builder, a plain selector or a record. */
export function missingLabelsOf(selector: unknown): readonly MissingLabel[] {
  if (selector === undefined) return [undefined];
  if (!isObject(selector)) return [];
  const noted = byBuilder.get(selector);
  if (noted !== undefined) return noted;
  const { matchLabels, matchExpressions, ...labels } = selector;
  const missing = Object.keys(labels).filter((key) => labels[key] === undefined);
  if (matchLabels !== undefined) return [...missing, ...missingLabelsOf(matchLabels)];
  const lacksExpressions = Object.hasOwn(selector, 'matchExpressions') && matchExpressions === undefined;
  return Object.hasOwn(selector, 'matchLabels') || lacksExpressions ? [...missing, undefined] : missing;
}

/** Records the missing labels of a new builder, or of its plain output. */
export function noteMissingLabels(builder: object, missing: readonly MissingLabel[]): void {
  if (missing.length > 0) byBuilder.set(builder, [...new Set(missing)]);
}
