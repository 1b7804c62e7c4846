/** The text of a YAML document: UTF-8, or UTF-16 behind a byte order mark, as editors on Windows save it. */

const marks: readonly (readonly [first: number, second: number, encoding: string])[] = [
  [0xff, 0xfe, 'utf-16le'],
  [0xfe, 0xff, 'utf-16be'],
];

/** @throws TypeError for bytes in another encoding */
export function yamlText(body: Buffer): string {
  const mark = marks.find(([first, second]) => body[0] === first && body[1] === second);
  return new TextDecoder(mark?.[2], { fatal: true }).decode(body);
}
