/** Prints text from a cluster safely to a terminal. */
import type { Output } from './command.ts';

/** Text from a cluster must not move the cursor, start a line or reverse the direction of a terminal. */
export function printable(text: string): string {
  return text
    .replaceAll(/[^\S\t]*\n\s*/g, ' ')
    .replaceAll(
      /(?!\t)[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu,
      (character) => `\\u{${character.charCodeAt(0).toString(16)}}`,
    );
}

/** Replaces the progress line on a terminal. */
export function showProgress(progress: string, { err }: Output): void {
  if (process.stderr.isTTY) err(`\r\x1b[K${printable(progress).slice(0, (process.stderr.columns || 80) - 1)}`);
}
