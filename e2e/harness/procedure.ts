/** Reads the commands of a procedure from the manual, so that a test runs what a user would paste. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeBlocks } from '../../scripts/docs/markdown.ts';

/**
 * The first shell block of a page that contains `excerpt`, otherwise the typed lines of such a console block, otherwise such a code span.
 * A command that equals `excerpt` comes first. `names` replaces the page's example names, in its order.
 */
export function procedure(page: string, excerpt: string, names: Readonly<Record<string, string>> = {}): string {
  const markdown = readPage(page);
  const blocksOf = (wanted: string): string[] =>
    codeBlocks(markdown).flatMap(({ language, code }) => (language === wanted ? code : []));
  const typedLines = blocksOf('console').flatMap((code) => code.match(/(?<=^\$ ).+/gm)?.join('\n') ?? []);
  const spans = markdown.match(/(?<=`)(kubectl|npx|helm) [^`]+/g) ?? [];
  const commands = [...blocksOf('sh'), ...typedLines, ...spans];
  const found = commands.find((code) => code === excerpt) ?? commands.find((code) => code.includes(excerpt));
  if (found === undefined) throw new Error(`${page} has no command with "${excerpt}"`);
  return Object.entries(names).reduce((code, [example, name]) => code.replaceAll(example, name), found);
}

/** The first YAML block of a page that contains `excerpt`. */
export function manifestsOf(page: string, excerpt: string): string {
  const found = codeBlocks(readPage(page)).find(({ language, code }) => language === 'yaml' && code.includes(excerpt));
  if (found === undefined) throw new Error(`${page} has no YAML with "${excerpt}"`);
  return found.code;
}

function readPage(page: string): string {
  return readFileSync(join(import.meta.dirname, '../../docs', page), 'utf8');
}
