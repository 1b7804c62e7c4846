/** Rules of label selectors, and whether one matches a set of labels. */
import { matchesSelector } from '@k8sop/builders/internal/syntax';
import { isJsonObject, type JsonObject } from '../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../store/read-member.ts';
import type { FieldError } from '../field-error.ts';
import { absent, type Check, each, fields, required } from '../rules/checks.ts';
import { Place } from '../rules/place.ts';
import { labels, labelValue, qualified } from '../rules/text-checks.ts';
import type { JsonValue } from '../schema-node.ts';

/** meta/v1 LabelSelectorRequirement */
const requirement: Check = fields({ key: labelKey }, (expression, at) => {
  const operator = textAt(expression, 'operator');
  const place = at.field('values');
  if (operator === 'In' || operator === 'NotIn') {
    required(undefined, "must be specified when `operator` is 'In' or 'NotIn'")(expression['values'], place);
    each(labelValue)(expression['values'], place);
  } else if (operator === 'Exists' || operator === 'DoesNotExist') {
    absent("may not be specified when `operator` is 'Exists' or 'DoesNotExist'")(expression['values'], place);
  } else at.field('operator').invalid(operator, 'not a valid selector operator');
});

function labelKey(key: JsonValue | undefined, at: Place): void {
  qualified(key ?? '', at);
}

/** meta/v1 LabelSelector */
export const labelSelector: Check = fields({ matchLabels: labels, matchExpressions: each(requirement) });

/** Whether the selector is valid: every expression has the values it needs, and every label is well-formed. */
export function isUsable(selector: JsonValue | undefined): boolean {
  const found: FieldError[] = [];
  labelSelector(selector, Place.root(found));
  return found.length === 0;
}

/** Whether a selector has no requirements; an absent one selects nothing at all and isn't empty. */
export function isEmptySelector(selector: JsonValue | undefined): boolean {
  if (!isJsonObject(selector)) return false;
  const labels = Object.keys(objectAt(selector, 'matchLabels')).length;
  return labels + objectsAt(selector, 'matchExpressions').length === 0;
}

/** An absent selector matches nothing. */
export function selectorMatches(selector: JsonValue | undefined, labels: JsonObject): boolean {
  return isJsonObject(selector) && matchesSelector(selector, labels as Record<string, string>);
}
