/** Keeps files that usually hold credentials out of the build's context. */
import { accessSync, constants, lstatSync, readdirSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { CommandError } from '../../command-error.ts';
import { ignoreFiles } from './ignore-file.ts';

const secretName = /^\.env(?!.*\.(example|sample|template)$)|^\.kube$|kubeconfig/;
const exampleName = /\.(example|sample|template)$/;

/** Checks the entries of the context's folder, and of the operator's package in it. @throws CommandError `SECRET_IN_CONTEXT` */
export function assertNoSecrets(containerfile: string, ownPackage: string | undefined, engine: string): void {
  const context = dirname(containerfile);
  const secrets = [context, ownPackage ?? context]
    .flatMap((folder) =>
      readdirSync(folder)
        .filter((name) => secretName.test(name))
        .map((name) => join(folder, name)),
    )
    .flatMap(withContents)
    .map((path) => relative(context, path).replaceAll(sep, '/'))
    .filter((path) => !path.startsWith('../'));
  for (const { file, ignores } of ignoreFiles(containerfile, engine)) {
    const secret = secrets.find((path) => !ignores(path));
    if (secret === undefined) continue;
    const message = `the build's context would hold ${secret}; list it in ${file}, below any line with "!" that matches it`;
    throw new CommandError('SECRET_IN_CONTEXT', message);
  }
}

/** An exception such as `!**.yaml` lets a file into the context although its folder is ignored. */
function withContents(path: string): readonly string[] {
  if (!lstatSync(path).isDirectory() || !isReadable(path)) return [path];
  const names = readdirSync(path).filter((name) => !exampleName.test(name));
  return [path, ...names.flatMap((name) => withContents(join(path, name)))];
}

/** The engine cannot send a folder that this user may not read. */
function isReadable(folder: string): boolean {
  try {
    accessSync(folder, constants.R_OK | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
