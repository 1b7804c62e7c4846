/**
 * Estimates the heap that a JSON body needs once it is parsed, without parsing it. The body's length is not a measure of it: `{},` has 3 bytes and
 * needs 64. The weights are V8's allocations, higher for the parts that handlers and conversions copy.
 */
import { randomInt } from 'node:crypto';
import { parseJson } from '../json-object.ts';

const containerBytes = 160;
const valueBytes = 24;
/** A sequence of keys that no earlier object had gets a hidden class of its own. */
const newShapeBytes = 256;
/** An object with more keys becomes a hash table. */
const [maxFastKeys, entryBytes] = [12, 96];
/** In a copy of an object, a key such as "1000" allocates 1.5 slots for each lower index. V8 stops that at index 5,000. */
const [indexBytes, maxDenseIndex] = [12, 5_000];
/** The exact parser keeps several strings for each integer that may be above 2^53. */
const [largeDigits, largeIntegerBytes] = [16, 1_024];

const [quote, backslash, colon, comma, openObject, closeObject, openList] = Buffer.from('"\\:,{}[');
/** Clients must not be able to make shapes collide. */
const seed = randomInt(2 ** 30);

/** An upper bound of `parsedSizeOf` that needs no scan. Infinite if a key may be an array index. */
export function roughSizeOf(json: string): number {
  return /"\d+(\\|"\s*:)|\\u00/.test(json) ? Infinity : json.length * (containerBytes + 2 * valueBytes);
}

/** In bytes. Stops counting above `limit`. */
export function parsedSizeOf(body: Buffer, limit: number): number {
  const shapes = new Set<number>();
  const outer: (readonly [shape: number, keys: number])[] = [];
  // The body counts as a string, and in the strings of its value.
  let size = 2 * body.length + largeIntegerBytes * largeIntegerCount(body);
  let [shape, keys, slots, hash, start, end] = [seed, 0, 0, 0, 0, 0];
  let isValue = false;
  for (let at = 0; at < body.length && size <= limit; at += 1) {
    const byte = body[at];
    if (byte === quote) {
      const holdsJson = isValue && mayHoldJson(body, start, end);
      for (hash = shape, start = at += 1; at < body.length && body[at] !== quote; at += 1) {
        if (body[at] === backslash) at += 1;
        hash = Math.imul(hash ^ (hash >>> 15) ^ (body[at] ?? 0), 0x2c1b3c6d);
      }
      end = at;
      const inner = holdsJson ? parseJson(body.toString('utf8', start - 1, end + 1)) : undefined;
      if (typeof inner === 'string') size += parsedSizeOf(Buffer.from(inner), limit - size);
      isValue = false;
    } else if (byte === colon) {
      isValue = true;
      shape = (hash + 1) >> 1; // a small integer, which a Set holds without allocating
      if (shapes.size < shapes.add(shape).size) size += newShapeBytes;
      if (++keys > maxFastKeys) size += entryBytes;
      const index = indexOf(body, start, end);
      size += indexBytes * Math.max(0, index - slots);
      slots = Math.max(slots, index);
    } else if (byte === comma) size += valueBytes;
    else if (byte === openList) size += containerBytes;
    else if (byte === openObject) {
      size += containerBytes;
      outer.push([shape, keys]);
      [shape, keys, slots] = [seed, 0, 0];
    } else if (byte === closeObject) {
      [shape, keys] = outer.pop() ?? [seed, 0];
      slots = 0;
    }
  }
  return size;
}

function largeIntegerCount(body: Buffer): number {
  let [count, digits] = [0, 0];
  for (let at = 0; at < body.length; at += 1) {
    digits = isDigit(body[at]) ? digits + 1 : 0;
    if (digits === largeDigits) count += 1;
  }
  return count;
}

function isDigit(byte = 0): boolean {
  return byte >= 0x30 && byte <= 0x39;
}

/** Conversions parse the values of their own annotations and status field, whose keys begin with `k8sop`, or with an escape for it. */
function mayHoldJson(body: Buffer, start: number, end: number): boolean {
  return (body[start] === 0x6b || body[start] === backslash) && /^k8sop|\\/.test(body.toString('latin1', start, end));
}

/** The array index that a key spells, as far as V8 allocates slots for it; otherwise 0. */
function indexOf(body: Buffer, start: number, end: number): number {
  if (end - start > 24 || (body[start] !== backslash && !isDigit(body[start]))) return 0;
  const index = Number(body.toString('latin1', start, end).replaceAll('\\u003', ''));
  return index < maxDenseIndex ? index : 0;
}
