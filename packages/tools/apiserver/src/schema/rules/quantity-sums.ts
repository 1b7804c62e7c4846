/** Exact arithmetic on the quantities of an object. */
import { formatQuantity, parseQuantity, type QuantityValue } from '@k8sop/builders/internal/quantity';

/** The sum, in the form of the first one that isn't zero. */
export function addQuantities(a: QuantityValue, b: QuantityValue): QuantityValue {
  const { left, right, exponent } = aligned(a, b);
  return { amount: left + right, exponent, form: a.amount === 0n ? b.form : a.form };
}

/** Whether `whole` is a multiple of `part`, which is not zero. */
export function isMultipleOf(whole: QuantityValue, part: QuantityValue): boolean {
  const { left, right } = aligned(whole, part);
  return left % right === 0n;
}

/** Rounds a canonical quantity to the next thousandth, away from zero. Finer quantities end in `u`, `n` or a negative exponent. */
export function roundUpToThousandth(text: string): string {
  const quantity = /[un]$|e-/.test(text) ? parseQuantity(text) : undefined;
  return quantity === undefined ? text : formatQuantity(roundUp(quantity, -3));
}

/** Rounds to a multiple of 10 to the power of `exponent`, away from zero. */
export function roundUp(quantity: QuantityValue, exponent: number): QuantityValue {
  if (quantity.exponent >= exponent) return quantity;
  const divisor = 10n ** BigInt(exponent - quantity.exponent);
  const rest = quantity.amount % divisor;
  const away = rest === 0n ? 0n : rest < 0n ? -1n : 1n;
  return { ...quantity, amount: quantity.amount / divisor + away, exponent };
}

function aligned(a: QuantityValue, b: QuantityValue): { left: bigint; right: bigint; exponent: number } {
  const exponent = Math.min(a.exponent, b.exponent);
  return {
    left: a.amount * 10n ** BigInt(a.exponent - exponent),
    right: b.amount * 10n ** BigInt(b.exponent - exponent),
    exponent,
  };
}
