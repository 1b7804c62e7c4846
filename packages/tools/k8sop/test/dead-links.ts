/** Finds the links and citations in installed files that lead to no file. */
import { existsSync, globSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { links } from '../../../../scripts/docs/markdown.ts';

/** The relative links of a Markdown file that lead to no file. */
export function deadLinksOf(page: string): readonly string[] {
  return links(readFileSync(page, 'utf8'))
    .map(({ target }) => target.replace(/#.*/, ''))
    .filter((path) => !/^[a-z]+:/.test(path) && !existsSync(join(dirname(page), path)))
    .map((path) => `${page}: ${path}`);
}

/** For the package `name` of a project: its dead links, and the missing pages that its messages and docstrings cite. */
export function deadLinksOfPackage(project: string, name: string): readonly string[] {
  const folder = realpathSync(join(project, 'node_modules', name));
  const files = (pattern: string): string[] =>
    globSync(pattern, { cwd: folder, exclude: ['node_modules/**'] }).map((file) => join(folder, file));
  // A path without node_modules begins at the package's root.
  const citation = /(?<![\w/])(node_modules\/[\w@/-]+\/)?docs\/[\w/-]+\.md/g;
  const deadCitationsOf = (file: string): string[] =>
    Array.from(readFileSync(file, 'utf8').replaceAll('\\\n', '').matchAll(citation))
      .filter(([path, inPackage]) => !existsSync(join(inPackage === undefined ? folder : project, path)))
      .map(([path]) => `${file}: ${path}`);
  return [...files('**/*.md').flatMap(deadLinksOf), ...files('**/*.{js,ts}').flatMap(deadCitationsOf)];
}
