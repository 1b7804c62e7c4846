/** `k8sop new`: writes a project from one of the samples in `apps/`, which the package carries. */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { isDns1035Label, shellWord } from '@k8sop/builders/syntax';
import { type Command, onlyOne, type Output, readArguments, UsageError } from './command.ts';
import { sourcesFromCrd } from './new-from-crd.ts';
import { dependencyOn, packageRoot, readManifest } from './own-package.ts';

interface Sample {
  /** An operator also gets the template's Containerfile, configuration and scripts, and its `samples` unless it has its own. */
  readonly start: 'operator' | { readonly script: string };
  /** The last step of the printed instructions. */
  readonly next: string;
}

/** The default sample. All projects get its TypeScript and test configuration. */
const template = 'webapp-operator';
const samples: Readonly<Record<string, Sample>> = {
  [template]: { start: 'operator', next: 'npm run dev' },
  'ha-webapp-operator': { start: 'operator', next: 'npm run dev' },
  'sidecar-injector': { start: 'operator', next: 'npm run dev' },
  manifests: { start: { script: 'k8sop-manifests src/main.ts' }, next: 'npm start' },
  'replicated-kv': { start: { script: 'node src/main.ts' }, next: 'cat README.md' },
};

const usage = `Usage: k8sop new FOLDER [--crd FILE [--kind KIND]] [--ha] [--sample NAME]

Writes a project with its tests into a new folder. k8sop never regenerates these files. An operator is deployed under the
folder's name.

  --crd FILE       start from the CRDs in this YAML file ('-' reads standard input), instead of a sample
  --kind KIND      the kind to reconcile, if the file has several (default: the first)
  --ha             three replicas with Raft leader election, instead of two with a Lease
  --sample NAME    webapp-operator      an operator with status, events and a finalizer (the default)
                   ha-webapp-operator   an operator with Raft leader election, and its manifests as code
                   sidecar-injector     an admission webhook that adds a sidecar to labelled pods
                   manifests            an application's manifests, written with the builders only
                   replicated-kv        a key-value store on raft-core, without Kubernetes
`;

/** Changes the files of a project, before the project appears under its name. */
type Completion = (folder: string) => Promise<void>;

export const newCommand: Command = { usage, run: (args, output) => create(args, output) };

/** The command with a last step, for `npm run new` in a clone. */
export function newCommandWith(complete: Completion): Command {
  return { usage, run: (args, output) => create(args, output, complete) };
}

async function create(args: readonly string[], output: Output, complete?: Completion): Promise<void> {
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
    await writeProject(scratch, { ...sample, name, from: values.sample, ha: values.ha });
    if (own !== undefined) await replaceSources(scratch, own);
    await complete?.(scratch);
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

async function writeProject(folder: string, project: Project): Promise<void> {
  const { name, from, start } = project;
  const root = packageRoot();
  const copy = async (sample: string, ...parts: readonly string[]): Promise<void> => {
    const source = join(root, 'apps', sample);
    for (const file of await filesOf(source, parts)) {
      await mkdir(dirname(join(folder, file)), { recursive: true });
      await writeFile(join(folder, file), adapted(file, await readFile(join(source, file), 'utf8'), project));
    }
  };
  await copy(from, 'src', 'test', 'README.md');
  await copy(template, 'tsconfig.json', 'vitest.config.ts');
  if (start === 'operator') {
    await copy(template, 'Containerfile', '.dockerignore', 'k8sop.config.ts');
    await copy(existsSync(join(root, 'apps', from, 'samples')) ? from : template, 'samples');
  }

  const { description: _, license: __, ...base } = readManifest(join(root, 'apps', template));
  const { test, typecheck } = base.scripts ?? {};
  const manifest = {
    ...base,
    name,
    scripts: start === 'operator' ? base.scripts : { start: start.script, test, typecheck },
    dependencies: { k8sop: await dependencyOn(root, folder) },
    devDependencies: toolsOf(root, from),
  };
  await writeFile(join(folder, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
  await writeFile(join(folder, '.gitignore'), 'node_modules/\n');
}

/** The sample's own tools and libraries. The package `k8sop` replaces all of `@k8sop/*`. */
function toolsOf(root: string, sample: string): Readonly<Record<string, string>> {
  const tools = Object.entries(readManifest(join(root, 'apps', sample)).devDependencies ?? {});
  return Object.fromEntries(tools.filter(([name]) => !name.startsWith('@k8sop/')));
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

/** A sample's file as it must be outside this repository, where the one package `k8sop` replaces all others. */
function adapted(file: string, original: string, { name, from, ha }: Project): string {
  const text = original
    .replaceAll("from '@k8sop/operator'", "from 'k8sop'")
    .replaceAll("from '@k8sop/", "from 'k8sop/")
    .replaceAll(/(ha-)?webapp-operator|sidecar-injector/g, name);
  if (file === 'README.md') {
    return text
      .replace(/\n## In this repository\n[^]*/, '')
      .replace(/^A copy of this folder (.+\n)+\n/m, '')
      .replace(/^npm install .*/m, 'npm install')
      .replaceAll(/\[([^\]]*)\]\(\.\.\/[^)]*\)/g, '$1');
  }
  return from === template && basename(file) === 'operator.ts' ? withOwnName(text, name, ha) : text;
}

function electionOf(name: string, ha: boolean): string {
  return ha
    ? `new RaftConfig('${name}').serviceName('${name}-peers').certificates('managed')`
    : `new LeaseElection('${name}')`;
}

/** Adds the project's name, and a leader election from the first release on: adding one later needs a manual step. */
function withOwnName(text: string, name: string, ha: boolean): string {
  const calls = [`.deployAs('${name}')`, `.withLeaderElection(${electionOf(name, ha)})`];
  return text
    .replace(/ Operator,(?=[^;]* from 'k8sop';)/, ha ? ' Operator, RaftConfig,' : ' LeaseElection, Operator,')
    .replace(/^export const operator = [^;]*/m, (chain) => [chain.replaceAll(').', ')\n  .'), ...calls].join('\n  '));
}
