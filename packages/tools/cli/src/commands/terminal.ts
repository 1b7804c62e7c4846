/** Prints text from a cluster safely to a terminal, and asks questions there. */
import { createInterface } from 'node:readline/promises';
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

/** Resolves with true if the user agrees, and with false if they do not or there is no terminal. */
export async function ask(question: string, signal: AbortSignal): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stderr.isTTY) return false;
  const terminal = createInterface({ input: process.stdin, output: process.stderr, terminal: false });
  const closed = new Promise<string>((resolve) => terminal.once('close', () => resolve('')));
  const asked = terminal.question(`${question} [y/N] `, { signal });
  return /^y(es)?$/i.test((await Promise.race([asked, closed]).finally(() => terminal.close())).trim());
}
