/** Reads the ignore files of a build as the engines do. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, matchesGlob, posix } from 'node:path';

export interface IgnoreFile {
  readonly file: string;
  readonly ignores: (path: string) => boolean;
}

/** A file that does not exist ignores nothing. */
export function ignoreFiles(containerfile: string, engine: string): readonly IgnoreFile[] {
  return pathsOf(containerfile, engine).map((file) => {
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
    return { file, ignores: (path) => isIgnored(path, lines) };
  });
}

/**
 * Docker reads no `.containerignore`, and the others prefer it. A file that is named after the Containerfile replaces the context's,
 * but not in older engines, so both count.
 */
function pathsOf(containerfile: string, engine: string): readonly string[] {
  const names = engine === 'docker' ? ['.dockerignore'] : ['.containerignore', '.dockerignore'];
  const own = names.map((name) => containerfile + name).filter((path) => existsSync(path));
  const shared = names.map((name) => join(dirname(containerfile), name)).find((path) => existsSync(path));
  if (shared !== undefined) return [...own, shared];
  return own.length > 0 ? own : [join(dirname(containerfile), '.dockerignore')];
}

/** The last line that matches the path, or a folder above it, decides. An exception inside a folder exposes that folder. */
function isIgnored(path: string, lines: readonly string[]): boolean {
  // With a letter before each part, a glob also matches names that begin with a dot.
  const lettered = (text: string): string => text.replaceAll(/(?<=^|\/)(?!\*\*(\/|$))/g, 'x');
  const last = lines
    .map((line) => line.trim())
    .findLast((line) => {
      const pattern = posix.join('.', line.replace(/^!\s*/, '')).replace(/\/$/, '');
      const matches = [pattern, `${pattern}/**`].some((glob) => matchesGlob(lettered(path), lettered(glob)));
      return matches || (line.startsWith('!') && pattern.startsWith(`${path}/`));
    });
  return last !== undefined && !last.startsWith('!');
}
