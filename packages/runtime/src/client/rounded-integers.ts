/**
 * Keeps the client from writing an integer that it rounded when it read it: JavaScript numbers are exact only up to 2^53. Other large
 * numbers are the author's own, and pass.
 */
import { RuntimeError } from '../errors.ts';

const maxRecorded = 50_000;

/** The original digits by the rounded ones. Shared by all clients, because values pass from one to another. */
const originals = new Map<string, string>();

/** Call with all JSON that the API server sends. */
export function recordRoundedIntegers(json: string): void {
  if (!/\d\d\d\d\d\d\d\d\d{8}/.test(json)) return; // 16 digits; V8 skips ahead only over an unrolled prefix
  for (const [digits] of json.matchAll(/(?<=[:,[]-?)\d{16,19}(?=[,}\]])/g)) {
    const rounded = String(Number(digits));
    if (rounded === digits) continue;
    originals.delete(rounded);
    originals.set(rounded, String(BigInt(digits))); // a substring would keep all of `json` alive
    if (originals.size > maxRecorded) originals.delete(originals.keys().next().value ?? '');
  }
}

/** @throws RuntimeError `INTEGER_ROUNDED` if a number or string in `json` has the digits of a rounded integer. */
export function assertNotRounded(json: string): void {
  if (originals.size === 0 || originalIn(json) === undefined) return;
  const [path, digits] = locate(JSON.parse(json), '');
  const problem = `${path.replace(/^\./, '')} would be written rounded: the cluster has ${digits}, which exceeds 2^53`;
  throw new RuntimeError('INTEGER_ROUNDED', `${problem}; leave the field out, or declare it as a string`);
}

function originalIn(json: string): string | undefined {
  return json
    .match(/\d{16,}/g)
    ?.map((digits) => originals.get(digits))
    .find((digits) => digits !== undefined);
}

function locate(value: unknown, path: string): readonly [path: string, digits: string | undefined] {
  const members = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  const [name, member] = members.find(([, inner]) => originalIn(JSON.stringify(inner)) !== undefined) ?? [];
  if (name === undefined) return [path, originalIn(JSON.stringify(value))];
  return locate(member, Array.isArray(value) ? `${path}[${name}]` : `${path}.${name}`);
}
