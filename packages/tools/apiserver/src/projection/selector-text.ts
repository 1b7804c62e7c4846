/** Label selectors as strings: `app=web,tier in (a,b)`, sorted by key. */
import { formatSelector } from '@k8sop/builders/internal/syntax';
import type { JsonValue } from '../schema/schema-node.ts';
import { isJsonObject } from '../store/kube-object.ts';

/** Formats a `LabelSelector` or a plain map of labels; '' when it has no terms. */
export function selectorText(selector: JsonValue | undefined): string {
  if (!isJsonObject(selector)) return '';
  const isPlain = Object.values(selector).every((value) => typeof value === 'string');
  return formatSelector(isPlain ? { matchLabels: selector as Record<string, string> } : selector);
}
