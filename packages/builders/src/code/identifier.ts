/** Names for the constants and types of printed code. */

/** The first of `texts` that is free as a name, else the last one with a number. The result is added to `taken`. */
export function freeIdentifier(texts: readonly string[], taken: Set<string>): string {
  const candidates = texts.map(identifier);
  const last = candidates.at(-1) ?? '';
  let free = candidates.find((candidate) => !taken.has(candidate)) ?? last;
  for (let count = 2; taken.has(free); count += 1) free = `${last}${count}`;
  taken.add(free);
  return free;
}

/**
 * Removes characters that an identifier cannot contain: kinds and groups come from files, which must not inject code.
 */
function identifier(text: string): string {
  const [first = '', ...words] = text.split(/[^\w$]+/);
  const name = `${first}${words.map(capital).join('')}`;
  return /^[A-Za-z_$]/.test(name) ? name : `_${name}`;
}

/** The word with a capital first letter. */
export function capital(word: string): string {
  return `${word.charAt(0).toUpperCase()}${word.slice(1)}`;
}
