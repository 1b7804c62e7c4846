/**
 * Measures the time and disk space of installing the `@k8sop/*` packages into an empty project, the same for the all-in-one package, and
 * the time from packed files to an operator whose tests pass. An increase points to a new dependency or build step. Caches are not
 * cleared: run it twice for figures with warm caches.
 *
 *     npm run bench -- install [--json]
 */
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { checkout, EmptyProject, mustRun, packageManager } from '../../cli/test/empty-project.ts';

interface Figures {
  readonly what: string;
  readonly seconds: number;
  readonly megabytes: number;
}

/** The shell commands to run in an empty project. `$0` is a project with the packed files, and with the command `k8sop`. */
interface InstallMethod {
  readonly commands: string;
  /** The folder in which the commands create `node_modules`. */
  readonly below?: string;
}

const copy = 'cp -R "$0/packed" .';
const methods: Readonly<Record<string, InstallMethod>> = {
  'npm install': { commands: `${copy} && npm install ./packed/*.tgz` },
  'pnpm add': { commands: `${copy} && mv packed/*.yaml . && npx --yes ${packageManager} add ./packed/*.tgz` },
  'k8sop new, npm install, npm test': {
    commands: '"$0/node_modules/.bin/k8sop" new my-operator && cd my-operator && npm install && npm test',
    below: 'my-operator',
  },
  'all in one, npm install': { commands: 'npm install "$0"/k8sop-*.tgz' },
  'all in one, npm install from git': { commands: `npm install --allow-git=root 'git+file://${checkout}'` },
};

const results: Figures[] = [];
await using packed = await EmptyProject.create();
console.error('packs the checkout');
await packed.pack();
await mustRun(checkout, 'npm', 'run', 'pack', '--', '--separate', '--out', join(packed.folder, 'packed'));
await mustRun(packed.folder, 'sh', '-c', 'npm install ./packed/*.tgz');
for (const [what, { commands, below = '.' }] of Object.entries(methods)) {
  await using project = await EmptyProject.create();
  const startedMs = performance.now();
  await mustRun(project.folder, 'sh', '-c', commands, packed.folder);
  const seconds = Math.round((performance.now() - startedMs) / 100) / 10;
  const place = join(project.folder, below);
  await mustRun(place, 'node_modules/.bin/k8sop', '--version');
  const megabytes = Number.parseInt(await mustRun(place, 'du', '-sm', 'node_modules'), 10);
  results.push({ what, seconds, megabytes });
  console.error(`${what}: ${seconds} s, ${megabytes} MB`);
}
if (process.argv.includes('--json')) console.log(JSON.stringify({ node: process.version, results }));
