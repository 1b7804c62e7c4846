/** Reads the ignore files of a build as the engines do. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import dockerignore from '@balena/dockerignore';
import { CommandError } from '../../command-error.ts';

export interface IgnoreFile {
  readonly file: string;
  readonly ignores: (path: string) => boolean;
}

/** A file that does not exist ignores nothing. */
export function ignoreFiles(containerfile: string, engine: string): readonly IgnoreFile[] {
  return pathsOf(containerfile, engine).map((file) => {
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
    const patterns = engine === 'docker' ? lines.map(withSuffixMatch) : lines;
    return { file, ignores: (path) => isIgnored(path, patterns, file) };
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

/** @throws CommandError `BUILD_FAILED` for a pattern that the engines reject too */
function isIgnored(path: string, lines: readonly string[], file: string): boolean {
  const rules = lines.map(withLiterals);
  try {
    return dockerignore.default({ ignorecase: false }).add(rules).ignores(path);
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause;
    const message = `${file} has an invalid pattern (${cause.message}); correct it, or escape its bracket as \\[`;
    throw new CommandError('BUILD_FAILED', message, { cause });
  }
}

/** For Docker, `**.yaml` matches any path that ends in `.yaml`. For the library and the other engines, it matches only that name. */
function withSuffixMatch(line: string): string {
  return line.trim().replace(/^(!?\s*(?:\.?\/)?)\*\*(?=[^/*?[\]\\][^*?[\]\\]*$)/, '$1**/*');
}

/** Docker matches these characters literally, and the library would read them as parts of a regular expression. */
function withLiterals(line: string): string {
  return line.replaceAll(/\\.|([+(){}|])/g, (match, special) => (special === undefined ? match : `\\${match}`));
}
