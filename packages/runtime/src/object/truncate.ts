/**
 * Truncates strings to the limits of the Kubernetes API. The server rejects a whole object if one string is too long.
 */
import { hash } from 'node:crypto';

/** `text` in at most `maxBytes` of UTF-8; a truncated string ends with `…`. */
export function fitText(text: string, maxBytes: number): string {
  if (text.length * 3 <= maxBytes || Buffer.byteLength(text) <= maxBytes) return text;
  const room = new Uint8Array(maxBytes - 3);
  const { read } = new TextEncoder().encodeInto(text, room); // never half a character
  return `${text.slice(0, read)}…`;
}

/**
 * `name` in at most `maxLength` characters; a truncated name ends with a digest, so that different names stay
 * different.
 */
export function fitName(name: string, maxLength: number): string {
  if (name.length <= maxLength) return name;
  return `${name.slice(0, maxLength - 9)}-${hash('sha256', name).slice(0, 8)}`;
}
