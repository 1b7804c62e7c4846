/**
 * A short hash to detect a change of content. It does not protect the content: a reader can test guesses of a short
 * secret.
 */

const prime = 16_777_619;

/** 16 hexadecimal digits: FNV-1a forwards and backwards. */
export function contentHash(text: string): string {
  let forwards = 0x811c9dc5;
  let backwards = 0x811c9dc5;
  for (let index = 0; index < text.length; index += 1) {
    forwards = Math.imul(forwards ^ text.charCodeAt(index), prime);
    backwards = Math.imul(backwards ^ text.charCodeAt(text.length - 1 - index), prime);
  }
  return [forwards, backwards].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
}
