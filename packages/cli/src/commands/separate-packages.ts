/** The imports, dependencies and settings of a new project that uses the `@k8sop/*` packages instead of `k8sop`. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { readManifest } from './own-package.ts';

type Specifiers = Record<string, string>;

export interface Dependencies {
  readonly dependencies: Specifiers;
  readonly devDependencies: Specifiers;
}

/** Converts a file of a project on `k8sop`. */
export function onSeparatePackages(file: string, text: string): string {
  // Only the package k8sop refers to Node's types.
  if (file === 'tsconfig.json') return text.replace(/^( *)"strict"/m, '$1"types": ["node"],\n$&');
  return text
    .replace("{ defineConfig } from 'k8sop'", "{ defineConfig } from '@k8sop/cli'")
    .replaceAll(/from 'k8sop(\/testing)?'/g, "from '@k8sop/operator$1'")
    .replaceAll("from 'k8sop/", "from '@k8sop/");
}

/**
 * The dependencies of the sample in the folder `sample`, with the `@k8sop/*` packages that those depend on: npm would look for an
 * unlisted package in the registry. `specifierOf` receives the folder of a package.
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
    for (const [name, root] of new Map(needed)) specifiers[name] = await specifierOf(root);
    return Object.fromEntries(Object.entries(specifiers).sort(([a], [b]) => (a < b ? -1 : 1)));
  };
  const inImage = await resolved(dependencies, {});
  return { dependencies: inImage, devDependencies: await resolved(devDependencies, inImage) };
}

/** The folders of a package and of all `@k8sop/*` packages below it, by name, as the folder `importer` resolves them. */
function withDependencies(name: string, importer: string): ReadonlyMap<string, string> {
  const root = dirname(createRequire(join(importer, 'package.json')).resolve(`${name}/package.json`));
  const below = Object.keys(readManifest(root).dependencies ?? {}).filter(isSeparatePackage);
  return new Map([[name, root], ...below.flatMap((other) => [...withDependencies(other, root)])]);
}

export function isSeparatePackage(name: string): boolean {
  return name.startsWith('@k8sop/');
}

/** The `pnpm-workspace.yaml` of a project with these dependencies. npm ignores the file. */
export function pnpmSettings(specifiers: Specifiers): string {
  const builds = `# Both packages work without their install scripts.
allowBuilds:
  classic-level: false
  protobufjs: false
`;
  const overrides = Object.entries(specifiers)
    .filter(([name, specifier]) => isSeparatePackage(name) && specifier.includes(':'))
    .map(([name, specifier]) => `  "${name}": ${specifier}\n`);
  if (overrides.length === 0) return builds;
  return `# Without these, pnpm asks the registry for the packages' dependencies on each other.
overrides:
${overrides.join('')}${builds}`;
}
