/** Chooses the Containerfile that builds the operator, and explains one that cannot work with the project's package manager. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, matchesGlob, posix, relative, resolve, sep } from 'node:path';
import { CommandError } from '../../command-error.ts';
import { foldersInRepository, readManifest } from '../../own-package.ts';

export interface ContainerfileChoice {
  /** The operator's module. */
  readonly file: string;
  /** The one that the configuration names. */
  readonly containerfile?: string | undefined;
  /** Resolves with the user's answer, or with false if there is no terminal. */
  readonly ask: (question: string) => Promise<boolean>;
}

/** Returns an absolute path, whose folder is the build's context. @throws CommandError `CONTAINERFILE_MISSING` */
export async function chooseContainerfile({ file, containerfile, ask }: ContainerfileChoice): Promise<string> {
  if (containerfile !== undefined) {
    if (existsSync(containerfile)) return resolve(containerfile);
    throw new CommandError('CONTAINERFILE_MISSING', `the configuration names ${containerfile}, which does not exist`);
  }
  const folders = foldersInRepository(dirname(resolve(file)));
  const found = folders
    .flatMap((folder) => [join(folder, 'Containerfile'), join(folder, 'Dockerfile')])
    .find((path) => existsSync(path));
  if (found === undefined) {
    const message = `found no Containerfile above ${file}; copy that of k8sop new, or pass --no-build`;
    throw new CommandError('CONTAINERFILE_MISSING', message);
  }
  const own = packageOf(file);
  const isAbove = own !== undefined && folders.indexOf(dirname(found)) > folders.indexOf(own);
  if (!isAbove || copiesOperator(found, file, own)) return found;
  const doubt = `${relative('', found)} is outside the operator's package, and may build another application`;
  if (await ask(`${doubt}. Build it?`)) return found;
  const fix = `set containerfile in k8sop.config.ts to use it, or copy the Containerfile of k8sop new into ${own}`;
  throw new CommandError('CONTAINERFILE_MISSING', `${doubt}; ${fix}`);
}

/** The folder of the nearest `package.json`. */
export function packageOf(file: string): string | undefined {
  return foldersInRepository(dirname(resolve(file))).find((folder) => existsSync(join(folder, 'package.json')));
}

/** Without comments, and each on one line. */
function instructionsOf(containerfile: string): string {
  return readFileSync(containerfile, 'utf8')
    .replaceAll(/^\s*#.*$/gm, '')
    .replaceAll(/\\\s*\n/g, ' ');
}

/** Many applications copy the whole repository, so the file must also name the operator's package, by its folder or its name. */
function copiesOperator(containerfile: string, file: string, own: string): boolean {
  const inContext = (path: string): string => relative(dirname(containerfile), path).replaceAll(sep, '/');
  const instructions = instructionsOf(containerfile);
  const sources = [...instructions.matchAll(/^\s*(?:COPY|ADD)\s(?!.*--from=)(.*)$/gim)]
    .flatMap(([, words = '']) => words.match(/[^\s"[\],]+/g)?.slice(0, -1) ?? [])
    .map((source) => posix.join('.', source));
  const module = inContext(file);
  const copies = sources.some((source) => module === source || matchesGlob(module, posix.join(source, '**')));
  const words = instructions.split(/[\s"'=[\],]+/).map((word) => `/${word}/`);
  const names = [inContext(own), readManifest(own).name ?? []].flat();
  return copies && names.some((name) => words.some((word) => word.includes(`/${name}/`)));
}

const otherManagers = [
  [
    'pnpm',
    'pnpm-lock.yaml',
    '"corepack pnpm install --frozen-lockfile", and "npm prune --omit=dev" with "corepack pnpm prune --prod"; if there is a pnpm-workspace.yaml, allow and COPY it too',
  ],
  [
    'Yarn',
    'yarn.lock',
    '"corepack yarn install --frozen-lockfile" (from Yarn 2 on, with nodeLinker: node-modules in a copied .yarnrc.yml)',
  ],
] as const;

/** `npm ci` prints this cause above its usage, where nobody sees it. @throws CommandError `BUILD_FAILED` */
export function assertInstallable(containerfile: string, file: string): void {
  const [context, instructions] = [dirname(containerfile), instructionsOf(containerfile)];
  const has = (folder: string, name: string): boolean => existsSync(join(folder, name));
  const npmLocks = ['package-lock.json', 'npm-shrinkwrap.json'];
  const hasLock = [context, packageOf(file) ?? context].some((folder) => npmLocks.some((name) => has(folder, name)));
  if (hasLock || !/\bnpm ci\b/.test(instructions) || instructions.includes('--package-lock-only')) return;
  const fail = (advice: string): CommandError =>
    new CommandError(
      'BUILD_FAILED',
      `"npm ci" in ${relative('', containerfile)} needs a package-lock.json, but ${advice}`,
    );
  for (const [manager, lock, commands] of otherManagers) {
    if (!has(context, lock)) continue;
    throw fail(
      `the project uses ${manager}; allow ${lock} in .dockerignore, COPY it, and replace "npm ci" with ${commands}`,
    );
  }
  const isWorkspace = (folder: string): boolean =>
    has(folder, 'pnpm-workspace.yaml') || 'workspaces' in readManifest(folder);
  const workspace = foldersInRepository(context).slice(1).find(isWorkspace);
  if (workspace === undefined) return;
  throw fail(
    `the workspace ${workspace} has the lock file; move the Containerfile and its .dockerignore there, COPY the lock file and this package, install with the workspace's package manager, and set containerfile in k8sop.config.ts`,
  );
}
