/**
 * Encodes Warning headers, which kubectl prints. As in Kubernetes, duplicates and warnings with control characters are
 * dropped, and a long list is truncated, because clients reject responses with large headers.
 */
const maxTotalLength = 4 * 1024;
const maxWarningLength = 256;

export function warningHeaders(texts: readonly string[]): [name: string, value: string][] {
  const distinct = [...new Set(texts)].filter((text) => text !== '' && !/\p{Cc}/u.test(text));
  const isLong = distinct.reduce((sum, text) => sum + text.length, 0) > maxTotalLength;
  const shown = isLong
    ? distinct.slice(0, maxTotalLength / maxWarningLength).map((text) => text.slice(0, maxWarningLength))
    : distinct;
  return shown.map((text) => ['warning', `299 - "${inHeader(text)}"`]);
}

/** Headers are bytes; these are UTF-8. */
function inHeader(text: string): string {
  const quoted = text.replaceAll('\\', '\\\\').replaceAll('"', '\\"');
  return Buffer.from(quoted).toString('latin1');
}
