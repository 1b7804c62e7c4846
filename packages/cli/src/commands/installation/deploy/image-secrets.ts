/** Keeps files that usually hold credentials out of the build's context. It reads ignore files as the engines do. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, matchesGlob, posix, relative, sep } from 'node:path';
import { CommandError } from '../../command-error.ts';

const secretName = /^\.env(?!.*\.(example|sample|template)$)|^\.kube$|kubeconfig/;

/** Checks the entries of the context's folder, and of the operator's package in it. @throws CommandError `SECRET_IN_CONTEXT` */
export function assertNoSecrets(containerfile: string, ownPackage: string | undefined, engine: string): void {
  const context = dirname(containerfile);
  const secrets = [context, ownPackage ?? context]
    .flatMap((folder) =>
      readdirSync(folder)
        .filter((name) => secretName.test(name))
        .map((name) => join(folder, name)),
    )
    .map((path) => relative(context, path).replaceAll(sep, '/'))
    .filter((path) => !path.startsWith('../'));
  for (const file of ignoreFiles(containerfile, engine)) {
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
    const secret = secrets.find((path) => !isIgnored(path, lines));
    if (secret === undefined) continue;
    const message = `the build's context would hold ${secret}; list it in ${file}, below any line with "!" that matches it`;
    throw new CommandError('SECRET_IN_CONTEXT', message);
  }
}

/**
 * Docker reads no `.containerignore`, and the others prefer it. A file that is named after the Containerfile replaces the context's,
 * but not in older engines, so both count.
 */
function ignoreFiles(containerfile: string, engine: string): readonly string[] {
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
