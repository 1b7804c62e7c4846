/** `k8sop new`: writes a project from one of the samples in `apps/`, which the package carries. */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { isDns1035Label, shellWord } from '@k8sop/builders/internal/syntax';
import { onAllInOne } from './all-in-one.ts';
import { type Command, onlyOne, type Output, readArguments, UsageError } from './command.ts';
import { type Election, sourcesFromCrd } from './new-from-crd.ts';
import { dependencyOn, packageRoot, readManifest } from './own-package.ts';
import {
  type Dependencies,
  isSeparatePackage,
  packagesWithManual,
  pnpmSettings,
  separateDependencies,
} from './separate-packages.ts';

interface Sample {
  /** An operator also gets the Containerfile, configuration and scripts of the sample `like`, and its `samples` unless it has its own. */
  readonly start: { readonly like: string } | { readonly script: string };
  /** The last step of the printed instructions. */
  readonly next: string;
  /** Whether a project on `k8sop` leaves it to that package to install `@types/node`. */
  readonly omitsNodeTypes?: boolean;
}

/** The default sample. All projects get its TypeScript and test configuration. */
const template = 'webapp-operator';
/** In a project on the separate packages, this folder holds their packed files. */
const packedFolder = 'packed';
const operator: Sample = { start: { like: template }, next: 'npm run dev' };
const samples: Readonly<Record<string, Sample>> = {
  [template]: { ...operator, omitsNodeTypes: true },
  'ha-webapp-operator': operator,
  'sidecar-injector': operator,
  'postgres-operator': { start: { like: 'postgres-operator' }, next: 'npm run dev', omitsNodeTypes: true },
  manifests: { start: { script: 'k8sop-manifests src/main.ts' }, next: 'npm start' },
  'replicated-kv': { start: { script: 'node src/main.ts' }, next: 'cat README.md' },
};

const usage = `Usage: k8sop new FOLDER [--crd FILE [--kind KIND]] [--ha] [--sample NAME]

Writes a project with its tests into a new folder. k8sop never regenerates these files. An operator is deployed under the
folder's name. The project depends on the @k8sop/* packages, or on k8sop if this command comes from that package.

  --crd FILE       start from the CRDs in this YAML file of up to 32 MiB ('-' reads standard input), instead of a sample
  --kind KIND      the kind to reconcile, if the file has several (default: the first)
  --ha             three replicas with Raft leader election, instead of two with a Lease
  --sample NAME    webapp-operator      an operator with status, events and a finalizer (the default)
                   ha-webapp-operator   an operator with Raft leader election, and its manifests as code
                   sidecar-injector     an admission webhook that adds a sidecar to labelled pods
                   postgres-operator    an operator for a system outside the cluster, tested on a stand-in
                   manifests            an application's manifests, written with the builders only
                   replicated-kv        a key-value store on raft-core, without Kubernetes
`;

/** Where a project's files and packages come from. */
export interface Origin {
  /** The folder of the samples. */
  readonly apps: string;
  /** Whether the project depends on the `@k8sop/*` packages instead of `k8sop`. */
  readonly isSeparate: boolean;
  /** The specifier with which the project in `folder` installs the package at `root`. */
  readonly dependencyOn: (root: string, folder: string) => Promise<string>;
  /** Changes the files of a project, before the project appears under its name. */
  readonly complete?: (folder: string) => void;
}

export const newCommand: Command = { usage, run: (args, output) => create(args, output, ownOrigin()) };

/** The command for `npm run create` in a clone. */
export function newCommandWith(origin: Origin): Command {
  return { usage, run: (args, output) => create(args, output, origin) };
}

function ownOrigin(): Origin {
  const root = packageRoot();
  const isSeparate = readManifest(root).name !== 'k8sop';
  return { apps: join(root, isSeparate ? 'dist/apps' : 'apps'), isSeparate, dependencyOn };
}

