/** Reads the table of marks in the security reference. */
import { readFileSync } from 'node:fs';

/** The prefix of k8sop's own keys, and that of the only foreign label that it obeys. */
export const markPattern: RegExp = /(?:\w+\.)?k8sop\.dev\/[a-z-]*|kubernetes\.azure\.com\/[a-z-]+/g;

/** The keys in the first column. A family of keys is given by its prefix, such as `k8sop.dev/f-`. */
export function documentedMarks(): readonly string[] {
  const page = readFileSync(new URL('../../docs/reference/security.md', import.meta.url), 'utf8');
  const section = page.split(/^## /m).find((one) => one.startsWith('Marks on objects')) ?? '';
  const cells = section.match(/^\|[^|]+/gm) ?? [];
  return [...new Set(cells.join().match(markPattern))].sort();
}
