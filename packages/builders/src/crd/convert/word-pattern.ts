/** A list of strings as a pattern. Unlike `enum`, a pattern does not restrict the other types of a union. */

export function patternOfWords(words: readonly unknown[]): string {
  const literals = words.map((word) => String(word).replaceAll(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`));
  return `^(?:${literals.join('|')})$`;
}

/** The inverse of {@link patternOfWords}; undefined for any other pattern. */
export function wordsOfPattern(pattern: string): string[] | undefined {
  const literals = `${pattern.slice('^(?:'.length, -')$'.length)}|`.match(/(?:\\.|[^\\|])*\|/gs) ?? [];
  const words = literals.map((literal) => literal.slice(0, -1).replaceAll(/\\(.)/g, '$1'));
  return patternOfWords(words) === pattern ? words : undefined;
}