async function create(args: readonly string[], output: Output, origin: Origin): Promise<void> {
  const { values, positionals } = readArguments(args, {
    crd: { type: 'string' },
    kind: { type: 'string' },
    ha: { type: 'boolean', default: false },
    sample: { type: 'string', default: template },
  });
  const folder = onlyOne(positionals, 'the FOLDER to create, such as my-operator');
  const sample = Object.hasOwn(samples, values.sample) ? samples[values.sample] : undefined;
  if (sample === undefined) {
    throw new UsageError(`--sample ${values.sample} does not exist; use one of ${Object.keys(samples).join(', ')}`);
  }
  if (values.ha && values.sample !== template) throw new UsageError(`--ha applies only to the sample ${template}`);
  if (values.crd !== undefined && values.sample !== template)
    throw new UsageError('--crd and --sample exclude each other');
  if (values.kind !== undefined && values.crd === undefined) throw new UsageError('--kind applies only with --crd');
  const name = basename(resolve(folder));
  if (name.length > 42 || !isDns1035Label(name)) {
    throw new UsageError(
      `${JSON.stringify(name)} is also the project's name: use at most 42 of a-z, 0-9 and "-", beginning with a letter`,
    );
  }
  if (existsSync(folder)) throw new UsageError(`${folder} exists; choose another name, or remove it`);
  const warn = (message: string): void => output.err(`k8sop new: ${message}\n`);
  const election = electionOf(name, values.ha);
  const own =
    values.crd === undefined
      ? undefined
      : await sourcesFromCrd(values.crd, { name, election, kind: values.kind }, warn);
  // The project appears completely or not at all.
  const scratch = `${resolve(folder)}-${randomUUID()}`;
  await mkdir(scratch, { recursive: true });
  try {
    await writeProject(scratch, { ...sample, name, from: values.sample, ha: values.ha }, origin);
    if (own !== undefined) await replaceSources(scratch, own);
    await (origin.isSeparate ? writePnpmSettings(scratch) : editFiles(scratch, onAllInOne));
    if (!existsSync(join(scratch, packedFolder))) await editFiles(scratch, withoutPackedFolder);
    origin.complete?.(scratch);
    await rename(scratch, folder);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
  output.out(`Created ${folder}. Next:\n\n  cd ${shellWord(folder)}\n  npm install\n  npm test\n  ${sample.next}\n`);
}

interface Project extends Sample {
  readonly name: string;
  /** The sample's name. */
  readonly from: string;
  readonly ha: boolean;
}

async function writeProject(folder: string, project: Project, origin: Origin): Promise<void> {
  const { name, from, start } = project;
  const { apps } = origin;
  const manual = manualOf(join(apps, from));
  const copy = async (sample: string, ...parts: readonly string[]): Promise<void> => {
    const source = join(apps, sample);
    for (const file of await filesOf(source, parts)) {
      await mkdir(dirname(join(folder, file)), { recursive: true });
      const text = adapted(file, await readFile(join(source, file), 'utf8'), project);
      await writeFile(join(folder, file), file === 'README.md' ? projectReadme(text, manual) : text);
    }
  };
  await copy(from, 'src', 'test', 'README.md');
  await copy(template, 'tsconfig.json', 'vitest.config.ts');
  if ('like' in start) {
    await copy(start.like, 'Containerfile', '.dockerignore', 'k8sop.config.ts');
    await copy(existsSync(join(apps, from, 'samples')) ? from : template, 'samples');
  }

  const { description: _, license: __, ...base } = readManifest(join(apps, template));
  const { test, typecheck } = readManifest(join(apps, from)).scripts ?? {};
  const manifest = {
    ...base,
    name,
    scripts: 'like' in start ? readManifest(join(apps, start.like)).scripts : { start: start.script, test, typecheck },
    ...(await (origin.isSeparate ? separateIn : allInOneIn)(folder, project, origin)),
  };
  await writeFile(join(folder, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
  await writeFile(join(folder, '.gitignore'), 'node_modules/\n');
}

async function separateIn(folder: string, { from }: Project, origin: Origin): Promise<Dependencies> {
  const packed = join(folder, packedFolder);
  await mkdir(packed);
  const dependencies = await separateDependencies(join(origin.apps, from), async (root) => {
    const specifier = await origin.dependencyOn(root, packed);
    return specifier.replace(/^file:(?=[^/]+\.tgz$)/, `file:${packedFolder}/`);
  });
  if ((await readdir(packed)).length === 0) await rm(packed, { recursive: true });
  return dependencies;
}

async function allInOneIn(folder: string, { from, omitsNodeTypes }: Project, origin: Origin): Promise<Dependencies> {
  const { dependencies = {}, devDependencies = {} } = readManifest(join(origin.apps, from));
  const isReplaced = (name: string): boolean =>
    isSeparatePackage(name) || (omitsNodeTypes === true && name === '@types/node');
  const others = (specifiers: Readonly<Record<string, string>>): Record<string, string> =>
    Object.fromEntries(Object.entries(specifiers).filter(([name]) => !isReplaced(name)));
  return {
    dependencies: { k8sop: await origin.dependencyOn(packageRoot(), folder), ...others(dependencies) },
    devDependencies: others(devDependencies),
  };
}

async function writePnpmSettings(folder: string): Promise<void> {
  const { dependencies, devDependencies } = readManifest(folder);
  await writeFile(join(folder, 'pnpm-workspace.yaml'), pnpmSettings({ ...dependencies, ...devDependencies }));
}

/** An image build fails on a `COPY` of a folder that does not exist. */
function withoutPackedFolder(file: string, text: string): string {
  if (file === '.dockerignore') return text.replace(`!${packedFolder}\n`, '');
  return file === 'Containerfile' ? text.replace(`COPY ${packedFolder} ./${packedFolder}\n`, '') : text;
}

/** Passes each text file of the project through `edit`. */
async function editFiles(folder: string, edit: (file: string, text: string) => string): Promise<void> {
  const textFiles = (await filesOf(folder, ['.'])).filter((file) => !file.endsWith('.tgz'));
  for (const file of textFiles) {
    const path = join(folder, file);
    await writeFile(path, edit(file, await readFile(path, 'utf8')));
  }
}

/** Turns the template's project into one with these files. */
async function replaceSources(folder: string, files: Readonly<Record<string, string>>): Promise<void> {
  for (const sample of await filesOf(folder, ['samples'])) await rm(join(folder, sample));
  const readme = (await readFile(join(folder, 'README.md'), 'utf8'))
    .replace(/^A Kubernetes operator: .*/m, 'A Kubernetes operator for the CRDs in [`src/kinds.ts`](src/kinds.ts).')
    .replace('the custom resource, its reconcile function, and', 'the reconcile function and');
  for (const [file, text] of Object.entries({ ...files, 'README.md': readme }))
    await writeFile(join(folder, file), text);
}

/** The files among and below `parts`, relative to `folder`. */
async function filesOf(folder: string, parts: readonly string[]): Promise<readonly string[]> {
  const found = parts.map(async (part) => {
    if ((await stat(join(folder, part))).isFile()) return [part];
    return filesOf(
      folder,
      (await readdir(join(folder, part))).map((entry) => join(part, entry)),
    );
  });
  return (await Promise.all(found)).flat();
}

/** A sample's file under the project's name. */
function adapted(file: string, original: string, { name, from, ha }: Project): string {
  const text = withImportsOnOneLine(original).replaceAll(
    /(ha-webapp|webapp|postgres)-operator|sidecar-injector/g,
    name,
  );
  return from === template && basename(file) === 'operator.ts' ? withOwnName(text, name, ha) : text;
}

/** This repository's formatter gives each name of a long import from the facade its own line. */
function withImportsOnOneLine(text: string): string {
  return text.replace(
    /^import \{\n([^}]*),\n\}(?= from '@k8sop\/operator';)/m,
    (_, names: string) => `import { ${names.trim().replaceAll(/\s+/g, ' ')} }`,
  );
}

/** The folder of the manual in a project of this sample, once the project is installed. */
function manualOf(sample: string): string {
  const { dependencies = {} } = readManifest(sample);
  return `node_modules/${packagesWithManual.find((name) => name in dependencies)}/docs`;
}

/** A sample's README without the parts about a clone. Its links lead to the installed manual. */
function projectReadme(text: string, manual: string): string {
  return text
    .replace(/\n## In this repository\n[^]*/, '')
    .replace(/^A copy of this folder (.+\n)+\n/m, '')
    .replace(/^npm install .*/m, 'npm install')
    .replaceAll(/\]\((\.\.\/)+([\w-]+\/)?docs\//g, `](${manual}/`);
}

function electionOf(name: string, ha: boolean): Election {
  return ha
    ? { className: 'RaftConfig', expression: `new RaftConfig('${name}').serviceName('${name}-peers')` }
    : { className: 'LeaseElection', expression: `new LeaseElection('${name}')` };
}

/** Adds the project's name, and a leader election: with a standby, a bad release causes no outage. */
function withOwnName(text: string, name: string, ha: boolean): string {
  const calls = [`.deployAs('${name}')`, `.withLeaderElection(${electionOf(name, ha).expression})`];
  return text
    .replace(
      / Operator,(?=[^;]* from '@k8sop\/operator';)/,
      ha ? ' Operator, RaftConfig,' : ' LeaseElection, Operator,',
    )
    .replace(/^export const operator = [^;]*/m, (chain) => [chain.replaceAll(').', ')\n  .'), ...calls].join('\n  '));
}
