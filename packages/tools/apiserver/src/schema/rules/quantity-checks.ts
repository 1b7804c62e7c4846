/** Checks of quantities such as `500m` or `2Gi`. */
import { isJsonObject } from '../../store/kube-object.ts';
import { compareQuantities, parseQuantity, type QuantityValue } from '@k8sop/builders/internal/quantity';
import type { JsonValue } from '../schema-node.ts';
import type { Check } from './checks.ts';

const zero: QuantityValue = { amount: 0n, exponent: 0, form: 'decimal-si' };

/** The quantity of a decoded object; 0 where it is absent. */
export function quantityOf(value: JsonValue | undefined): QuantityValue {
  return (typeof value === 'string' ? parseQuantity(value) : undefined) ?? zero;
}

/** Negative, zero or positive as `a` is less than, equal to or greater than `b`. */
export function compareAmounts(a: JsonValue | undefined, b: JsonValue | undefined): number {
  return a === b ? 0 : compareQuantities(quantityOf(a), quantityOf(b));
}

export const nonNegativeQuantity: Check = (value, at) => {
  if (typeof value === 'string' && value.startsWith('-')) at.invalid(value, 'must be greater than or equal to 0');
};

export function positiveQuantity(detail: string): Check {
  return (value, at) => {
    if (typeof value === 'string' && quantityOf(value).amount <= 0n) at.invalid(value, detail);
  };
}

export function isWhole(value: JsonValue | undefined): boolean {
  const { amount, exponent } = quantityOf(value);
  return exponent >= 0 || amount % 10n ** BigInt(-exponent) === 0n;
}

/** Every entry of a map from resource names to amounts; both checks report at the entry. */
export function amounts<About>(name: Check<About>, amount: (name: string) => Check<About>): Check<About> {
  return (list, at) => {
    if (!isJsonObject(list)) return;
    for (const [key, value] of Object.entries(list)) {
      const place = at.key(key);
      name(key, place);
      amount(key)(value, place);
    }
  };
}
