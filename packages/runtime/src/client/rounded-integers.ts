/**
 * Keeps the client from writing an integer that it rounded when it read it: JavaScript numbers are exact only up to 2^53. Other large
 * numbers are the author's own, and pass.
 */
import { RuntimeError } from '../errors.ts';

const maxRecorded = 50_000;

/** The digits after rounding. Shared by all clients, because values pass from one to another. */
const rounded = new Set<string>();

/** A string, so that its content is passed over, or a long integer. */
const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"|(?<=[:,[]-?)(\d{16,19})(?=[,}\]])/g;

/** Call with each JSON document that the API server sends. */
export function recordRoundedIntegers(json: string): void {
  if (!/\d\d\d\d\d\d\d\d\d{8}/.test(json)) return; // 16 digits; V8 skips ahead only over an unrolled prefix
  if (!/[:,[]-?\d{16}/.test(json)) return; // spares the scan of all strings
  for (const [, digits] of json.matchAll(tokens)) {
    const read = String(Number(digits));
    if (digits === undefined || read === digits) continue;
    rounded.delete(read);
    rounded.add(read);
    if (rounded.size > maxRecorded) rounded.delete(rounded.values().next().value ?? '');
  }
}

/**
 * @throws RuntimeError `INTEGER_ROUNDED` if a number or string in `json` has the digits of a rounded integer. The message has no
 * digits, because they may come from an object that its reader may not see.
 */
export function assertNotRounded(json: string): void {
  if (rounded.size === 0 || !hasRounded(json)) return;
  const path = locate(JSON.parse(json), '').replace(/^\./, '');
  const problem = `${path} would be written rounded: it has the digits of an integer above 2^53 that was rounded when it was read`;
  const remedy =
    'leave the field out, or store that integer as a string: declare its field as one, or put it in quotes inside a Raw() field';
  throw new RuntimeError('INTEGER_ROUNDED', `${problem}; ${remedy}`);
}

function hasRounded(json: string): boolean {
  return json.match(/\d{16,}/g)?.some((digits) => rounded.has(digits)) === true;
}

function locate(value: unknown, path: string): string {
  const members = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  const [name, member] = members.find(([, inner]) => hasRounded(JSON.stringify(inner))) ?? [];
  if (name === undefined) return path;
  return locate(member, Array.isArray(value) ? `${path}[${name}]` : `${path}.${name}`);
}
