/** The dependencies and settings of a new project on the `@k8sop/*` packages. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { isRegistrySpecifier, readManifest } from './own-package.ts';

type Specifiers = Record<string, string>;

export interface Dependencies {
  readonly dependencies: Specifiers;
  readonly devDependencies: Specifiers;
}

/** The packages that contain the manual. Each other `@k8sop/*` package depends on one of them. */
export const packagesWithManual: readonly string[] = ['@k8sop/operator', '@k8sop/builders', '@k8sop/raft-core'];

/**
 * The dependencies of the sample in the folder `sample`. `specifierOf` receives the folder of a package.
 *
 * A packed package needs the `@k8sop/*` packages below it listed too, or npm would look for them in the registry. The packages pin each
 * other, so a package from a registry gets an exact version: with a range, an update of one package would install a second copy of others.
 */
export async function separateDependencies(
  sample: string,
  specifierOf: (root: string) => Promise<string>,
): Promise<Dependencies> {
  const { dependencies = {}, devDependencies = {} } = readManifest(sample);
  const installed = withDependencies('@k8sop/cli', import.meta.dirname);
  const resolved = async (declared: Specifiers, listed: Specifiers): Promise<Specifiers> => {
    const needed = [...installed]
      .filter(([name]) => name in declared)
      .flatMap(([name, root]) => [...withDependencies(name, root)])
      .filter(([name]) => !(name in listed));
    const specifiers = { ...declared };
    for (const [name, root] of new Map(needed)) {
      const specifier = await specifierOf(root);
      if (!isRegistrySpecifier(specifier)) specifiers[name] = specifier;
      else if (name in declared) specifiers[name] = readManifest(root).version ?? specifier;
    }
    return Object.fromEntries(Object.entries(specifiers).sort(([a], [b]) => (a < b ? -1 : 1)));
  };
  const inImage = await resolved(dependencies, {});
  return { dependencies: inImage, devDependencies: await resolved(devDependencies, inImage) };
}

/** The folders of a package and of all `@k8sop/*` packages below it, by name, as the folder `importer` resolves them. */
function withDependencies(name: string, importer: string): ReadonlyMap<string, string> {
  const root = dirname(createRequire(join(importer, 'package.json')).resolve(`${name}/package.json`));
  const { dependencies, peerDependencies } = readManifest(root);
  const below = Object.keys({ ...dependencies, ...peerDependencies }).filter(isSeparatePackage);
  return new Map([[name, root], ...below.flatMap((other) => [...withDependencies(other, root)])]);
}

export function isSeparatePackage(name: string): boolean {
  return name.startsWith('@k8sop/');
}

/**
 * The `pnpm-workspace.yaml` of a project with these dependencies. npm ignores the file. It names no version and no packed file:
 * `overrides` would, and would keep that release installed after `pnpm add` of the next one.
 */
export function pnpmSettings(specifiers: Specifiers): string {
  const builds = `# Both packages work without their install scripts.
allowBuilds:
  classic-level: false
  protobufjs: false
`;
  const isLocal = (name: string): boolean => !isRegistrySpecifier(specifiers[name] ?? '*');
  const extensions = [...withDependencies('@k8sop/cli', import.meta.dirname)]
    .filter(([name]) => isLocal(name))
    .map(([name, root]) =>
      peerExtension(name, Object.keys(readManifest(root).dependencies ?? {}).filter(isSeparatePackage)),
    )
    .sort()
    .join('');
  if (extensions === '') return builds;
  return `# As peers, the packages use this project's copies of each other. Otherwise pnpm asks the registry for them.
packageExtensions:
${extensions}${builds}`;
}

function peerExtension(name: string, peers: readonly string[]): string {
  if (peers.length === 0) return '';
  return `  "${name}":\n    peerDependencies:\n${peers.map((peer) => `      "${peer}": "*"\n`).join('')}`;
}
