/** The text of a YAML document: UTF-8, or UTF-16 behind a byte order mark, as editors on Windows save it. */
import { isUtf8 } from 'node:buffer';

const marks: readonly (readonly [first: number, second: number, encoding: string])[] = [
  [0xff, 0xfe, 'utf-16le'],
  [0xfe, 0xff, 'utf-16be'],
];

/** @throws Error in the wording of Go's YAML reader for bytes in another encoding. */
export function yamlText(body: Buffer): string {
  const mark = marks.find(([first, second]) => body[0] === first && body[1] === second);
  if (mark !== undefined) return new TextDecoder(mark[2]).decode(body);
  if (!isUtf8(body)) throw new Error(utf8Problem(body));
  return new TextDecoder().decode(body);
}

function utf8Problem(body: Buffer): string {
  for (let at = 0; at < body.length; ) {
    const width = utf8Width(body[at] ?? 0);
    if (width === 0) return 'invalid leading UTF-8 octet';
    if (at + width > body.length) return 'incomplete UTF-8 octet sequence';
    const trailing = body.subarray(at + 1, at + width);
    if (trailing.some((octet) => (octet & 0xc0) !== 0x80)) return 'invalid trailing UTF-8 octet';
    at += width;
  }
  return 'invalid Unicode character';
}

/** The length of the character that begins with this byte; 0 when none does. */
function utf8Width(octet: number): number {
  if (octet < 0x80) return 1;
  if (octet >= 0xf8 || octet < 0xc0) return 0;
  return octet >= 0xf0 ? 4 : octet >= 0xe0 ? 3 : 2;
}
