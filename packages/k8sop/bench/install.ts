/**
 * Measures the time and disk space of installing `k8sop` into an empty project, and the time from an empty folder to an
 * operator whose tests pass. An increase points to a new dependency or build step. Caches are not cleared: run it twice
 * for figures with warm caches.
 *
 *     npm run bench -- install [--json]
 */
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { checkout, EmptyProject, mustRun, pnpm } from '../../cli/test/empty-project.ts';

interface Figures {
  readonly what: string;
  readonly seconds: number;
  readonly megabytes: number;
}

/**
 * The commands to run in an empty project with the packed file. They create `node_modules` there, or in the folder
 * `below`.
 */
interface InstallMethod {
  readonly run: (folder: string, file: string) => Promise<string>;
  readonly below?: string;
}

const url = `git+file://${checkout}`;
const start = 'cp "$0" . && npx --yes ./k8sop-*.tgz new my-operator && cd my-operator && npm install && npm test';
const methods: Readonly<Record<string, InstallMethod>> = {
  'npm install, packed file': { run: (folder, file) => mustRun(folder, 'npm', 'install', file) },
  'pnpm add, packed file': { run: (folder, file) => pnpm(folder, 'add', file) },
  'npm install, git': { run: (folder) => mustRun(folder, 'npm', 'install', '--allow-git=root', url) },
  'k8sop new, npm install, npm test': {
    run: (folder, file) => mustRun(folder, 'bash', '-c', start, file),
    below: 'my-operator',
  },
};

const results: Figures[] = [];
await using packed = await EmptyProject.create();
console.error('packs the checkout');
const [file = ''] = await packed.pack();
for (const [what, { run, below = '.' }] of Object.entries(methods)) {
  await using project = await EmptyProject.create();
  const startedMs = performance.now();
  await run(project.folder, `${packed.folder}/${file}`);
  const seconds = Math.round((performance.now() - startedMs) / 100) / 10;
  const place = join(project.folder, below);
  await mustRun(place, process.execPath, '--input-type=module', '-e', "import 'k8sop'; import 'k8sop/apiserver';");
  const megabytes = Number.parseInt(await mustRun(place, 'du', '-sm', 'node_modules'), 10);
  results.push({ what, seconds, megabytes });
  console.error(`${what}: ${seconds} s, ${megabytes} MB`);
}
if (process.argv.includes('--json')) console.log(JSON.stringify({ node: process.version, results }));
