/** Tests and `k8sop dev` can read a file of `src` that the image lacks. Only the author knows whether the code needs it. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { ignoreFiles } from './ignore-file.ts';

const namedFiles = 5;

/** Undefined if the build can read every file of the package's `src`, apart from dotfiles and TypeScript. */
export function ignoredSourcesWarning(
  containerfile: string,
  ownPackage: string | undefined,
  engine: string,
): string | undefined {
  const context = dirname(containerfile);
  const source = join(ownPackage ?? context, 'src');
  if (!existsSync(source)) return undefined;
  const paths = readdirSync(source, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => relative(context, join(parentPath, name)).replaceAll(sep, '/'))
    .filter((path) => !/(^|\/)(\.|node_modules\/)|\.[cm]?ts$/.test(path));
  for (const { file, ignores } of ignoreFiles(containerfile, engine)) {
    const [first, ...others] = paths.filter(ignores).sort();
    if (first === undefined) continue;
    const more = others.length < namedFiles ? '' : ` and ${others.length + 1 - namedFiles} more`;
    const names = [first, ...others].slice(0, namedFiles).join(', ') + more;
    return `${relative('', file)} keeps ${names} out of the image; if the operator reads such a file and it holds no secret, add a last line like !${first}`;
  }
  return undefined;
}
