/**
 * Entry `@k8sop/builders/internal/quantity`: the value of a Kubernetes quantity (`500m`, `1.5Gi`, `1e3`), as the API server
 * reads, compares and stores it. Values are integers scaled by a power of ten, never floating-point numbers.
 *
 * Not here: the compile-time check of literals and the arithmetic for users, see `quantity.ts`.
 * @see https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/
 */

/** value = `amount` × 10^`exponent`; `form` is the suffix family it was written in. */
export interface QuantityValue {
  readonly amount: bigint;
  readonly exponent: number;
  readonly form: 'decimal-si' | 'binary-si' | 'decimal-exponent';
}

const decimalSuffixes: Readonly<Record<string, number>> = {
  n: -9,
  u: -6,
  m: -3,
  '': 0,
  k: 3,
  M: 6,
  G: 9,
  T: 12,
  P: 15,
  E: 18,
};
const binarySuffixes: readonly string[] = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];

/** The smallest unit a quantity can hold is a billionth; finer values are rounded away from zero. */
const finestExponent = -9;

/** The largest value with a binary suffix; larger ones are stored as this. */
const maxBinary = 2n ** 63n - 1n;

/** Longer strings are rejected: they are not realistic amounts, and arithmetic on them is slow. */
const maxCharacters = 1000;

/** The API server's error message for a string that is not a quantity. */
export const quantityProblem =
  "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";

/** The value of `text`, or undefined if it is not a quantity. */
export function parseQuantity(text: string): QuantityValue | undefined {
  if (text.length > maxCharacters) return undefined;
  const match = /^([+-]?)(\d*)(?:\.(\d*))?(?:([numkMGTPE]|[KMGTPE]i)|[eE]([+-]?\d{1,3}))?$/.exec(text);
  if (match === null) return undefined;
  const [, sign, whole = '', fraction = '', suffix = '', power] = match;
  if (whole === '' && fraction === '') return undefined;
  const digits = BigInt(whole + fraction) * (sign === '-' ? -1n : 1n);
  const exponent = -fraction.length;
  if (power !== undefined)
    return roundUp({ amount: digits, exponent: exponent + Number(power), form: 'decimal-exponent' });
  if (!suffix.endsWith('i')) {
    return roundUp({ amount: digits, exponent: exponent + (decimalSuffixes[suffix] ?? 0), form: 'decimal-si' });
  }
  const amount = digits * 1024n ** BigInt(binarySuffixes.indexOf(suffix));
  return bounded(roundUp({ amount, exponent, form: 'binary-si' }));
}

/**
 * The canonical string: no fraction, the largest suffix that leaves an integer; decimal where a binary suffix would
 * lose something.
 */
export function formatQuantity(quantity: QuantityValue): string {
  const { amount, exponent, form } = quantity;
  if (amount === 0n) return '0';
  if (form !== 'binary-si') return formatDecimal(quantity);
  const value = exponent >= 0 ? amount * 10n ** BigInt(exponent) : amount / 10n ** BigInt(-exponent);
  const isWhole = exponent >= 0 || amount % 10n ** BigInt(-exponent) === 0n;
  const size = value < 0n ? -value : value;
  return isWhole && size >= 1024n && size <= maxBinary
    ? formatBinary(value)
    : formatDecimal({ ...quantity, form: 'decimal-si' });
}

/** The string as the API server stores it, or undefined if it is not a quantity. */
export function canonicalQuantity(text: string): string | undefined {
  const quantity = parseQuantity(text);
  return quantity === undefined ? undefined : formatQuantity(quantity);
}

/** Negative, zero or positive as `a` is less than, equal to or greater than `b`. */
export function compareQuantities(a: QuantityValue, b: QuantityValue): -1 | 0 | 1 {
  const exponent = Math.min(a.exponent, b.exponent);
  const left = a.amount * 10n ** BigInt(a.exponent - exponent);
  const right = b.amount * 10n ** BigInt(b.exponent - exponent);
  return left < right ? -1 : left > right ? 1 : 0;
}

/** Whether both are quantities of equal value; numbers count as their decimal string. */
export function sameQuantity(a: unknown, b: unknown): boolean {
  const [left, right] = [quantityOf(a), quantityOf(b)];
  return left !== undefined && right !== undefined && compareQuantities(left, right) === 0;
}

function quantityOf(value: unknown): QuantityValue | undefined {
  return typeof value === 'string' || typeof value === 'number' ? parseQuantity(String(value)) : undefined;
}

function roundUp(quantity: QuantityValue): QuantityValue {
  const { amount, exponent } = quantity;
  if (exponent >= finestExponent) return quantity;
  const divisor = 10n ** BigInt(finestExponent - exponent);
  const rest = amount % divisor;
  const away = rest === 0n ? 0n : rest < 0n ? -1n : 1n;
  return { ...quantity, amount: amount / divisor + away, exponent: finestExponent };
}

function bounded(quantity: QuantityValue): QuantityValue {
  const limit = quantity.amount < 0n ? -maxBinary : maxBinary;
  const highest: QuantityValue = { amount: limit, exponent: 0, form: 'binary-si' };
  const isBeyond = compareQuantities(quantity, highest) === (limit < 0n ? -1 : 1);
  return isBeyond ? highest : quantity;
}

function formatBinary(value: bigint): string {
  let suffix = 0;
  let amount = value;
  while (suffix < binarySuffixes.length - 1 && amount % 1024n === 0n) {
    amount /= 1024n;
    suffix++;
  }
  return `${amount}${binarySuffixes[suffix]}`;
}

function formatDecimal(quantity: QuantityValue): string {
  let { amount, exponent } = quantity;
  while (amount % 10n === 0n) {
    amount /= 10n;
    exponent++;
  }
  const step = Math.floor(exponent / 3) * 3;
  if (quantity.form === 'decimal-exponent') {
    return `${amount * 10n ** BigInt(exponent - step)}${step === 0 ? '' : `e${step}`}`;
  }
  const power = Math.min(step, 18);
  const suffix = Object.entries(decimalSuffixes).find(([, each]) => each === power)?.[0] ?? '';
  return `${amount * 10n ** BigInt(exponent - power)}${suffix}`;
}
