/** The files that the guarded process may read: the code of the user's project and of k8sop, but not the home directory. */
import fs, { existsSync, readFileSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve, sep } from 'node:path';

export function readablePaths(modules: readonly string[]): readonly string[] {
  const projects = modules.flatMap((module) => [resolve(module), realPath(module)]).flatMap(projectOf);
  projects.push(...projects.flatMap(virtualStoreOf));
  // Linked packages, as from `npm link`, are elsewhere.
  const linked = projects
    .flatMap((project) =>
      fs.globSync(['node_modules/*', 'node_modules/@*/*'], { cwd: project }).map((path) => join(project, path)),
    )
    .map(realPath)
    .filter((path) => !projects.some((project) => contains(project, path)))
    .flatMap((path) => projectOf(join(path, 'package.json')));
  const paths = [...new Set([...projects, ...linked])];
  // Node's permission model mishandles a path that is also covered by another.
  return paths.filter((path) => !paths.some((other) => other !== path && contains(other, path)));
}

/** pnpm can keep the packages of a project, and their dependencies, outside it. */
function virtualStoreOf(project: string): readonly string[] {
  const record = join(project, project.endsWith('node_modules') ? '' : 'node_modules', '.modules.yaml');
  const [, path] =
    /virtualStoreDir"?: ["']?(.*?)["']?,?$/m.exec(existsSync(record) ? readFileSync(record, 'utf8') : '') ?? [];
  const store = path === undefined ? undefined : realPath(resolve(dirname(record), path));
  return store === undefined || contains(store, realPath(homedir())) ? [] : [store];
}

/** The outermost package around a file, which in a monorepo includes the other workspaces. */
function projectOf(file: string): readonly string[] {
  const home = realPath(homedir());
  const paths: string[] = [];
  let project = contains(dirname(file), home) ? file : dirname(file);
  for (
    let directory = dirname(file), inner = '';
    directory !== inner;
    [inner, directory] = [directory, dirname(directory)]
  ) {
    const markers = ['package.json', 'node_modules'].map((name) => join(directory, name)).filter(existsSync);
    if (contains(directory, home)) paths.push(...markers);
    else if (markers.length > 0) project = directory;
  }
  return [project, ...paths];
}

function contains(directory: string, path: string): boolean {
  return path === directory || path.startsWith(directory.endsWith(sep) ? directory : directory + sep);
}

function realPath(path: string): string {
  return existsSync(path) ? realpathSync(path) : resolve(path);
}
