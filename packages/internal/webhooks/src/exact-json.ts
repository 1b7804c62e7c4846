/**
 * Carries integers above 2^53 through JavaScript numbers digit for digit. While the value is parsed, each such integer is represented by
 * a nearby double that no other integer of the same JSON has. `withDigits` replaces the digits of that double by the original ones.
 */
import { statusRemainderField } from '@k8sop/builders/internal/crd';
import { attempt } from './attempt.ts';
import { remainderAnnotation } from './conversion-annotations.ts';
import { type JsonObject, parseJson } from './json-object.ts';

export interface ExactJson {
  readonly value: unknown;
  /** Puts the original digits into JSON that was derived from `value`. */
  readonly withDigits: (json: string) => string;
}

/** Go writes numbers from 10^21 on with an exponent. */
const digitRuns = /(?<![\d.])\d{16,21}(?![\d.])/g;
const largeInteger = /^-?(\d{16,21})$/;

export function hasLargeIntegers(json: string): boolean {
  return /\d\d\d\d\d\d\d\d\d{8}/.test(json); // 16 digits; V8 skips ahead only over an unrolled prefix
}

/** Undefined if `json` is malformed. */
export function parseExact(json: string): ExactJson | undefined {
  return attempt(() => (hasLargeIntegers(json) ? parseLarge(json) : { value: JSON.parse(json), withDigits: String }));
}

function parseLarge(json: string): ExactJson {
  const present = new Set(json.match(digitRuns));
  const [doubles, originals] = [new Map<string, number>(), new Map<string, string>()];
  const doubleOf = (digits: string): number => {
    let double = doubles.get(digits) ?? Number(digits);
    const isTaken = (text: string): boolean =>
      text !== digits && (present.has(text) || (originals.get(text) ?? digits) !== digits);
    for (let step = double / 2 ** 52; isTaken(String(double)); step *= 2) double += step;
    doubles.set(digits, double);
    originals.set(String(double), digits);
    return double;
  };
  const inStrings: string[] = [];
  const revive = (key: string, value: unknown, context?: { readonly source?: string }): unknown => {
    const [, digits] = largeInteger.exec(typeof value === 'string' ? value : (context?.source ?? '')) ?? [];
    if (digits !== undefined && typeof value === 'number') return Math.sign(value) * doubleOf(digits);
    if (digits !== undefined) inStrings.push(digits);
    const holdsJson =
      (key.startsWith(remainderAnnotation) || key === statusRemainderField) && parseJson(value) !== undefined;
    return holdsJson && hasLargeIntegers(value as string) ? JSON.stringify(JSON.parse(value as string, revive)) : value;
  };
  const value: unknown = JSON.parse(json, revive);
  // For a conversion that calls `Number()` on a string.
  for (const digits of inStrings.toReversed()) {
    const text = String(Number(digits));
    if (!present.has(text) && !originals.has(text)) originals.set(text, digits);
  }
  return { value, withDigits: (result) => result.replaceAll(digitRuns, (run) => originals.get(run) ?? run) };
}

/** The first field of `result` with an integer above 2^53 that is not a copy of exactly one number or string of `input`. */
export function roundedField(result: unknown, input: unknown): string | undefined {
  if (!hasLargeNumber(result)) return undefined;
  const computed = largeValues(result).filter(({ value }) => typeof value === 'number');
  const sources = Map.groupBy(new Set(largeValues(input).map(({ value }) => value)), Number);
  const isCopy = (value: unknown): boolean => {
    const same = sources.get(value as number) ?? [];
    return same.length === 1 || same.includes(value);
  };
  return computed.find(({ value }) => !isCopy(value))?.path.slice(1);
}

function hasLargeNumber(value: unknown): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  if (typeof value !== 'object' || value === null) return false;
  for (const name of Object.keys(value)) if (hasLargeNumber((value as JsonObject)[name])) return true;
  return false;
}

function largeValues(root: unknown): readonly { readonly path: string; readonly value: unknown }[] {
  const found: { path: string; value: unknown }[] = [];
  const visit = (value: unknown, path: string): void => {
    if (typeof value === 'object' && value !== null) {
      for (const name in value)
        visit((value as JsonObject)[name], Array.isArray(value) ? `${path}[${name}]` : `${path}.${name}`);
    } else if (typeof value === 'number' || (typeof value === 'string' && largeInteger.test(value))) {
      const size = Math.abs(Number(value));
      if (size > Number.MAX_SAFE_INTEGER && size <= 2 ** 63) found.push({ path, value });
    }
  };
  visit(root, '');
  return found;
}
