/** JSON objects that follow each other without a separator, as `jq '.items[]'` prints them. kubectl accepts them; YAML does not. */

/** Splits `text` after each object. Any other text is returned whole. The parts add up to `text`. */
export function splitJsonStream(text: string): string[] {
  const parts: string[] = [];
  let [depth, start] = [0, 0];
  for (const { 0: token, index } of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[{}]|[^\s"{}]+/g)) {
    if (depth === 0 && token !== '{') return [text];
    if (token === '{') depth++;
    if (token !== '}' || --depth > 0) continue;
    parts.push(text.slice(start, index + 1));
    start = index + 1;
  }
  return [...parts, text.slice(start)];
}
