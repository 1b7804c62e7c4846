/**
 * Kubernetes quantities (`100m`, `1.5Gi`, `2e3`): a compile-time check for literals and exact arithmetic.
 *
 * @see https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/
 */
import { BuilderError } from '../builder-error.ts';
import { compareQuantities, formatQuantity, parseQuantity, type QuantityValue } from './quantity-value.ts';

/** Suffixes of quantities; exponents (`2e3`) are literals of `${number}`. */
export type QuantitySuffix =
  '' | 'n' | 'u' | 'm' | 'k' | 'M' | 'G' | 'T' | 'P' | 'E' | 'Ki' | 'Mi' | 'Gi' | 'Ti' | 'Pi' | 'Ei';

/** `Q` itself when it can be a quantity, otherwise a type that shows an error message. Plain `string` is checked at run time. */
export type Quantity<Q extends string | number> = Q extends number
  ? Q
  : string extends Q
    ? Q
    : Q extends `${string} ${string}`
      ? `not a Kubernetes quantity: ${Q & string}`
      : Q extends `${number}${QuantitySuffix}`
        ? Q
        : `not a Kubernetes quantity: ${Q & string}`;

/** A parsed quantity: immutable and exact, whatever the suffix. */
export interface ParsedQuantity {
  /** The value is `units` × 10^`exponent`. */
  readonly units: bigint;
  readonly exponent: number;
  toString(): string;
}

/**
 * Exact arithmetic on quantities.
 *
 *     quantity.compare('1Gi', '1000Mi')   // 1
 *     quantity.add('100m', '0.2')         // '300m'
 */
export const quantity: {
  /** Whether Kubernetes accepts the string as a quantity. */
  isValid(text: string): boolean;
  /** @throws BuilderError with code `QUANTITY` for anything that is not a quantity. */
  parse(value: string | number): ParsedQuantity;
  /** Negative, zero or positive as `a` is smaller, equal or larger. */
  compare(a: string | number, b: string | number): -1 | 0 | 1;
  /** Exact sum in the shortest form: binary suffix if both have one, decimal otherwise. */
  add(a: string | number, b: string | number): string;
  /** The shortest string with the same value: integers with the largest suffix that keeps it whole. */
  format(value: string | number, base?: 'decimal' | 'binary'): string;
} = Object.freeze({
  isValid: (text: string) => parseQuantity(text) !== undefined,
  parse: (value: string | number) => {
    const { amount: units, exponent } = mustParse(value);
    return Object.freeze({ units, exponent, toString: () => write(mustParse(value), isBinary(value)) });
  },
  compare: (a: string | number, b: string | number) => compareQuantities(mustParse(a), mustParse(b)),
  add: (a: string | number, b: string | number) => write(sum(mustParse(a), mustParse(b)), isBinary(a) && isBinary(b)),
  format: (value: string | number, base?: 'decimal' | 'binary') =>
    write(mustParse(value), base === undefined ? isBinary(value) : base === 'binary'),
});

/** The string of a quantity as it goes into a manifest; numbers become their shortest decimal form. */
export function quantityText<Q extends string | number | undefined>(value: Q): string | Extract<Q, undefined>;
export function quantityText(value: string | number | undefined): string | undefined {
  return value === undefined ? undefined : String(value);
}

function isBinary(value: string | number): boolean {
  return typeof value === 'string' && value.endsWith('i');
}

function mustParse(value: string | number): QuantityValue {
  const parsed = parseQuantity(String(value));
  if (parsed) return parsed;
  const message = `"${value}" is not a quantity; write a number with an optional suffix such as 100m, 0.5, 2Gi`;
  throw new BuilderError('quantity', [{ code: 'QUANTITY', path: '', message }]);
}

function sum(a: QuantityValue, b: QuantityValue): QuantityValue {
  const exponent = Math.min(a.exponent, b.exponent);
  const scale = (value: QuantityValue): bigint => value.amount * 10n ** BigInt(value.exponent - exponent);
  return { amount: scale(a) + scale(b), exponent, form: 'decimal-si' };
}

function write(value: QuantityValue, binary: boolean): string {
  return formatQuantity({ ...value, form: binary ? 'binary-si' : 'decimal-si' });
}
